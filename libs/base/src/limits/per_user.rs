//! A limit for expensive requests, by user or by another key. Each node counts separately.

use hubbub_protocol::{error::Refusal, ids::UserId, time::Timestamp};

use super::{
    buckets::{BucketKey, Buckets},
    limit::Limit,
};

/// The limit and its buckets.
#[derive(Debug)]
pub struct KeyLimit<K> {
    on: bool,
    buckets: Buckets<K>,
}

/// A limit for each user.
pub type UserLimit = KeyLimit<UserId>;

impl<K: BucketKey> KeyLimit<K> {
    /// Creates empty buckets. Unless `on`, every request passes.
    #[must_use]
    pub fn new(limit: Limit, on: bool) -> Self {
        Self { on, buckets: Buckets::new(limit, false) }
    }

    /// Counts a request for `key`.
    ///
    /// # Errors
    /// `rate_limited`.
    pub fn take(&self, key: K, now: Timestamp) -> Result<(), Refusal> {
        if !self.on {
            return Ok(());
        }
        self.buckets.take(key, now, 1).allowed().map(drop)
    }
}
