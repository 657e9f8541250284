//! The names of the people and rooms in a message, for the title of its thread.

use futures_util::future::join_all;
use hubbub_protocol::{
    ids::RoomId,
    markdown::{Named, named_in},
    permissions::Permissions,
    room::RoomKind,
};

use super::MetadataCache;
use crate::permissions::is_open;

/// Names read for one text: more do not fit into a title of 100 characters.
const NAMES_MAX: usize = 50;

impl MetadataCache {
    /// Reads the names in `text` into the cache, for [`MetadataCache::cached_name`]. One that cannot be read stays
    /// unknown.
    pub async fn read_names(&self, text: &str) {
        if !text.contains("<@") && !text.contains("<#") {
            return;
        }
        let read = |named| async move {
            match named {
                // Their appearance needs their memberships, and the rules of those communities.
                Named::User(user) => drop(self.appearances(None, &[user]).await),
                Named::Room(room) => drop(self.room(room).await),
            }
        };
        join_all(named_in(text).into_iter().take(NAMES_MAX).map(read)).await;
    }

    /// A name as every reader of `room` may know it, if it is cached. Threads, rooms of other communities and rooms
    /// that not all members see have none.
    pub fn cached_name(&self, room: RoomId, named: Named) -> Option<String> {
        match named {
            Named::User(user) => {
                let user = self.users.get(&user)??;
                let community = self.cached_room(room).and_then(|room| room.community);
                let appearance = community.and_then(|id| self.cached_appearance(id, &user));
                Some(appearance.unwrap_or_else(|| self.cached_appearance_elsewhere(&user)).name())
            }
            Named::Room(other) => {
                let (room, other) = (self.cached_room(room)?, self.cached_room(other)?);
                let is_listed = !matches!(other.kind, RoomKind::Thread | RoomKind::Community);
                let community = room
                    .community
                    .filter(|id| other.community == Some(*id))
                    .and_then(|id| self.communities.get(&id)?);
                let is_known = other.id == room.id
                    || community.is_some_and(|community| is_open(&other, &community, Permissions::VIEW));
                (is_listed && is_known).then(|| other.name.clone())
            }
        }
    }
}
