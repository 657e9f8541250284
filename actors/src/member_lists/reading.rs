//! Reads the watched parts of member lists.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, UserId},
};

use super::{ListsOfRoom, MemberList, MemberLists};
use crate::answer::OrUnavailable as _;

/// The last position that can be watched. The list is read from its start, and nobody scrolls this far.
const WINDOW_MAX: usize = 10_000;

impl MemberLists {
    pub(super) async fn has(&self, list: MemberList, user: UserId) -> Result<bool, Refusal> {
        match list {
            MemberList::Community(community) => Ok(self.metadata_cache.member(community, user).await?.is_some()),
            MemberList::Room(room) => self.metadata_cache.room_member(room, user).await,
        }
    }

    /// The members in a range of positions, ordered by id.
    pub(crate) async fn window(&self, list: MemberList, from: u64, to: u64) -> Result<Vec<UserId>, Refusal> {
        let limit = usize::try_from(to).map_err(|_| Refusal::field("window", "`window` is beyond any list"))?;
        if limit > WINDOW_MAX {
            let message = format!("only the first {WINDOW_MAX} members can be watched by place");
            return Err(Refusal::new(ErrorCode::TooLarge, message));
        }
        let store = &self.env.store;
        let users: Vec<UserId> = match list {
            MemberList::Community(community) => {
                let members = store.members(community, None, limit).await.or_unavailable()?;
                members.into_iter().map(|(member, _)| member.user).collect()
            }
            MemberList::Room(room) => {
                let members = store.room_members(room, None, limit).await.or_unavailable()?;
                members.into_iter().map(|user| user.id).collect()
            }
        };
        Ok(users.into_iter().skip(usize::try_from(from).unwrap_or(usize::MAX)).collect())
    }

    /// A room's member lists; a thread uses its parent's.
    pub(crate) async fn of_room(&self, room: RoomId) -> Result<ListsOfRoom, Refusal> {
        let gone = || Refusal::not_found("room");
        let metadata = self.metadata_cache.room(room).await?.ok_or_else(gone)?;
        let metadata = match metadata.parent {
            Some(parent) => self.metadata_cache.room(parent.room).await?.ok_or_else(gone)?,
            None => metadata,
        };
        let own = MemberList::Room(metadata.id);
        Ok(match metadata.community.map(MemberList::Community) {
            Some(open) if !metadata.own_membership() => ListsOfRoom { current: open, other: Some(own) },
            open => ListsOfRoom { current: own, other: open },
        })
    }
}
