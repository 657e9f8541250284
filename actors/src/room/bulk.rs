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
    message::MessageState,
    permissions::Permissions,
    rest::Changed,
    room::RoomKind,
    thread_title::title_of,
    time::Timestamp,
};
use hubbub_storage::{
    metadata::Room,
    moves::{place_of, start_of},
};

use super::{
    RoomRequest, Rooms,
    json::Json,
    keys::SKEW_MS,
    moving::{Fingerprint, MergedTitle, MessageCopy, ThreadCopy, heading_keys, missing_events, stand_in},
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

impl Rooms {
    /// The messages `seqs` of a room, each once and in order, as [`Rooms::movable`] gives them.
    pub async fn selected(&self, by: UserId, room: RoomId, seqs: &[Seq]) -> Result<Vec<MessageState>, Refusal> {
        if !(1..=SELECTED_MESSAGES_MAX).contains(&seqs.len()) {
            return Err(Refusal::field("seqs", format!("`seqs` names from 1 to {SELECTED_MESSAGES_MAX} messages")));
        }
        let mut messages = Vec::with_capacity(seqs.len());
        for seq in BTreeSet::from_iter(seqs) {
            messages.push(self.movable(by, room, *seq).await?.ok_or_else(|| Refusal::not_found("message"))?);
        }
        Ok(messages)
    }

    /// A message. One that has expired is given as deleted if it was moved, or if its thread lives on; `by` stands in
    /// for an unknown author.
    pub async fn movable(&self, by: UserId, room: RoomId, seq: Seq) -> Result<Option<MessageState>, Refusal> {
        let (store, place) = (self.store(), MovedMessage { room, seq });
        let stored = self.stored(room, seq).await?;
        if stored.is_some() || seq == Seq(0) {
            return Ok(stored);
        }
        let mut expired = stand_in(place, by, self.env().now(), String::new());
        expired.moved_to = store.recorded_move(place).await.or_unavailable()?;
        expired.thread = store.thread_at(place).await.or_unavailable()?.map(|thread| (thread, String::new()));
        if let Some(thread) = self.thread_of(&expired).await? {
            (expired.by, expired.ts) = (self.first_author(&thread).await?.unwrap_or(by), thread.created_at);
        }
        Ok((expired.moved_to.is_some() || expired.thread.is_some()).then_some(expired))
    }

    /// Deletes several messages, or none if the caller may not delete them all. Deleted ones are skipped, and
    /// moved ones are deleted where they are now.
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
        self.metadata_cache().access(caller.user, room).await?;
        let mut messages = Vec::new();
        for selected in self.selected(caller.user, room, seqs).await? {
            let now = if selected.deleted { self.locate(room, selected.seq).await?.1 } else { Some(selected) };
            messages.extend(now.filter(|message| !message.deleted));
        }
        for message in &messages {
            let permissions = self.metadata_cache().access(caller.user, message.room).await?.permissions;
            if permissions.has(Permissions::MANAGE_MESSAGES) {
                continue;
            }
            let claimant = self.metadata_cache().user(message.by).await?.and_then(|author| author.claimed_by);
            if claimant.unwrap_or(message.by) != caller.user {
                return Err(Refusal::forbidden("delete messages of others"));
            }
        }
        for message in messages {
            match self.delete(caller, message.room, message.seq, reason.clone()).await {
                Err(refusal) if refusal.code != ErrorCode::NotFound => return Err(refusal),
                _ => {}
            }
        }
        Ok(())
    }

    /// Moves one message, whose copy gets `key`. Returns its new place, or `None` if it was deleted instead.
    /// A deleted message moves only for the sake of its thread.
    pub async fn move_message(
        &self,
        by: UserId,
        (room, seq): (RoomId, Seq),
        to: RoomId,
        key: MessageKey,
    ) -> Result<Option<MovedMessage>, Refusal> {
        let from = MovedMessage { room, seq };
        for _ in 0..ROUNDS_MAX {
            let Some(original) = self.movable(by, room, seq).await? else { return Ok(None) };
            let thread = self.thread_of(&original).await?;
            if original.moved_to.is_some() || original.deleted && thread.is_none() {
                self.delete_unused_copy(by, &original, to, key).await?;
                if let Some(place) = original.moved_to {
                    self.record_move(from, place).await?;
                }
                return Ok(original.moved_to);
            }
            let place = match thread {
                Some(thread) => Box::pin(self.copy_first(by, original.clone(), thread, to, key)).await?,
                None => Box::pin(self.copy(by, &original, self.post_for(&original, to).await?, to, key)).await?,
            };
            if Box::pin(self.delete_original(by, &original, place)).await? {
                self.record_move(from, place).await?;
                return Ok(Some(place));
            }
            tokio::time::sleep(ROUND_PAUSE).await;
        }
        Err(busy())
    }

    /// Replaces `original` with a pointer to its copy. Returns false if it has changed since it was copied.
    async fn delete_original(
        &self,
        by: UserId,
        original: &MessageState,
        to: MovedMessage,
    ) -> Result<bool, Refusal> {
        let MessageState { room, seq, .. } = *original;
        if original.deleted {
            let body = EventBody::MessageDeleted { target: seq, reason: None, moved_to: Some(to) };
            if self.stored(room, seq).await?.is_some() {
                self.record(room, by, body, Vec::new()).await?;
            }
            return Ok(true);
        }
        self.keep_tie(original, to).await?;
        let request = RoomRequest::MoveOut { by, seq, to, copied: Fingerprint::of(original) };
        Ok(matches!(self.call(room, request, None).await?.changed()?, Changed::Event { .. }))
    }

    /// Creates the copy of `original`, or brings it up to date.
    async fn copy(
        &self,
        by: UserId,
        original: &MessageState,
        thread: Option<ThreadCopy>,
        to: RoomId,
        key: MessageKey,
    ) -> Result<MovedMessage, Refusal> {
        let answered = match original.reply_to {
            Some(seq) => self.locate(original.room, seq).await?.1.as_ref().map(place_of),
            None => None,
        };
        let reply_to = answered.filter(|place| place.room == to).map(|place| place.seq);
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

    /// The thread that makes a post of a message without one, if `to` is a forum.
    async fn post_for(&self, original: &MessageState, to: RoomId) -> Result<Option<ThreadCopy>, Refusal> {
        let cache = self.metadata_cache();
        let Some(forum) = cache.room(to).await?.filter(|room| room.kind == RoomKind::Forum) else {
            return Ok(None);
        };
        cache.read_names(&original.text).await;
        let title = title_of(&original.text, |named| cache.cached_name(to, named));
        Ok(Some(ThreadCopy { room: self.new_thread(&forum, Seq(0), title), named_by: original.by }))
    }

    /// Copies the first message of the thread `old`: with a new thread, or into a thread with the words of the title.
    async fn copy_first(
        &self,
        by: UserId,
        mut first: MessageState,
        old: Room,
        to: RoomId,
        key: MessageKey,
    ) -> Result<MovedMessage, Refusal> {
        let origin = self.origin_of(&old).await?;
        let named_by = origin.named_by.unwrap_or(first.by);
        let Some(target) = self.metadata_cache().room(to).await?.filter(|room| room.parent.is_none()) else {
            let [title_key, topic_key] = heading_keys(key);
            match MergedTitle::of(&old.name, named_by, origin.named_at, &first) {
                MergedTitle::Dropped => {}
                MergedTitle::Joined(text) => first.text = text,
                MergedTitle::Apart => {
                    let title = stand_in(start_of(old.id), named_by, origin.named_at, old.name);
                    Box::pin(self.copy(by, &title, None, to, title_key)).await?;
                }
            }
            if !old.topic.is_empty() {
                let (author, ts) = self.last_set(old.id, "topic").await?.unwrap_or((named_by, origin.named_at));
                let topic = stand_in(start_of(old.id), author, ts, old.topic);
                Box::pin(self.copy(by, &topic, None, to, topic_key)).await?;
            }
            return Box::pin(self.copy(by, &first, None, to, key)).await;
        };
        let Room { name, mut tags, locked, solved, archived, slow_mode_s, .. } = old;
        tags.retain(|tag| target.tags.contains(tag));
        let room = Room { tags, locked, solved, archived, slow_mode_s, ..self.new_thread(&target, Seq(0), name) };
        let place = Box::pin(self.copy(by, &first, Some(ThreadCopy { room, named_by }), to, key)).await?;
        if let Some((new, _)) = self.stored(to, place.seq).await?.and_then(|copy| copy.thread) {
            self.store().put_thread_origin(new, origin).await.or_unavailable()?;
        }
        Ok(place)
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
