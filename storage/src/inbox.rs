//! Stored notifications, and how far the logs have been processed to produce them.

use std::{collections::BTreeMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, ShardSeq, UserId},
    notification::Cause,
    shard::ShardId,
    time::Timestamp,
};

use crate::{Effect, error::StoreError, jobs::Lease, threads::Follow};

/// A notification about a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Notification {
    /// The user; for a mention of everyone, the number of the community.
    pub recipient: UserId,
    /// The message's room.
    pub room: RoomId,
    /// The message.
    pub seq: Seq,
    /// Why it concerns the recipient.
    pub cause: Cause,
    /// The event that caused it: the message, or an edit of it.
    pub event_seq: Seq,
    /// The message's author.
    pub by: UserId,
    /// The time of that event.
    pub ts: Timestamp,
    /// When to push it; none if it is not to be pushed, or has been.
    pub push_at: Option<Timestamp>,
}

impl Notification {
    #[must_use]
    pub const fn key(&self) -> (RoomId, Seq, UserId, Cause) {
        (self.room, self.seq, self.recipient, self.cause)
    }

    /// Its place in the inbox.
    #[must_use]
    pub const fn place(&self) -> InboxPlace {
        (self.ts, self.room, self.seq)
    }
}

/// The sort key of an inbox.
pub type InboxPlace = (Timestamp, RoomId, Seq);

/// An event that is processed separately from its shard's feed, because it may notify many people.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Deferred {
    /// The event's room.
    pub room: RoomId,
    /// The event.
    pub seq: Seq,
    /// The first and the last message that it is about; they differ only for a purge.
    pub messages: (Seq, Seq),
}

/// The results of processing some events. Storing them is atomic and idempotent.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Decisions {
    /// Notifications to remove, before any are added.
    pub withdrawn: Vec<Notification>,
    /// Notifications to add, unless they exist.
    pub added: Vec<Notification>,
    /// The badge changes for added and withdrawn notifications.
    pub effects: Vec<Effect>,
    /// New followers of threads.
    pub follows: Vec<Follow>,
    /// The time of the newest message of threads.
    pub activity: BTreeMap<RoomId, Timestamp>,
    /// Events that `positions` skip and that are still to be processed.
    pub deferred: Vec<Deferred>,
    /// The deferred event that this completes.
    pub finished: Option<Deferred>,
    /// The new feed positions. A position never moves back.
    pub positions: BTreeMap<ShardId, ShardSeq>,
}

/// Notifications.
#[async_trait]
pub trait InboxStore: Send + Sync + Debug {
    /// How far each shard's feed has been processed. Unprocessed shards are omitted.
    async fn notification_positions(&self) -> Result<BTreeMap<ShardId, ShardSeq>, StoreError>;

    /// The deferred events that are not finished, by room and seq.
    async fn deferred_events(&self) -> Result<Vec<Deferred>, StoreError>;

    /// Stores all of `decisions`, or nothing.
    async fn record_decisions(&self, decisions: &Decisions) -> Result<(), StoreError>;

    /// Up to `limit` notifications about the messages of `room` from `first` to `last`.
    async fn notifications_about(
        &self,
        room: RoomId,
        first: Seq,
        last: Seq,
        limit: usize,
    ) -> Result<Vec<Notification>, StoreError>;

    /// The notifications for these recipients that belong in an inbox, newest first, from below `before`.
    async fn inbox(
        &self,
        recipients: &[UserId],
        before: Option<InboxPlace>,
        limit: usize,
    ) -> Result<Vec<Notification>, StoreError>;

    /// The earliest push time after `after`.
    async fn next_push_at(&self, after: Timestamp) -> Result<Option<Timestamp>, StoreError>;

    /// Leases notifications that are due to be pushed, and returns them in any order.
    async fn lease_pushes(&self, lease: Lease) -> Result<Vec<Notification>, StoreError>;

    /// Sets the time of the next push of these notifications. Without one, those that no inbox lists are removed.
    async fn set_push_at(&self, notifications: &[Notification], at: Option<Timestamp>) -> Result<(), StoreError>;

    /// Removes up to `limit` notifications from before `before`, and returns how many.
    async fn prune_notifications(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError>;
}
