//! A cache shared by all nodes. It holds hints only: any entry may be stale or missing at any time.
//!
//! * [`breaker`] the circuit breaker: stops calls to a cache that does not answer.
//! * [`seal`] the format of a value: version, MAC, body; a value with a wrong MAC is ignored.
//! * [`redis`] the Redis implementation; [`url`] its address.
//! * [`mem`] a cache in memory for tests, which can return stale entries.
//!
//! # Invariants
//!
//! * No call fails, and none takes longer than [`RESPONSE_TIMEOUT`]: without an answer it returns `None`.
//! * The cache is never authoritative. A caller either verifies a hint against the store, or would do the same without
//!   it, only later. See docs/decisions/0012-redis-hints.md.
//! * Every key is scoped to the installation and has a TTL; every value has a size limit.

pub mod breaker;
pub mod mem;
pub mod redis;
pub mod seal;
#[cfg(test)]
mod tests;
pub mod url;

use std::{fmt::Debug, time::Duration};

use async_trait::async_trait;
use bytes::Bytes;
use hubbub_protocol::ids::{RoomId, SessionId};

/// The timeout of a call. A nearby server responds within 1 ms; beyond this, the database would be faster.
pub const RESPONSE_TIMEOUT: Duration = Duration::from_millis(50);
/// Maximum bytes per hint. A room's tail of 256 events is about 100 KB, and is truncated to fit.
pub const HINT_BYTES_MAX: usize = 64 * 1024;
/// Maximum bytes per put: at 100 MB/s they take 3 ms of the 50 ms timeout.
pub const PUT_BYTES_MAX: usize = 256 * 1024;
/// Maximum buckets per call.
pub const USAGE_MAX: usize = 512;

/// The key of an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Hint {
    /// The newest events of a room.
    Tail(RoomId),
    /// A session's subscriptions.
    Session(SessionId),
}

impl Hint {
    /// Its name among all hints of an installation.
    #[must_use]
    pub fn name(self) -> String {
        match self {
            Self::Tail(room) => format!("tail:{room}"),
            Self::Session(session) => format!("session:{:016x}", session.raw()),
        }
    }

    /// Its time to live.
    #[must_use]
    pub const fn kept_for(self) -> Duration {
        match self {
            // A room that is idle for longer is no longer hot.
            Self::Tail(_) => Duration::from_hours(1),
            // After a longer absence, the node has to read everything anyway.
            Self::Session(_) => Duration::from_hours(12),
        }
    }
}

/// What was consumed from one rate-limit bucket since the last report.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BucketUsage {
    /// The bucket's key. Only its digest is sent to the cache.
    pub bucket: Vec<u8>,
    /// The usage, as the milliseconds that it takes to drain.
    pub cost_ms: u64,
    /// The bucket's capacity, in the same unit.
    pub full_ms: u64,
}

/// State of a cache; counters start with the process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct CacheStatus {
    /// Whether a cache is configured.
    pub configured: bool,
    /// Whether the circuit breaker is open.
    pub open: bool,
    /// Reads that found a hint.
    pub hits: u64,
    /// Reads that found none.
    pub misses: u64,
    /// Entries that were ignored: a wrong MAC, or another version.
    pub unfit: u64,
    /// Calls that failed, or took too long.
    pub failures: u64,
    /// Calls that were skipped: the breaker was open, or too many calls were in progress.
    pub skipped: u64,
}

#[async_trait]
pub trait HintCache: Send + Sync + Debug {
    /// The cached value, if any.
    async fn get(&self, hint: Hint) -> Option<Bytes>;

    /// Stores hints, skipping any larger than [`HINT_BYTES_MAX`]; `None` if the outcome is unknown. Their total size
    /// may be up to [`PUT_BYTES_MAX`].
    async fn put(&self, hints: &[(Hint, Bytes)]) -> Option<()>;

    /// Adds usage to at most [`USAGE_MAX`] buckets; returns how many milliseconds each now takes to empty, with the usage
    /// of all nodes.
    async fn add_usage(&self, usage: &[BucketUsage]) -> Option<Vec<u64>>;

    /// Pings the cache, even while the breaker is open; returns the round-trip time or the error.
    async fn probe(&self) -> Result<Duration, String>;

    /// Its current state; cheap.
    fn status(&self) -> CacheStatus;
}

/// The implementation used when no cache is configured.
#[derive(Debug, Clone, Copy)]
pub struct NoCache;

#[async_trait]
impl HintCache for NoCache {
    async fn get(&self, _: Hint) -> Option<Bytes> {
        None
    }

    async fn put(&self, _: &[(Hint, Bytes)]) -> Option<()> {
        None
    }

    async fn add_usage(&self, _: &[BucketUsage]) -> Option<Vec<u64>> {
        None
    }

    async fn probe(&self) -> Result<Duration, String> {
        Err("there is no cache".to_owned())
    }

    fn status(&self) -> CacheStatus {
        CacheStatus::default()
    }
}
