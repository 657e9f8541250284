//! Moves and deletes the messages that a moderator has selected.
//!
//! Two logs share no transaction, so a message is first copied, then deleted with a pointer to its copy. It is always
//! in at least one room. Every step is idempotent, even on two nodes at once.

use std::{collections::BTreeSet, time::Duration};

use futures_util::future::try_join_all;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::{EventBody, MovedMessage},
    ids::{MessageKey, RoomId, Seq, UserId},
    limits::SELECTED_MESSAGES_MAX,
    message::{Message, MessageState},
    permissions::Permissions,
    rest::Changed,
    time::Timestamp,
};
use hubbub_storage::metadata::Room;

use super::{
    RoomRequest, Rooms,
    json::Json,
    keys::SKEW_MS,
    moving::{Fingerprint, MessageCopy, ThreadCopy, missing_events},
};
use crate::{
    answer::{OrUnavailable as _, busy, unless_refused},
    caller::Caller,
};

/// How often a copy is brought up to date with an original that keeps changing, before the move reports `busy`.
const ROUNDS_MAX: usize = 20;
/// Lets the change that stopped a round reach the store.
const ROUND_PAUSE: Duration = Duration::from_millis(50);
/// Reactions and votes that are added to a copy at once; a small part of a room's queue.
const EVENTS_AT_ONCE: usize = 64;
/// Moves of one message that a reader follows.
const MOVES_FOLLOWED_MAX: usize = 8;

impl Rooms {
    /// The messages `seqs` of a room, each once and in order.
    pub async fn selected(&self, room: RoomId, seqs: &[Seq]) -> Result<Vec<MessageState>, Refusal> {
        if !(1..=SELECTED_MESSAGES_MAX).contains(&seqs.len()) {
            return Err(Refusal::field("seqs", format!("`seqs` names from 1 to {SELECTED_MESSAGES_MAX} messages")));
        }
        let mut messages = Vec::with_capacity(seqs.len());
        for seq in BTreeSet::from_iter(seqs) {
            messages.push(self.stored(room, *seq).await?.ok_or_else(|| Refusal::not_found("message"))?);
        }
        Ok(messages)
    }

    async fn stored(&self, room: RoomId, seq: Seq) -> Result<Option<MessageState>, Refusal> {
        self.store().message(room, seq).await.or_unavailable()
    }

    /// Deletes several messages, or none if the caller may not delete them all. Deleted ones are skipped.
    ///
    /// # Errors
    /// `bad_request`, and the refusals of `delete`.
    pub async fn delete_all(
        &self,
        caller: Caller,
        room: RoomId,
        seqs: &[Seq],
        reason: Option<String>,
    ) -> Result<(), Refusal> {
        let permissions = self.metadata_cache().access(caller.user, room).await?.permissions;
        let mut messages = self.selected(room, seqs).await?;
        messages.retain(|message| !message.deleted);
        for message in messages.iter().filter(|_| !permissions.has(Permissions::MANAGE_MESSAGES)) {
            let claimant = self.metadata_cache().user(message.by).await?.and_then(|author| author.claimed_by);
            if claimant.unwrap_or(message.by) != caller.user {
                return Err(Refusal::forbidden("delete messages of others"));
            }
        }
        for message in messages {
            match self.delete(caller, room, message.seq, reason.clone()).await {
                Err(refusal) if refusal.code != ErrorCode::NotFound => return Err(refusal),
                _ => {}
            }
        }
        Ok(())
    }

