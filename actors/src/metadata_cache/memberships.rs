//! What a user belongs to.

use std::sync::Arc;

use hubbub_protocol::ids::{CommunityId, RoomId};
use hubbub_storage::metadata::Member;

/// See the module.
#[derive(Debug, Clone, Default)]
pub(super) struct Memberships {
    /// By community.
    pub(super) communities: Vec<Arc<Member>>,
    /// Rooms of own membership, by id.
    pub(super) rooms: Vec<RoomId>,
}

impl Memberships {
    /// The membership of one community.
    pub(super) fn of(&self, community: CommunityId) -> Option<Arc<Member>> {
        let at = self.communities.binary_search_by_key(&community, |member| member.community).ok()?;
        self.communities.get(at).cloned()
    }

    /// Whether the user is a member of a room of own membership.
    pub(super) fn has(&self, room: RoomId) -> bool {
        self.rooms.binary_search(&room).is_ok()
    }
}
