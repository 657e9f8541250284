//! Keeps the copy of a reply that was also sent to the room in step with the reply, wherever either has moved.

use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::{RoomId, Seq, UserId},
    message::MessageState,
    text::Mentions,
};
use hubbub_storage::moves::{Place, place_of};

use super::Rooms;
use crate::answer::{OrUnavailable as _, unless_refused};

/// How long before a reply its copy may be dated, by the clock of another node.
const COPY_SKEW_MS: i64 = 120_000;

impl Rooms {
    async fn parent_of(&self, thread: RoomId) -> Result<Option<RoomId>, Refusal> {
        Ok(self.metadata_cache().room(thread).await?.and_then(|thread| thread.parent).map(|parent| parent.room))
    }

    /// The copy of a reply, unless it is deleted. Until either moves, it has the reply's key in the thread's room.
    async fn copy_of(&self, reply: &MessageState) -> Result<Option<MessageState>, Refusal> {
        if !reply.also_to_room && reply.moved.is_none() {
            return Ok(None);
        }
        let mut place = self.store().reply_copy(place_of(reply)).await.or_unavailable()?;
        if let Some(key) = reply.key.filter(|_| place.is_none() && reply.also_to_room)
            && let Some(room) = self.parent_of(reply.room).await?
        {
            let found = self.store().find_key(room, reply.by, key, reply.ts.plus_ms(-COPY_SKEW_MS)).await;
            place = found.or_unavailable()?.map(|found| Place { room, seq: found.seq });
        }
        let Some(place) = place else { return Ok(None) };
        let copy = self.locate(place.room, place.seq).await?.1;
        // Earlier releases turned a moved copy into a plain forward.
        Ok(copy.filter(|copy| copy.forwarded.is_some_and(|from| from.from_thread || copy.moved.is_some())))
    }

    /// Gives the copy of a reply its edits and its deletion, which `by` has caused.
    pub async fn update_copy(&self, reply: MessageState, by: UserId) -> Result<(), Refusal> {
        let copy = self.copy_of(&reply).await?.filter(|copy| reply.deleted || copy.text != reply.text);
        let Some(Place { room, seq: target }) = copy.as_ref().map(place_of) else { return Ok(()) };
        let (by, body) = if reply.deleted {
            (by, EventBody::MessageDeleted { target, reason: None, moved_to: None })
        } else {
            // For the title of the copy's thread.
            self.metadata_cache().read_names(&reply.text).await;
            (reply.by, EventBody::MessageEdited { target, text: reply.text, mentions: Mentions::default() })
        };
        self.record(room, by, body, Vec::new()).await.map(drop)
    }

    /// Records the tie between a reply and its copy, if `original` is one of them and is about to be at `to`.
    pub(super) async fn keep_tie(&self, original: &MessageState, to: Place) -> Result<(), Refusal> {
        let (reply, copy) = if let Some(from) = original.forwarded.filter(|from| from.from_thread) {
            (self.locate(from.room, from.seq).await?.0, place_of(original))
        } else if let Some(copy) = self.copy_of(original).await? {
            (to, place_of(&copy))
        } else {
            return Ok(());
        };
        self.store().put_reply_copy(reply, copy).await.or_unavailable()
    }

    /// Takes the copy of a reply out of the room whose threads the reply has left, unless it is among the `selected`
    /// messages of that room, which move too. What pointed at the copy then leads to the reply, which is at `to`.
    pub async fn withdraw_copy(
        &self,
        by: UserId,
        reply: &MessageState,
        to: Place,
        selected: &[Seq],
    ) -> Result<(), Refusal> {
        let Some(copy) = self.copy_of(reply).await? else { return Ok(()) };
        let is_left = self.parent_of(reply.room).await? == Some(copy.room)
            && self.parent_of(to.room).await? != Some(copy.room);
        if !is_left || selected.contains(&copy.seq) {
            return Ok(());
        }
        // A thread of the copy's own stays where it is.
        let moved_to = copy.thread.is_none().then_some(to);
        if moved_to.is_some() {
            self.record_move(place_of(&copy), to).await?;
        }
        let body = EventBody::MessageDeleted { target: copy.seq, reason: None, moved_to };
        unless_refused(self.record(copy.room, by, body, Vec::new()).await).map(drop)
    }
}
