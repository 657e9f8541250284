//! Circuit breaker: stops calls to a cache that does not answer. Pure; the caller passes the time.
//!
//! # Invariants
//!
//! * After [`FAILURES_MAX`] failures in a row the breaker opens: calls are skipped until a wait is over. Then one probe at
//!   a time is allowed; its success closes the breaker, its failure doubles the wait.
//! * A wait is never longer than [`WAIT_MAX`]: a cache that is back is used again within that.

use std::time::Duration;

/// Failures in a row that open the breaker: at 50 ms each, a quarter of a second of slowness.
pub const FAILURES_MAX: u32 = 5;
/// The initial backoff.
pub const WAIT_MIN: Duration = Duration::from_millis(250);
/// The maximum backoff.
pub const WAIT_MAX: Duration = Duration::from_secs(10);
/// A probe without a result after this time was cancelled; an answer takes 50 ms at most.
const PROBE_EXPIRY: Duration = Duration::from_secs(1);

/// Times are measured from an arbitrary fixed instant.
#[derive(Debug, Default)]
pub struct Breaker {
    failures: u32,
    open: Option<Open>,
}

#[derive(Debug, Clone, Copy)]
struct Open {
    wait: Duration,
    until: Duration,
    /// When the current probe started.
    probing_since: Option<Duration>,
}

/// Whether a call may be made.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Decision {
    Allow,
    /// Make the call as a probe of whether the cache has recovered.
    Probe,
    Skip,
}

/// The effect of a failure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum After {
    /// The breaker did not open.
    Same,
    /// It opened the breaker.
    Opened,
}

impl Breaker {
    /// Whether a call may be made now.
    pub fn decide(&mut self, now: Duration) -> Decision {
        let Some(open) = &mut self.open else { return Decision::Allow };
        let under_way = open.probing_since.is_some_and(|since| now.saturating_sub(since) < PROBE_EXPIRY);
        if now < open.until || under_way {
            return Decision::Skip;
        }
        open.probing_since = Some(now);
        Decision::Probe
    }

    /// Records an answer; returns whether it closed the breaker.
    pub fn answered(&mut self, decision: Decision) -> bool {
        self.failures = 0;
        // A late response to an earlier call does not prove recovery.
        decision == Decision::Probe && self.open.take().is_some()
    }

    /// Records a failed call.
    pub fn failed(&mut self, decision: Decision, now: Duration) -> After {
        self.failures = self.failures.saturating_add(1);
        match &mut self.open {
            Some(open) if decision == Decision::Probe => {
                open.wait = open.wait.saturating_mul(2).min(WAIT_MAX);
                open.until = now.saturating_add(open.wait);
                open.probing_since = None;
                After::Same
            }
            None if self.failures >= FAILURES_MAX => {
                self.open = Some(Open { wait: WAIT_MIN, until: now.saturating_add(WAIT_MIN), probing_since: None });
                After::Opened
            }
            Some(_) | None => After::Same,
        }
    }

    /// Whether calls are skipped.
    #[must_use]
    pub const fn is_open(&self) -> bool {
        self.open.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    fn opened() -> Breaker {
        let mut breaker = Breaker::default();
        for failure in 1..=FAILURES_MAX {
            assert_eq!(breaker.decide(ms(0)), Decision::Allow);
            let after = breaker.failed(Decision::Allow, ms(0));
            assert_eq!(after == After::Opened, failure == FAILURES_MAX);
        }
        breaker
    }

    #[test]
    fn only_five_consecutive_failures_open_the_breaker() {
        let mut breaker = Breaker::default();
        for _ in 0..3 {
            for _ in 1..FAILURES_MAX {
                assert_eq!(breaker.failed(Decision::Allow, ms(0)), After::Same);
            }
            assert!(!breaker.answered(Decision::Allow));
        }
        assert!(!breaker.is_open());
        let mut breaker = opened();
        assert!(breaker.is_open());
        assert_eq!(breaker.decide(ms(249)), Decision::Skip);
    }

    #[test]
    fn one_probe_is_allowed_after_backoff() {
        let mut breaker = opened();
        assert_eq!(breaker.decide(ms(250)), Decision::Probe);
        assert_eq!(breaker.decide(ms(251)), Decision::Skip, "one at a time");
        assert!(breaker.answered(Decision::Probe));
        assert!(!breaker.is_open());
        assert_eq!(breaker.decide(ms(252)), Decision::Allow);
    }

    #[test]
    fn failed_probe_doubles_backoff() {
        let (mut breaker, mut now, mut waits) = (opened(), ms(0), Vec::new());
        for _ in 0..9 {
            let begun = now;
            while breaker.decide(now) == Decision::Skip {
                now += ms(10);
            }
            waits.push((now - begun).as_millis());
            assert_eq!(breaker.failed(Decision::Probe, now), After::Same);
        }
        assert_eq!(waits, [250, 500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000, 10_000]);
    }

    #[test]
    fn late_results_do_not_change_backoff() {
        let mut breaker = opened();
        assert!(!breaker.answered(Decision::Allow));
        assert!(breaker.is_open());
        assert_eq!(breaker.failed(Decision::Allow, ms(200)), After::Same);
        assert_eq!(breaker.decide(ms(250)), Decision::Probe);
    }

    #[test]
    fn cancelled_probe_allows_another() {
        let mut breaker = opened();
        assert_eq!(breaker.decide(ms(250)), Decision::Probe);
        assert_eq!(breaker.decide(ms(1_249)), Decision::Skip);
        assert_eq!(breaker.decide(ms(1_250)), Decision::Probe);
    }
}