    /// A message at its newest place, if it was moved.
    ///
    /// # Errors
    /// Those of [`Rooms::message`], for any of its places.
    pub async fn message_after_moves(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Message, Refusal> {
        let mut message = self.message(caller, room, seq).await?;
        for _ in 0..MOVES_FOLLOWED_MAX {
            let Some(place) = message.moved_to else { break };
            message = self.message(caller, place.room, place.seq).await?;
        }
        Ok(message)
    }

    /// Moves one message, whose copy gets `key`. Returns its new place, or `None` if it was deleted instead.
    pub async fn move_message(
        &self,
        by: UserId,
        (room, seq): (RoomId, Seq),
        to: RoomId,
        key: MessageKey,
    ) -> Result<Option<MovedMessage>, Refusal> {
        for _ in 0..ROUNDS_MAX {
            let Some(original) = self.stored(room, seq).await? else { return Ok(None) };
            if original.deleted {
                return self.delete_unused_copy(by, &original, to, key).await.map(|()| original.moved_to);
            }
            let place = self.copy(by, &original, to, key).await?;
            let request = RoomRequest::MoveOut { by, seq, to: place, copied: Fingerprint::of(&original) };
            if matches!(self.call(room, request, None).await?.changed()?, Changed::Event { .. }) {
                return Ok(Some(place));
            }
            tokio::time::sleep(ROUND_PAUSE).await;
        }
        Err(busy())
    }

    /// Creates the copy of `original`, or brings it up to date.
    async fn copy(
        &self,
        by: UserId,
        original: &MessageState,
        to: RoomId,
        key: MessageKey,
    ) -> Result<MovedMessage, Refusal> {
        let answered = match original.reply_to {
            Some(seq) => self.stored(original.room, seq).await?.and_then(|answered| answered.moved_to),
            None => None,
        };
        let reply_to = answered.filter(|place| place.room == to).map(|place| place.seq);
        let thread = self.thread_copy(original, to).await?;
        let copy = Json::Value(Box::new(MessageCopy::of(original, by, reply_to, thread)));
        let seq = self.call(to, RoomRequest::MoveIn { author: original.by, key, copy }, None).await?.sent()?.seq;
        let missing = self.stored(to, seq).await?.map(|copy| missing_events(original, &copy)).unwrap_or_default();
        for events in missing.chunks(EVENTS_AT_ONCE) {
            let adding: Vec<_> =
                events.iter().map(|(by, body)| self.record(to, *by, body.clone(), Vec::new())).collect();
            try_join_all(adding).await?;
        }
        if original.pinned {
            unless_refused(self.pin(Caller::without_device(by), to, seq).await)?;
        }
        Ok(MovedMessage { room: to, seq })
    }

    /// The thread for the copy of `original`. A message in a thread cannot have one.
    async fn thread_copy(&self, original: &MessageState, to: RoomId) -> Result<Option<ThreadCopy>, Refusal> {
        let Some(old) = self.thread_of(original).await? else { return Ok(None) };
        let Some(target) = self.metadata_cache().room(to).await?.filter(|room| room.parent.is_none()) else {
            return Ok(None);
        };
        let named_by = self.renamed_by(old.id).await?.or(original.thread_by).unwrap_or(original.by);
        let Room { name, mut tags, locked, solved, archived, slow_mode_s, .. } = old;
        tags.retain(|tag| target.tags.contains(tag));
        let room = Room { tags, locked, solved, archived, slow_mode_s, ..self.new_thread(&target, Seq(0), name) };
        Ok(Some(ThreadCopy { room, named_by }))
    }

    /// Deletes the copy of an original that was deleted during its move.
    async fn delete_unused_copy(
        &self,
        by: UserId,
        original: &MessageState,
        to: RoomId,
        key: MessageKey,
    ) -> Result<(), Refusal> {
        let found = self.store().find_key(to, original.by, key, earliest_use(key)).await.or_unavailable()?;
        let place = found.map(|found| MovedMessage { room: to, seq: found.seq });
        if let Some(place) = place.filter(|_| place != original.moved_to)
            && self.stored(to, place.seq).await?.is_some_and(|copy| !copy.deleted)
        {
            let body = EventBody::MessageDeleted { target: place.seq, reason: None, moved_to: original.moved_to };
            self.record(to, by, body, Vec::new()).await?;
        }
        Ok(())
    }
}

/// The earliest time that a message with this key can have.
fn earliest_use(key: MessageKey) -> Timestamp {
    Timestamp(key.unix_ms().unwrap_or_default().cast_signed()).plus_ms(-SKEW_MS)
}
