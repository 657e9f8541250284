//! How a kind of work is declared.

use std::time::Duration;

use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// How a kind of work is run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = JobShape))]
#[serde(rename_all = "snake_case")]
pub enum Shape {
    /// Stored jobs, each of which one node runs.
    Queue,
    /// One stored job, which one node runs at intervals.
    Periodic,
    /// Rounds that every node runs.
    Loop,
}

/// The pauses between attempts: `first`, and then twice the one before, up to `max`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Backoff {
    /// The pause after the first failure.
    pub first: Duration,
    /// The longest pause.
    pub max: Duration,
}

impl Backoff {
    /// From 2 s to five minutes.
    pub const DEFAULT: Self = Self { first: Duration::from_secs(2), max: Duration::from_mins(5) };

    /// The pause after so many failures in a row.
    #[must_use]
    pub fn after(self, failures: u32) -> Duration {
        self.first.saturating_mul(2_u32.saturating_pow(failures.saturating_sub(1))).min(self.max)
    }
}

/// A kind of stored job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Queue {
    /// Its name in the store, in metrics and on the command line.
    pub name: &'static str,
    /// Jobs that one node runs at the same time.
    pub at_once: usize,
    /// The pauses between attempts.
    pub backoff: Backoff,
    /// The age from which a job that fails is given up. Without one, only a permanent failure gives it up.
    pub give_up_after: Option<Duration>,
}

impl Queue {
    /// A queue whose jobs are tried until they succeed.
    #[must_use]
    pub const fn new(name: &'static str, at_once: usize) -> Self {
        Self { name, at_once, backoff: Backoff::DEFAULT, give_up_after: None }
    }

    /// The same, with jobs that are given up at this age.
    #[must_use]
    pub const fn giving_up_after(self, age: Duration) -> Self {
        Self { give_up_after: Some(age), ..self }
    }
}

/// What a job is to do.
pub trait Payload: Serialize + DeserializeOwned + Send + 'static {
    /// The queue of such jobs.
    const QUEUE: Queue;
}

/// A job that runs at intervals, once in a cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Periodic {
    /// Its name in the store, in metrics and on the command line.
    pub name: &'static str,
    /// Nodes with different keys each run a job of their own.
    pub key: String,
    /// It runs no later than this after a node has started.
    pub first: Duration,
    /// The pause between runs, unless a run asks for a shorter one.
    pub every: Duration,
    /// The pauses after failures. It is never given up.
    pub backoff: Backoff,
}

impl Periodic {
    /// A job that runs after each pause of `every`.
    #[must_use]
    pub const fn new(name: &'static str, every: Duration) -> Self {
        Self { name, key: String::new(), first: every, every, backoff: Backoff::DEFAULT }
    }
}

/// `pause` after `time`.
pub(crate) fn later(time: Timestamp, pause: Duration) -> Timestamp {
    Timestamp(time.0.saturating_add(i64::try_from(pause.as_millis()).unwrap_or(i64::MAX)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_doubles_up_to_maximum() {
        let pauses = [0, 1, 2, 3, 8, 9, u32::MAX].map(|failures| Backoff::DEFAULT.after(failures).as_secs());
        assert_eq!(pauses, [2, 2, 4, 8, 256, 300, 300]);
    }
}
