//! A user's memberships of communities and rooms.

use std::sync::Arc;

use hubbub_protocol::ids::{CommunityId, RoomId};
use hubbub_storage::metadata::Member;

#[derive(Debug, Clone, Default)]
pub(super) struct Memberships {
    /// By community.
    pub(super) communities: Vec<Arc<Member>>,
    /// Rooms in which the user is an explicit member, by id.
    pub(super) rooms: Vec<RoomId>,
}

impl Memberships {
    /// The membership of one community.
    pub(super) fn of(&self, community: CommunityId) -> Option<Arc<Member>> {
        let at = self.communities.binary_search_by_key(&community, |member| member.community).ok()?;
        self.communities.get(at).cloned()
    }

    /// Whether the user is an explicit member of a room.
    pub(super) fn has(&self, room: RoomId) -> bool {
        self.rooms.binary_search(&room).is_ok()
    }
}
