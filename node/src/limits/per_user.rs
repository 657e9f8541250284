//! A per-user limit for expensive requests. Each node counts separately.

use hubbub_protocol::{error::Refusal, ids::UserId, time::Timestamp};

use super::{buckets::Buckets, limit::Limit};

/// The limit and its buckets.
#[derive(Debug)]
pub struct UserLimit {
    on: bool,
    buckets: Buckets<UserId>,
}

impl UserLimit {
    /// Creates empty buckets. Unless `on`, every request passes.
    #[must_use]
    pub fn new(limit: Limit, on: bool) -> Self {
        Self { on, buckets: Buckets::new(limit, false) }
    }

    /// Counts a request from `user`.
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
