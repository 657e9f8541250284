//! The logs of rooms. Anyone may read; only the owner of a room's shard may append.
//!
//! The fence enforces that: a row per shard with the epoch of its owner and the head of its feed. Every append names
//! both, and is refused if they differ.

use std::fmt::Debug;

use async_trait::async_trait;
use bytes::Bytes;
use hubbub_protocol::{
    event::{Event, EventKind},
    ids::{Epoch, MessageKey, NodeId, RoomId, Seq, ShardSeq, UserId},
    message::MessageState,
    shard::ShardId,
    time::Timestamp,
};

use crate::{
    append::{AppendBatch, AppendOutcome, NewEvent},
    error::{Cause, StoreError},
    info::{Durability, StoreInfo},
    pool::PoolStatus,
    witness::{Position, Seen, Witness},
};

/// The result of activating a shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Activation {
    /// The node owns the shard under the requested epoch. `head` includes every append accepted before.
    Active {
        /// The newest shard seq.
        head: ShardSeq,
    },
    /// The fence already has this epoch or a later one.
    Superseded {
        /// The epoch of the fence.
        epoch: Epoch,
    },
}

/// An event as it was stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredEvent {
    pub room: RoomId,
    /// Its position in the room.
    pub seq: Seq,
    /// Its position in the shard's feed.
    pub shard_seq: ShardSeq,
    pub kind: EventKind,
    /// Who did it.
    pub by: UserId,
    pub ts: Timestamp,
    /// The encoded push as it was appended; once its message is deleted, without the text
    /// ([`hubbub_protocol::event::redaction`]).
    pub push: Bytes,
}

impl StoredEvent {
    /// Decodes the push.
    ///
    /// # Errors
    /// [`StoreError::Undecodable`].
    pub fn decode(&self) -> Result<Event, StoreError> {
        Event::decode(&self.push).map_err(|error| self.undecodable(error.into()))
    }

    /// Checks that the push is JSON with its seq, before it is passed on without being decoded.
    ///
    /// # Errors
    /// [`StoreError::Undecodable`].
    pub fn check(&self) -> Result<(), StoreError> {
        #[derive(serde::Deserialize)]
        struct Numbered {
            seq: Seq,
        }
        let text = str::from_utf8(&self.push).map_err(|error| self.undecodable(error.into()))?;
        let Numbered { seq } = serde_json::from_str(text).map_err(|error| self.undecodable(error.into()))?;
        if seq == self.seq { Ok(()) } else { Err(self.undecodable(format!("it has the seq {seq}").into())) }
    }

    fn undecodable(&self, source: Cause) -> StoreError {
        StoreError::Undecodable { room: self.room, seq: self.seq, source }
    }
}

impl From<&NewEvent> for StoredEvent {
    fn from(event: &NewEvent) -> Self {
        let NewEvent { room, seq, shard_seq, kind, by, ts, .. } = *event;
        Self { room, seq, shard_seq, kind, by, ts, push: event.push.clone() }
    }
}

/// A room's newest message that is neither deleted nor imported, with the data needed to tell whether a user has
/// read everything.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NewestMessage {
    /// Its seq; 0 when there is none.
    pub seq: Seq,
    /// Its author.
    pub by: UserId,
    /// The newest message by any other author; 0 if there is none in the last [`NewestMessage::REACH`] events.
    pub by_others: Seq,
}

impl Default for NewestMessage {
    /// The value for a room without messages. No account has the id 0.
    fn default() -> Self {
        Self { seq: Seq(0), by: UserId::from_raw(0), by_others: Seq(0) }
    }
}

impl NewestMessage {
    /// How many events before the newest message are searched for one by another author. A user who wrote
    /// everything since then has certainly seen the earlier messages.
    pub const REACH: u64 = 1_000;

    /// The newest message that `user` did not write.
    #[must_use]
    pub fn for_reader(&self, user: UserId) -> Seq {
        if self.by == user { self.by_others } else { self.seq }
    }

