//! A rate limit, and its decision about one request.

use axum::http::{HeaderMap, HeaderValue};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    time::Timestamp,
};

/// A rate limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limit {
    /// Requests that may come at once.
    pub burst: u32,
    /// Milliseconds until one more request is allowed.
    pub every_ms: u32,
}

/// A bucket's decision about one request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Decision {
    /// The bucket's size.
    pub limit: u32,
    /// Requests that would pass now.
    pub remaining: u32,
    /// Milliseconds until it is empty again.
    pub reset_ms: u64,
    /// Milliseconds until the next request passes, when this one did not.
    pub retry_after_ms: Option<u64>,
}

impl Limit {
    /// One node's share when the limit is divided among `nodes`: the same time to drain, and proportionally fewer
    /// requests.
    #[must_use]
    pub const fn share(self, nodes: u32) -> Self {
        let nodes = if nodes == 0 { 1 } else { nodes };
        Self { burst: self.burst.div_ceil(nodes), every_ms: self.every_ms.saturating_mul(nodes) }
    }

    /// How long a full bucket takes to drain.
    #[must_use]
    pub const fn full_ms(self) -> u64 {
        self.burst as u64 * self.every_ms as u64
    }

    /// Counts a request at `now` against a bucket that will be empty at `empty_at`. Returns the new time at which
    /// it will be empty.
    #[must_use]
    pub fn take(self, empty_at: Timestamp, now: Timestamp) -> (Timestamp, Decision) {
        let every = i64::from(self.every_ms.max(1));
        let full = every * i64::from(self.burst);
        // Reset a bucket filled while the clock was ahead, so nobody waits for the clock to catch up. A share of a
        // limit never fills one this far.
        let empty_at = if empty_at > now.plus_ms(2 * full) { now } else { empty_at };
        let filled = now.max(empty_at).plus_ms(every);
        let over = filled.0 - now.0 - full;
        let (empty_at, retry_after_ms) =
            if over > 0 { (empty_at, Some(over.unsigned_abs())) } else { (filled, None) };
        let left = (full - (empty_at.0 - now.0).max(0)) / every;
        let decision = Decision {
            limit: self.burst,
            remaining: u32::try_from(left).unwrap_or(0),
            reset_ms: empty_at.ms_since(now),
            retry_after_ms,
        };
        (empty_at, decision)
    }
}

impl Decision {
    /// Turns a negative decision into a refusal.
    ///
    /// # Errors
    /// `rate_limited`.
    pub fn allowed(self) -> Result<Self, Refusal> {
        let refuse = |ms| Refusal::new(ErrorCode::RateLimited, "too many requests, try again later").after_ms(ms);
        self.retry_after_ms.map_or(Ok(self), |ms| Err(refuse(ms)))
    }

    /// Writes the `RateLimit-*` headers.
    pub fn write(self, headers: &mut HeaderMap) {
        let mut put = |name, value: u64| headers.insert(name, HeaderValue::from(value));
        put("ratelimit-limit", u64::from(self.limit));
        put("ratelimit-remaining", u64::from(self.remaining));
        put("ratelimit-reset", self.reset_ms.div_ceil(1_000));
    }
}
