//! Appends: the batch that the owner of some shards sends to the log, and its outcome.
//!
//! Each shard of a batch succeeds or fails on its own: its events are appended only if its epoch and head still match
//! the fence.

use bytes::Bytes;
use hubbub_protocol::{
    event::{Event, EventKind},
    ids::{Epoch, MessageKey, RoomId, Seq, ShardSeq, UserId},
    shard::ShardId,
    time::Timestamp,
};

use crate::effect::Effect;

/// An event about to be stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewEvent {
    pub room: RoomId,
    /// The room's next seq, assigned by its owner.
    pub seq: Seq,
    /// The shard's next seq, assigned by its owner.
    pub shard_seq: ShardSeq,
    /// Who did it.
    pub by: UserId,
    /// What kind of event it is.
    pub kind: EventKind,
    /// The client's key, for messages.
    pub key: Option<MessageKey>,
    /// When the owner received it.
    pub ts: Timestamp,
    /// The message it changes, for kinds that change one.
    pub target: Option<Seq>,
    /// The encoded push ([`Event::encode`]); stores return it unchanged.
    pub push: Bytes,
}

impl NewEvent {
    /// The stored form of `event`, at `shard_seq` of its shard.
    #[must_use]
    pub fn of(event: &Event, shard_seq: ShardSeq, push: Bytes) -> Self {
        Self {
            room: event.room,
            seq: event.seq,
            shard_seq,
            by: event.by,
            kind: event.body.kind(),
            key: event.key,
            ts: event.ts,
            target: event.target(),
            push,
        }
    }
}

/// The part of a batch that belongs to one shard.
#[derive(Debug, Clone, PartialEq)]
pub struct ShardAppend {
    pub shard: ShardId,
    /// The epoch under which its owner was activated.
    pub epoch: Epoch,
    /// The shard seq before the first of `events`.
    pub old_head: ShardSeq,
    /// The events, in `shard_seq` order, dense from `old_head + 1`.
    pub events: Vec<NewEvent>,
    /// Changes of metadata that commit with the events, in order.
    pub effects: Vec<Effect>,
}

impl ShardAppend {
    /// The shard seq after the last event.
    #[must_use]
    pub fn new_head(&self) -> ShardSeq {
        ShardSeq(self.old_head.0 + self.events.len() as u64)
    }
}

/// Appends to several shards, each at most once. After an unknown outcome the very same batch is sent again.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct AppendBatch {
    /// One entry per shard.
    pub shards: Vec<ShardAppend>,
}

/// The outcome for one shard of a batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AppendOutcome {
    /// On disk, with its effects.
    Committed,
    /// The fence has another epoch, so another node owns the shard; nothing was written.
    Fenced {
        /// The epoch of the fence.
        epoch: Epoch,
    },
    /// The epoch matches but the head does not; nothing was written.
    Conflict {
        /// The head as stored.
        head: ShardSeq,
    },
    /// Unknown; [`crate::LogStore::resolve`] finds out.
    Ambiguous,
}