    /// The newest message after `later` was appended.
    #[must_use]
    pub fn merge(self, later: Self) -> Self {
        if later.seq <= self.seq {
            return self;
        }
        let known = [later.by_others, self.for_reader(later.by)];
        Self { by_others: known[0].max(known[1]), ..later }
    }
}

/// The idempotency key of a recent message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecentKey {
    /// The author.
    pub by: UserId,
    pub key: MessageKey,
    /// The message that it created.
    pub seq: Seq,
    pub ts: Timestamp,
}

/// Which messages of a room to read. Seqs outside the log's range are not an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Window {
    /// The newest.
    Newest,
    /// The newest of those before a seq.
    Before(Seq),
    /// The oldest of those after a seq.
    After(Seq),
    /// Up to `limit / 2` before a seq, then from the seq on until `limit`.
    Around(Seq),
}

/// Messages in seq order, each folded with every later event about it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct MessagePage {
    pub messages: Vec<MessageState>,
    /// Whether the room has messages before the positions asked for.
    pub more_before: bool,
    /// Whether it has messages after them.
    pub more_after: bool,
}

impl MessagePage {
    /// How many messages are compared to find a room's latest date when its newest message was imported out of
    /// order.
    pub(crate) const DATED_BY: usize = 100;

    /// When the page's latest undeleted message was written.
    pub(crate) fn last_written_at(&self) -> Option<Timestamp> {
        self.messages.iter().filter(|message| !message.deleted).map(MessageState::written_at).max()
    }
}

/// The log of rooms, by shard.
#[async_trait]
pub trait LogStore: Send + Sync + Debug {
    /// The epoch and head of each of `shards` (0 and 0 for one never activated).
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn fences(&self, shards: &[ShardId]) -> Result<Vec<(Epoch, ShardSeq)>, StoreError>;

    /// Health check of whether the store can write. Probes with a no-op write, which SQLite skips unless the last
    /// write failed.
    ///
    /// # Errors
    /// [`StoreError::Write`] with the reason.
    async fn check_writes(&self) -> Result<(), StoreError> {
        Ok(())
    }

