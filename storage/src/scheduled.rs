//! Messages scheduled to be sent later.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{MessageKey, UserId},
    rest::ScheduledMessage,
    time::Timestamp,
};

use crate::{error::StoreError, jobs::Lease};

/// A scheduled message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Scheduled {
    /// Its author.
    pub user: UserId,
    pub message: ScheduledMessage,
    /// The time of the next attempt, or the end of its lease; none after a failure.
    pub due_at: Option<Timestamp>,
}

#[async_trait]
pub trait ScheduledStore: Send + Sync + Debug {
    /// All scheduled messages of `user`, in any order.
    async fn scheduled_messages(&self, user: UserId) -> Result<Vec<Scheduled>, StoreError>;

    /// Creates or replaces the message with this author and key.
    async fn put_scheduled(&self, scheduled: &Scheduled) -> Result<(), StoreError>;

    /// Removes a scheduled message.
    async fn delete_scheduled(&self, user: UserId, key: MessageKey) -> Result<(), StoreError>;

    /// Leases messages that are due, and returns them in any order.
    async fn lease_scheduled(&self, lease: Lease) -> Result<Vec<Scheduled>, StoreError>;
}
