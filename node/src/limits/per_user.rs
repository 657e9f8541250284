//! A limit for requests that cost more than others, by user. Each node counts for itself.

use hubbub_protocol::{error::Refusal, ids::UserId, time::Timestamp};

use super::{buckets::Buckets, limit::Limit};

/// The limit and its buckets.
#[derive(Debug)]
pub struct UserLimit {
    on: bool,
    buckets: Buckets<UserId>,
}

impl UserLimit {
    /// Empty buckets; when not `on`, everything passes.
    #[must_use]
    pub fn new(limit: Limit, on: bool) -> Self {
        Self { on, buckets: Buckets::new(limit, false) }
    }

    /// One request of `user`.
    ///
    /// # Errors
    /// `rate_limited`.
    pub fn take(&self, user: UserId, now: Timestamp) -> Result<(), Refusal> {
        if !self.on {
            return Ok(());
        }
        self.buckets.take(user, now, 1).allowed().map(drop)
    }
}
