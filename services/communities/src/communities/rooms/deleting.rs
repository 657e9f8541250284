//! Deletes rooms and threads.

use hubbub_actors::{
    Caller,
    answer::OrUnavailable as _,
    peers::{
        MetadataChange,
        wire::{GetAudience, Who},
    },
    room::request::Record,
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoomId, Seq, UserId},
    permissions::Permissions,
    room::THREAD_NAME,
};
use hubbub_storage::{Effect, metadata};

use super::RoomManager;
use crate::communities::shared::about_room;

impl RoomManager {
    /// Deletes a room. Its log stays in the store but becomes inaccessible.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_room(&self, caller: Caller, room: RoomId) -> Result<(), Refusal> {
        let (metadata, permissions) = self.shared.room_metadata(caller, room).await?;
        let Some(community) = metadata.community else {
            return Err(Refusal::new(ErrorCode::Forbidden, "conversations are left, not deleted"));
        };
        if !permissions.has(Permissions::MANAGE_ROOM) {
            return Err(Refusal::forbidden("delete rooms"));
        }
        self.remove_room(caller.user, community, &metadata).await
    }

    /// Deletes a room with its threads, whatever `by` may do.
    pub(crate) async fn remove_room(
        &self,
        by: UserId,
        community: CommunityId,
        metadata: &metadata::Room,
    ) -> Result<(), Refusal> {
        let room = metadata.id;
        let threads = self.all_threads(room).await?;
        let rooms: Vec<RoomId> = threads.iter().map(|thread| thread.id).chain([room]).collect();
        // `sync` lists no threads, so everybody needs the push about one.
        let viewers = GetAudience { community, who: Who::Viewers(room), without_sync: metadata.parent.is_none() };
        let saw_it = self.shared.notifier.audience(viewers).await;
        let message = match metadata.parent {
            Some(parent) => self.shared.env.store.message(parent.room, parent.seq).await.or_unavailable()?,
            None => None,
        };
        let first_title = message.and_then(|message| message.thread).filter(|(of, _)| *of == room);
        // A title is a member's words, which no erasure, purge or retention could reach in these two logs.
        let name = if metadata.parent.is_some() { THREAD_NAME.to_owned() } else { metadata.name.clone() };
        let audit = self.shared.env.audit_entry(Some(by), "room.deleted", None).about(&room, &name);
        let body = EventBody::RoomDeleted { room, name };
        let record = Record { by, body, as_of: Seq(0), audit: Some(Box::new(audit)), job: None };
        let untitle = first_title.zip(metadata.parent).map(|((thread, from), parent)| Effect::RetitleThread {
            thread,
            parent,
            from,
            to: String::new(),
        });
        let effects = rooms.iter().map(|room| Effect::DeleteRoom(*room)).chain(untitle).collect();
        self.shared.rooms.record_as_of(community.log(), record, effects).await?;
        let gone = rooms.iter().map(|room| MetadataChange::Room { room: *room, community: Some(community) });
        self.shared.invalidator.metadata_changed(gone.collect()).await;
        self.shared.invalidator.room_deleted(room, threads.iter().map(|thread| thread.id).collect()).await;
        self.shared.push_changed(&saw_it, community, about_room(room, Some("deleted")));
        Ok(())
    }
}
