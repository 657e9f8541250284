//! Turns failures of the store into refusals for clients, and logs them at a limited rate.

use std::time::{Duration, Instant};

use hubbub_protocol::error::{ErrorCode, Refusal};
use parking_lot::Mutex;

use crate::{Aftermath, ErrorChain, StoreError};

/// The retry delay sent to clients when the store does not respond.
const UNAVAILABLE_RETRY_MS: u64 = 1_000;

/// How often repeated failures are logged: an unavailable store fails every request.
const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// Decides which failures are logged.
#[derive(Debug)]
struct FailureLog {
    last: Option<Instant>,
    left_out: u64,
}

impl FailureLog {
    /// Counts a failure. If it should be logged, returns how many were suppressed since the last logged one.
    pub(crate) fn count(&mut self, now: Instant) -> Option<u64> {
        if self.last.is_some_and(|last| now.duration_since(last) < LOG_INTERVAL) {
            self.left_out += 1;
            return None;
        }
        self.last = Some(now);
        Some(std::mem::take(&mut self.left_out))
    }
}

static FAILURES: Mutex<FailureLog> = Mutex::new(FailureLog { last: None, left_out: 0 });

/// Turns a failure of the store into a refusal.
pub trait OrUnavailable<T> {
    /// See [`store_refusal`].
    ///
    /// # Errors
    /// `unavailable`, and `conflict` for a name that is taken.
    fn or_unavailable(self) -> Result<T, Refusal>;
}

impl<T> OrUnavailable<T> for Result<T, StoreError> {
    fn or_unavailable(self) -> Result<T, Refusal> {
        self.map_err(|error| store_refusal(&error))
    }
}

/// Converts a store failure into the refusal sent to clients. Also logs it, since it is handled here.
#[must_use]
pub fn store_refusal(error: &StoreError) -> Refusal {
    if let StoreError::Taken { what } = error {
        return Refusal::new(ErrorCode::Conflict, format!("{what} is taken"));
    }
    let aftermath = error.aftermath();
    // Failures that need manual repair are always logged.
    let due = if aftermath == Aftermath::NeedsRepair { Some(0) } else { FAILURES.lock().count(Instant::now()) };
    if let Some(left_out) = due {
        tracing::warn!(error = %ErrorChain(error), left_out, "a request failed at the store");
    }
    match aftermath {
        Aftermath::NeedsRepair => Refusal::new(ErrorCode::Internal, "stored data cannot be read"),
        Aftermath::Unchanged | Aftermath::Unknown => store_unavailable(),
    }
}

/// The refusal sent to clients when the store is unavailable.
#[must_use]
pub fn store_unavailable() -> Refusal {
    Refusal::new(ErrorCode::Unavailable, "the store does not answer").after_ms(UNAVAILABLE_RETRY_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn store_failure_logging_is_rate_limited() {
        let (mut log, begun) = (FailureLog { last: None, left_out: 0 }, Instant::now());
        let logged = (0..25_000).filter_map(|ms| log.count(begun + Duration::from_millis(ms)));
        assert_eq!(logged.collect::<Vec<_>>(), [0, 9_999, 9_999]);
    }
}
