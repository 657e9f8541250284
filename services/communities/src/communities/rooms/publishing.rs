//! Publishing rooms on the web: the permission check, and automatic unpublishing.

use hubbub_actors::{Caller, permissions::is_open};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::CommunityId,
    permissions::Permissions,
    rest::UpdateRoom,
};
use hubbub_storage::metadata;

use super::{RoomManager, settings};

impl RoomManager {
    /// Checks that the caller may publish a room, and that others could find it anyway.
    ///
    /// # Errors
    /// `bad_request` for `published`, `forbidden`, `unavailable`.
    pub(crate) async fn check_may_publish(&self, caller: Caller, room: &metadata::Room) -> Result<(), Refusal> {
        let Some(id) = room.community.filter(|_| room.parent.is_none()) else {
            return Err(Refusal::field(
                "published",
                "only rooms of a community can be published; threads come along",
            ));
        };
        let community = self.shared.metadata(id).await?;
        if community.owner != caller.user {
            return Err(Refusal::new(ErrorCode::Forbidden, "only the community's owner may publish its rooms"));
        }
        if !community.public {
            let message = "this community is closed: open it to everybody before its rooms are published";
            return Err(Refusal::field("published", message));
        }
        if !room.private && !is_open(room, &community, Permissions::HISTORY) {
            let message = "new members cannot read this room: allow `view` and `history` to everyone first";
            return Err(Refusal::field("published", message));
        }
        Ok(())
    }

    /// Unpublishes the rooms of a community that became private, so that reopening it does not republish them. They are
    /// already unreadable on the web.
    pub(crate) async fn unpublish_rooms(&self, caller: Caller, id: CommunityId) {
        let Ok(rooms) = self.shared.metadata_cache.rooms_of(id).await else { return };
        for room in rooms.iter().filter(|room| room.published) {
            let change = UpdateRoom { published: Some(false), ..UpdateRoom::default() };
            let changed = match settings::apply(change.clone(), &mut (**room).clone()) {
                Ok(changed) => self.update_listed_room(caller, id, room.id, &change, changed).await.map(drop),
                Err(refusal) => Err(refusal),
            };
            if let Err(refusal) = changed {
                tracing::warn!(room.id = %room.id, %refusal, "could not unpublish a room of a private community");
            }
        }
    }
}
