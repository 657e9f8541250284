//! Where moved messages are now, and who began a thread.
//!
//! Logs say the same, but only until their events expire. These records have no text, and are never removed.

use std::{collections::HashMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::{
    event::{Event, MovedMessage},
    ids::{RoomId, Seq, UserId},
    message::MessageState,
    time::Timestamp,
};

use crate::{error::StoreError, log::LogStore};

/// Steps that [`locate`] takes. Any number of recorded moves take one; a move that is not recorded yet takes its own.
const STEPS_MAX: usize = 32;

/// The room and seq of a message.
pub type Place = MovedMessage;

/// The place of a message.
#[must_use]
pub const fn place_of(message: &MessageState) -> Place {
    Place { room: message.room, seq: message.seq }
}

/// The place that stands for a whole thread. Once all of the thread has moved, it leads to its first message.
#[must_use]
pub const fn start_of(thread: RoomId) -> Place {
    Place { room: thread, seq: Seq(0) }
}

/// Where the message that was once at `place` is now, with its state unless it has expired there.
/// Everything that points at a message follows it through this function.
///
/// # Errors
/// Those of a read.
pub async fn locate<S: LogStore + MoveStore + ?Sized>(
    store: &S,
    mut place: Place,
) -> Result<(Place, Option<MessageState>), StoreError> {
    for _ in 0..STEPS_MAX {
        let state = store.message(place.room, place.seq).await?;
        if state.as_ref().is_some_and(|state| !state.deleted) {
            return Ok((place, state));
        }
        let logged = state.as_ref().and_then(|state| state.moved_to);
        let Some(next) = store.recorded_move(place).await?.or(logged) else { return Ok((place, state)) };
        place = next;
    }
    Ok((place, None))
}

/// Who began a thread. A user is unknown if an earlier release let the event expire.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ThreadOrigin {
    /// The author of its first message.
    pub first_by: Option<UserId>,
    /// Who chose its title.
    pub named_by: Option<UserId>,
    /// When they did.
    pub named_at: Timestamp,
}

/// Moves, and what they carry along. Every write is idempotent.
#[async_trait]
pub trait MoveStore: Send + Sync + Debug {
    /// Records that the message at `from` is at `to`, for its earlier places too. Saved entries go there with their
    /// reminders. Inbox entries are copied there as read; the old ones hold badges, and are withdrawn with those.
    async fn record_move(&self, from: Place, to: Place) -> Result<(), StoreError>;

    /// The place that was recorded for the message at `from`. Readers use [`locate`].
    async fn recorded_move(&self, from: Place) -> Result<Option<Place>, StoreError>;

    /// Records the copy of a reply, unless one is recorded.
    async fn put_reply_copy(&self, reply: Place, copy: Place) -> Result<(), StoreError>;

    /// Where that copy was when it was recorded.
    async fn reply_copy(&self, reply: Place) -> Result<Option<Place>, StoreError>;

    /// Up to `limit` events of `by` about a message, newest first.
    async fn events_about(&self, message: Place, by: UserId, limit: usize) -> Result<Vec<Event>, StoreError>;

    /// Up to `limit` deleted messages of all rooms, in order after `after`, each with whether it was moved.
    async fn deletions(&self, after: Place, limit: usize) -> Result<Vec<(Place, bool)>, StoreError>;

    /// The thread of a message, which may have expired.
    async fn thread_at(&self, first: Place) -> Result<Option<RoomId>, StoreError>;

    /// Creates or replaces the origin of a thread.
    async fn put_thread_origin(&self, thread: RoomId, origin: ThreadOrigin) -> Result<(), StoreError>;

    /// The stored origin of a thread. Its log may have a later title.
    async fn thread_origin(&self, thread: RoomId) -> Result<Option<ThreadOrigin>, StoreError>;

    /// The threads whose stored origin says that `user` named them, by id.
    async fn threads_named_by(&self, user: UserId) -> Result<Vec<RoomId>, StoreError>;

    /// Those who have a draft, a scheduled message, a level or a mark in a room, by id.
    async fn users_with_belongings(&self, room: RoomId) -> Result<Vec<UserId>, StoreError>;

    /// From where on `user` has marked each of these rooms as unread, if at all.
    async fn unread_marks(&self, user: UserId, rooms: &[RoomId]) -> Result<HashMap<RoomId, Seq>, StoreError>;
}
