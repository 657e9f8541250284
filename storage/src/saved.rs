//! Messages that users have saved, with their reminders.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};

use crate::{error::StoreError, jobs::Lease};

/// A saved message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Saved {
    /// Who saved it.
    pub user: UserId,
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
    /// When it was first saved.
    pub saved_at: Timestamp,
    /// The time of its reminder.
    pub remind_at: Option<Timestamp>,
}

#[async_trait]
pub trait SavedStore: Send + Sync + Debug {
    /// All messages that `user` has saved, in any order.
    async fn saved_messages(&self, user: UserId) -> Result<Vec<Saved>, StoreError>;

    /// Saves a message, or replaces its reminder if it is saved already.
    async fn put_saved(&self, saved: Saved) -> Result<(), StoreError>;

    /// Removes a saved message with its reminder.
    async fn delete_saved(&self, user: UserId, room: RoomId, seq: Seq) -> Result<(), StoreError>;

    /// Leases due, undelivered reminders, and returns them in any order.
    async fn lease_reminders(&self, lease: Lease) -> Result<Vec<Saved>, StoreError>;

    /// Marks a reminder as delivered, unless it has been rescheduled since.
    async fn finish_reminder(&self, saved: Saved) -> Result<(), StoreError>;
}
