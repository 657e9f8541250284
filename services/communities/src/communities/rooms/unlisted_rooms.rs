//! Changing threads and conversations, which no community lists. Their own logs serialise the changes.

use hubbub_actors::{
    answer::{OrUnavailable, busy},
    claims::Claims,
    room::request::Record,
};
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::{RoomId, UserId},
    limits::GROUP_MEMBERS_MAX,
    permissions::Permissions,
    rest::UpdateRoom,
    room::RoomKind,
};
use hubbub_storage::{Effect, metadata::Room};
use serde_json::{Map, Value, json};

use super::{RoomManager, settings};
use crate::communities::shared::changing::TRIES_MAX;

type Edit<'a> = dyn Fn(&mut Room) -> Result<Map<String, Value>, Refusal> + Sync + 'a;

/// Whether `change` sets no other fields than these.
fn sets_only(change: &UpdateRoom, fields: &[&str]) -> bool {
    json!(change).as_object().is_some_and(|set| set.keys().all(|field| fields.contains(&field.as_str())))
}

impl RoomManager {
    /// Checks that `user` may make this change to any kind of room. Besides those who manage it, every participant
    /// may name a group, and the author of a thread's first message may tag it, mark it as solved and accept an answer.
    pub(crate) async fn check_may_change(
        &self,
        user: UserId,
        room: &Room,
        permissions: Permissions,
        change: &UpdateRoom,
    ) -> Result<(), Refusal> {
        let may = match room.parent {
            Some(_) if permissions.has(Permissions::MANAGE_THREADS) => true,
            Some(_) if permissions.has(Permissions::SEND) && sets_only(change, &["tags", "solved", "answer"]) => {
                let author = self.shared.rooms.first_author(room).await?;
                let claims = Claims::of(&self.shared.metadata_cache, author).await;
                author.is_some_and(|author| claims.shown(author) == user)
            }
            Some(_) => false,
            None => {
                permissions.has(Permissions::MANAGE_ROOM)
                    || room.kind == RoomKind::Group
                        && permissions.has(Permissions::SEND)
                        && sets_only(change, &["name", "topic"])
            }
        };
        if !may {
            return Err(Refusal::forbidden("change this room"));
        }
        if let (Some(_), Some(Some(seq))) = (room.parent, change.answer) {
            let reply = self.shared.env.store.message(room.id, seq).await.or_unavailable()?;
            if reply.is_none_or(|reply| reply.deleted) {
                return Err(Refusal::field(
                    "answer",
                    "`answer` must be the seq of a reply in this thread that is not deleted",
                ));
            }
        }
        match (room.parent, &change.tags) {
            (Some(parent), Some(tags)) => {
                let forum = self
                    .shared
                    .metadata_cache
                    .room(parent.room)
                    .await?
                    .ok_or_else(|| Refusal::not_found("room"))?;
                settings::check_post_tags(&forum, tags, &room.tags)
            }
            _ => Ok(()),
        }
    }

    /// Applies a change to the room as the store has it, so that marking a thread as solved cannot undo its lock.
    pub(crate) async fn update_unlisted_room(
        &self,
        by: UserId,
        id: RoomId,
        change: &UpdateRoom,
    ) -> Result<Room, Refusal> {
        self.edit_unlisted_room(by, id, &|room| settings::apply(change.clone(), room)).await
    }

    /// The same for any `edit`, which returns the fields that it has changed.
    pub(crate) async fn edit_unlisted_room(
        &self,
        by: UserId,
        id: RoomId,
        edit: &Edit<'_>,
    ) -> Result<Room, Refusal> {
        let store = &self.shared.env.store;
        for _ in 0..TRIES_MAX {
            let as_of = self.shared.as_of(id.as_community()).await?;
            let mut room = store.room(id).await.or_unavailable()?.ok_or_else(|| Refusal::not_found("room"))?;
            let changed = edit(&mut room)?;
            if changed.is_empty() {
                return Ok(room);
            }
            let participants = match room.community {
                None => store.room_members(id, None, GROUP_MEMBERS_MAX).await.or_unavailable()?,
                Some(_) => Vec::new(),
            };
            let record = Record { by, body: EventBody::RoomUpdated { changed }, as_of, audit: None, job: None };
            if self
                .shared
                .record_as_of(id.as_community(), record, vec![Effect::PutRoom(Box::new(room.clone()))])
                .await?
            {
                self.shared.rooms.settings_changed(&room).await;
                let participants: Vec<UserId> = participants.iter().map(|user| user.id).collect();
                self.shared.notifier.push_user_field(&participants, "conversation", id.to_string().into());
                return Ok(room);
            }
        }
        Err(busy())
    }
}