    /// Durability, clock and schema of the store, for an operator.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn info(&self) -> Result<StoreInfo, StoreError> {
        Ok(StoreInfo { durability: Durability::Memory, clock: None, schema: 0, schema_known: 0 })
    }

    /// Performs a no-op write that takes as long as writing a message.
    ///
    /// # Errors
    /// [`StoreError::Write`] with the reason.
    async fn probe_write(&self) -> Result<(), StoreError> {
        self.check_writes().await
    }

    /// State of the connection pools; empty for a store without any.
    fn pools(&self) -> Vec<PoolStatus> {
        Vec::new()
    }

    /// What this process knows to be committed; `None` for a store that cannot go back in time.
    fn witness(&self) -> Option<&Witness> {
        None
    }

    /// The current position of the logs, with what is needed to compare it with `seen`.
    ///
    /// # Errors
    /// [`StoreError::Read`], also from a standby, which may be behind without having lost anything.
    async fn position(&self, _seen: &Seen) -> Result<Position, StoreError> {
        Ok(Position::default())
    }

    /// Checks that the store still has all that its witness has seen, and returns its position.
    ///
    /// # Errors
    /// As [`LogStore::position`]; [`StoreError::Write`] if it has gone back in time.
    async fn check_continuity(&self) -> Result<Position, StoreError> {
        let Some(witness) = self.witness() else { return Ok(Position::default()) };
        let seen = witness.seen();
        let position = self.position(&seen).await?;
        witness
            .check(&seen, &position)
            .map_err(|why| StoreError::Write { what: "anything", source: why.into() })?;
        Ok(position)
    }

    /// Closes the store: running operations finish, later ones fail.
    async fn close(&self) {}

    /// Raises the fence of each shard to the given epoch, if that is newer, which shuts out the previous owner.
    /// Waits for a running append; the returned head includes its events.
    ///
    /// # Errors
    /// [`StoreError::Write`]: no fence was changed.
    async fn activate(&self, shards: &[(ShardId, Epoch)], owner: NodeId) -> Result<Vec<Activation>, StoreError>;

    /// Appends a batch. Returns one outcome per entry of `batch.shards`, in order, once everything `Committed` is
    /// on disk.
    ///
    /// # Errors
    /// [`StoreError::Append`]: the outcome is unknown for every shard in the batch; call [`LogStore::resolve`].
    async fn append(&self, batch: &AppendBatch) -> Result<Vec<AppendOutcome>, StoreError>;

    /// Finds out the outcome of a batch whose append failed or was `Ambiguous`. Never returns
    /// `Ambiguous`; `Conflict { head == old_head }` means that nothing was written and the same
    /// batch may be sent again.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn resolve(&self, batch: &AppendBatch) -> Result<Vec<AppendOutcome>, StoreError>;

    /// The newest seq of each room, 0 for an empty one; in the order asked.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn heads(&self, rooms: &[RoomId]) -> Result<Vec<Seq>, StoreError>;

    /// The newest messages of each room; in the order asked.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn newest(&self, rooms: &[RoomId]) -> Result<Vec<NewestMessage>, StoreError>;

    /// Up to `limit` events of `room` after `after`, in seq order.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn events(&self, room: RoomId, after: Seq, limit: usize) -> Result<Vec<StoredEvent>, StoreError>;

    /// Up to `limit` events of `shard` after `after`, in shard seq order.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn feed(&self, shard: ShardId, after: ShardSeq, limit: usize) -> Result<Vec<StoredEvent>, StoreError>;

    /// A page of messages.
    ///
    /// # Errors
    /// [`StoreError::Read`], [`StoreError::Undecodable`].
    async fn messages(&self, room: RoomId, window: Window, limit: usize) -> Result<MessagePage, StoreError>;

    /// The current state of one message; `None` when there is none at `seq`.
    ///
    /// # Errors
    /// [`StoreError::Read`], [`StoreError::Undecodable`].
    async fn message(&self, room: RoomId, seq: Seq) -> Result<Option<MessageState>, StoreError>;

    /// `message.created` of `seq` and every `message.edited` of it, oldest first, at most `limit`.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn edits(&self, room: RoomId, seq: Seq, limit: usize) -> Result<Vec<StoredEvent>, StoreError>;

    /// The messages pinned in `room`, oldest pin first.
    ///
    /// # Errors
    /// [`StoreError::Read`], [`StoreError::Undecodable`].
    async fn pins(&self, room: RoomId) -> Result<Vec<Seq>, StoreError>;

    /// Keys of messages of `room` sent at `since` or later, newest first, at most `limit`.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn recent_keys(&self, room: RoomId, since: Timestamp, limit: usize)
    -> Result<Vec<RecentKey>, StoreError>;

    /// For each author, the greatest version 7 key among the messages of `room` sent at `since` or later and before the
    /// event `before`. At most `limit` authors, in any order.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn latest_keys(
        &self,
        room: RoomId,
        since: Timestamp,
        before: Seq,
        limit: usize,
    ) -> Result<Vec<(UserId, MessageKey)>, StoreError>;

    /// Finds the message by `by` with `key` among those sent in `room` at `since` or later. A room's timestamps
    /// decrease only after one that was dated in the future, so bisection finds the first such event or an earlier
    /// one.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn find_key(
        &self,
        room: RoomId,
        by: UserId,
        key: MessageKey,
        since: Timestamp,
    ) -> Result<Option<RecentKey>, StoreError>;

    /// For each room, in the order given: the number of undeleted messages, and when the latest of them was written
    /// (for an imported message, its original date).
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn counts(&self, rooms: &[RoomId]) -> Result<Vec<(u64, Option<Timestamp>)>, StoreError>;
}
