//! Follows a message over its moves: forwards to where it is now, and backwards to when something was done to it.

use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{RoomId, Seq},
    message::{Message, MessageState},
    time::Timestamp,
};
use hubbub_storage::moves::{Place, locate, place_of};

use super::{
    Rooms,
    moving::{is_same_subject, stand_in},
};
use crate::{
    answer::{OrUnavailable as _, unless_refused},
    caller::Caller,
};

/// Moves that a reaction or vote is traced back over. Past them, it is dated by a move.
const MOVES_TRACED_MAX: usize = 16;
/// The newest events of one person about one message that are searched.
const OWN_EVENTS_MAX: usize = 200;

impl Rooms {
    pub(super) async fn stored(&self, room: RoomId, seq: Seq) -> Result<Option<MessageState>, Refusal> {
        self.store().message(room, seq).await.or_unavailable()
    }

    /// Where a message is now, and its state there. No permissions are checked.
    pub async fn locate(&self, room: RoomId, seq: Seq) -> Result<(Place, Option<MessageState>), Refusal> {
        Box::pin(locate(self.store(), Place { room, seq })).await.or_unavailable()
    }

    /// Points everything that refers to `from` at the message that arrived at `to`, which may have moved on since.
    pub async fn record_move(&self, from: Place, to: Place) -> Result<(), Refusal> {
        let (to, _) = self.locate(to.room, to.seq).await?;
        self.store().record_move(from, to).await.or_unavailable()
    }

    /// A message where it is now.
    ///
    /// # Errors
    /// Those of [`Rooms::message`], for that place alone.
    pub async fn message_after_moves(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Message, Refusal> {
        let (place, _) = self.locate(room, seq).await?;
        self.message(caller, place.room, place.seq).await
    }

    /// Like [`Rooms::message`], but a former place that is gone or hidden still leads on, for a caller who can read the
    /// message where it is now.
    ///
    /// # Errors
    /// Those of [`Rooms::message`].
    pub async fn linked_message(&self, caller: Caller, room: RoomId, seq: Seq) -> Result<Message, Refusal> {
        let refusal = match self.message(caller, room, seq).await {
            Err(refusal) if !refusal.code.retryable() => refusal,
            found => return found,
        };
        let now = unless_refused(self.message_after_moves(caller, room, seq).await)?;
        let now = now.filter(|now| (now.room, now.seq) != (room, seq)).ok_or(refusal)?;
        let mut former = stand_in(Place { room, seq }, now.by, now.written_at(), String::new());
        former.moved_to = Some(Place { room: now.room, seq: now.seq });
        Ok(former.seen_by(caller.user, None))
    }

    /// When its author really acted, if `event` is a reaction, vote or thread that a move has only carried over.
    pub async fn carried_from(&self, event: &Event) -> Result<Option<Timestamp>, Refusal> {
        let (EventBody::ReactionAdded { target, .. }
        | EventBody::PollVoted { target, .. }
        | EventBody::ThreadCreated { target, .. }) = event.body
        else {
            return Ok(None);
        };
        let Some(message) = self.stored(event.room, target).await?.filter(|message| message.moved.is_some()) else {
            return Ok(None);
        };
        let EventBody::ThreadCreated { room: thread, .. } = event.body else {
            return Box::pin(self.trace_back(event.clone(), message)).await;
        };
        // A moved thread is stored together with its message.
        let origin = self.store().thread_origin(thread).await.or_unavailable()?;
        Ok((event.ts == message.ts).then(|| origin.map_or(message.written_at(), |origin| origin.named_at)))
    }

    /// An event was carried over if it is its author's first on its subject here, and repeats their last one before.
    async fn trace_back(&self, mut event: Event, mut message: MessageState) -> Result<Option<Timestamp>, Refusal> {
        let mut acted_at = None;
        for _ in 0..MOVES_TRACED_MAX {
            let Some(from) = message.moved else { break };
            if self.on_subject(place_of(&message), &event).await?.iter().any(|other| other.seq < event.seq) {
                break;
            }
            let before = self.on_subject(Place { room: from.room, seq: from.seq }, &event).await?;
            let Some(last) = before.into_iter().next().filter(|last| last.body.kind() == event.body.kind()) else {
                break;
            };
            acted_at = Some(last.ts);
            let Some(earlier) = self.stored(from.room, from.seq).await? else { break };
            (event, message) = (last, earlier);
        }
        Ok(acted_at)
    }

    /// The events about a message that have the author and the subject of `event`, newest first.
    async fn on_subject(&self, message: Place, event: &Event) -> Result<Vec<Event>, Refusal> {
        let mut events = self.store().events_about(message, event.by, OWN_EVENTS_MAX).await.or_unavailable()?;
        events.retain(|other| is_same_subject(&other.body, &event.body));
        Ok(events)
    }
}
