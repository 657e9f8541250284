//! Locks and rate limits that hold across all nodes.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::time::Timestamp;

use crate::error::StoreError;

/// Named locks that expire, and named leaky buckets.
#[async_trait]
pub trait LockStore: Send + Sync + Debug {
    /// Takes a lock until `until`, unless it is held at `now`. Returns whether it did.
    async fn try_lock(&self, name: &str, now: Timestamp, until: Timestamp) -> Result<bool, StoreError>;

    /// Releases a lock.
    async fn unlock(&self, name: &str) -> Result<(), StoreError>;

    /// Deletes up to `limit` locks that have expired at `now`. Returns how many.
    async fn prune_locks(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError>;

    /// When a bucket is empty; time 0 for one that is not stored.
    async fn rate_limit(&self, name: &str) -> Result<Timestamp, StoreError>;

    /// Sets when a bucket will be empty, unless its stored time differs from `before`. Returns whether it did.
    async fn set_rate_limit(&self, name: &str, before: Timestamp, after: Timestamp) -> Result<bool, StoreError>;

    /// Empties a bucket.
    async fn reset_rate_limit(&self, name: &str) -> Result<(), StoreError>;

    /// Deletes up to `limit` buckets that are empty at `now`. Returns how many.
    async fn prune_rate_limits(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError>;
}
