//! Background jobs. They are added by [`Effect::AddJob`](crate::Effect::AddJob), in the transaction of their cause.

use std::fmt::{self, Debug};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{EntryId, NodeId, UserId},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::error::StoreError;

/// The kind of [`Backlog`] for files that wait to be checked.
pub const PROCESS_FILE: &str = "process_file";
/// The kind of [`Backlog`] for reminders.
pub const REMINDER: &str = "reminder";
/// The kind of [`Backlog`] for scheduled messages.
pub const SCHEDULED_MESSAGE: &str = "scheduled_message";
/// The kind of [`Backlog`] for notifications that wait to be pushed.
pub const WEB_PUSH: &str = "web_push";
/// The kind of [`Backlog`] for the deliveries of webhooks.
pub const WEBHOOK_DELIVERY: &str = "webhook_delivery";

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Job {
    pub id: EntryId,
    pub kind: String,
    /// Unique within its kind: a job with the key of a stored one is not added.
    pub key: String,
    /// What to do, as JSON. It may hold a user's text or a secret.
    pub payload: String,
    /// The account whose erasure deletes it.
    pub user: Option<UserId>,
    /// Whether it is scheduled again after each run.
    pub is_periodic: bool,
    /// When its first attempt was or is due.
    pub since: Timestamp,
    /// When its next attempt is due, or the lease of a running one ends; none once it is given up.
    pub due_at: Option<Timestamp>,
    /// The node that has leased it.
    pub node: Option<NodeId>,
    /// The attempts begun since `since`.
    pub attempts: u32,
    /// Why the last attempt failed.
    pub error: Option<String>,
    /// Grows whenever it is leased or released, so that a node that has lost its lease changes nothing.
    pub version: u64,
}

impl Debug for Job {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Job").field("id", &self.id).field("kind", &self.kind).finish_non_exhaustive()
    }
}

impl Job {
    /// A job that is due at `now`, with its id as its key.
    #[must_use]
    pub fn new(id: EntryId, kind: &str, payload: String, now: Timestamp) -> Self {
        Self {
            id,
            kind: kind.to_owned(),
            key: id.to_string(),
            payload,
            user: None,
            is_periodic: false,
            since: now,
            due_at: Some(now),
            node: None,
            attempts: 0,
            error: None,
            version: 0,
        }
    }
}

/// A request to lease due rows from a subject's own table. The caller has them exclusively until the lease ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Lease {
    /// Takes only rows that became due later than this.
    pub after: Timestamp,
    /// Takes the rows that are due by this time, oldest first.
    pub now: Timestamp,
    /// When they are due again, unless they are finished first.
    pub until: Timestamp,
    /// Maximum rows to lease.
    pub limit: usize,
}

impl Lease {
    /// Takes up to `limit` rows that are due at `now`, for `for_ms` milliseconds.
    #[must_use]
    pub const fn new(now: Timestamp, for_ms: i64, limit: usize) -> Self {
        Self { after: Timestamp(i64::MIN), now, until: now.plus_ms(for_ms), limit }
    }
}

/// The unfinished work of one kind.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Backlog {
    pub kind: String,
    /// The key, if this is one periodic job.
    pub periodic_key: Option<String>,
    /// Jobs that have become due, and are neither done nor given up.
    pub waiting: u64,
    /// When the oldest of them became due.
    pub oldest: Option<Timestamp>,
    /// Jobs that were given up.
    pub given_up: u64,
    /// The error of one of the waiting jobs.
    pub error: Option<String>,
}

#[async_trait]
pub trait JobStore: Send + Sync + Debug {
    async fn job(&self, id: EntryId) -> Result<Option<Job>, StoreError>;

    /// The job with this kind and key.
    async fn job_by_key(&self, kind: &str, key: &str) -> Result<Option<Job>, StoreError>;

    /// Up to `limit` jobs after `after`, by id; optionally only those of one kind.
    async fn jobs(&self, kind: Option<&str>, after: Option<EntryId>, limit: usize) -> Result<Vec<Job>, StoreError>;

    /// How many jobs of a kind are stored and not given up.
    async fn job_count(&self, kind: &str) -> Result<u64, StoreError>;

    /// Those of `kinds` that have a job that is due at `now`.
    async fn due_job_kinds(&self, kinds: &[String], now: Timestamp) -> Result<Vec<String>, StoreError>;

    /// Up to `limit` jobs of a kind that are due at `now`, most overdue first.
    async fn due_jobs(&self, kind: &str, now: Timestamp, limit: usize) -> Result<Vec<Job>, StoreError>;

    /// Stores a job's times, node, attempts, error and version, if it still has `version`. Returns whether it did.
    async fn update_job(&self, job: &Job, version: u64) -> Result<bool, StoreError>;

    /// Deletes a job if it still has `version`. Returns whether it did.
    async fn delete_job(&self, id: EntryId, version: u64) -> Result<bool, StoreError>;

    /// The backlogs at `now`, in any order: of the kinds that have jobs, and of the five kinds named in this module.
    async fn backlogs(&self, now: Timestamp) -> Result<Vec<Backlog>, StoreError>;

    /// Deletes up to `limit` jobs from before `before` that were given up, or are periodic and run by no node any
    /// more. Returns how many.
    async fn prune_jobs(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError>;
}
