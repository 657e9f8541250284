//! This node's lease: as long as it holds, the cluster counts this node as a member that is up. Measured on a clock that
//! does not stop while the machine sleeps.
//!
//! A lease starts when the confirmed heartbeat was *sent*, so a slow response never lengthens it. After it expires
//! the node coasts: it keeps appending, which the store's fence makes safe, but its view of presence and
//! permissions may be stale.

use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::{Duration, Instant},
};

/// Time since the machine started, asleep or awake. `std::time::Instant` stops in suspend.
#[derive(Debug)]
pub(super) struct BootClock {
    started: Instant,
    uptime_at_start_ms: u64,
}

impl BootClock {
    pub(super) fn new() -> Self {
        Self { started: Instant::now(), uptime_at_start_ms: uptime_ms().unwrap_or(0) }
    }

    /// In milliseconds, with a resolution of 10. Read from `/proc/uptime` on Linux; elsewhere it falls back to a
    /// clock that may stop during suspend.
    pub(super) fn now_ms(&self) -> u64 {
        uptime_ms().unwrap_or_else(|| self.estimate_ms())
    }

    /// The fallback. It has the same origin, because Linux needs it too when file descriptors run out.
    fn estimate_ms(&self) -> u64 {
        self.uptime_at_start_ms
            .saturating_add(u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX))
    }
}

fn uptime_ms() -> Option<u64> {
    milliseconds(&std::fs::read_to_string("/proc/uptime").ok()?)
}

/// The first number of `/proc/uptime`, which has two decimals.
fn milliseconds(uptime: &str) -> Option<u64> {
    let (seconds, hundredths) = uptime.split_whitespace().next()?.split_once('.')?;
    let hundredths: u64 = hundredths.get(..2)?.parse().ok()?;
    Some(seconds.parse::<u64>().ok()? * 1_000 + hundredths * 10)
}

/// When the lease ends.
#[derive(Debug)]
pub(super) struct Lease {
    pub(super) clock: BootClock,
    until_ms: AtomicU64,
    confirmed_ms: AtomicU64,
}

impl Lease {
    pub(super) fn new() -> Self {
        Self { clock: BootClock::new(), until_ms: AtomicU64::new(0), confirmed_ms: AtomicU64::new(0) }
    }

    /// A heartbeat sent at `sent_ms` was confirmed.
    pub(super) fn extend(&self, sent_ms: u64, by: Duration) {
        let by = u64::try_from(by.as_millis()).unwrap_or(u64::MAX);
        self.until_ms.fetch_max(sent_ms.saturating_add(by), Ordering::Relaxed);
        self.confirmed_ms.fetch_max(sent_ms, Ordering::Relaxed);
    }

    pub(super) fn has_expired(&self) -> bool {
        self.clock.now_ms() >= self.until_ms.load(Ordering::Relaxed)
    }

    /// How long ago the last confirmed heartbeat was sent; `None` before the first.
    pub(super) fn last_contact(&self) -> Option<Duration> {
        let confirmed = self.confirmed_ms.load(Ordering::Relaxed);
        (confirmed > 0).then(|| Duration::from_millis(self.clock.now_ms().saturating_sub(confirmed)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uptime_is_parsed_with_two_decimals() {
        assert_eq!(milliseconds("350735.47 234388.90\n"), Some(350_735_470));
        assert_eq!(milliseconds("0.05 1.0"), Some(50));
        assert_eq!(milliseconds("soon"), None);
    }

    #[test]
    fn clock_is_monotonic_when_uptime_is_unreadable() {
        let before = BootClock::new().now_ms();
        assert!(BootClock::new().estimate_ms() >= before);
    }

    #[test]
    fn lease_starts_at_send_and_late_response_never_shortens_it() {
        let lease = Lease::new();
        assert!(lease.has_expired() && lease.last_contact().is_none());
        let now = lease.clock.now_ms();
        lease.extend(now, Duration::from_secs(60));
        assert!(!lease.has_expired());
        lease.extend(now.saturating_sub(50), Duration::from_millis(10));
        assert!(!lease.has_expired());
        let old = Lease::new();
        old.extend(now.saturating_sub(100), Duration::from_millis(50));
        assert!(old.has_expired(), "it was over before the answer came");
    }
}
