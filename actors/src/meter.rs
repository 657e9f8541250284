//! Measures the latency of each stage that a message passes through.
//!
//! A [`Stamp`] taken at the start of a stage travels with the message, and the elapsed time is recorded in a
//! [`Histogram`] at its end. `node` exports the histograms, and `docs/metrics.md` describes them.
//!
//! # Invariants
//!
//! * Nothing here locks, allocates or waits: a histogram is a row of counters.
//! * A clock is read once for a message or a batch, never once for a recipient.
//! * Disabled meters read no clock and record nothing: their stamps are [`Stamp::NONE`], which histograms ignore.

use std::sync::atomic::{AtomicU64, Ordering};

use tokio::time::Instant;

/// Upper bounds of the buckets, in microseconds. Longer durations go into an overflow bucket.
///
/// They range from a local delivery (tens of microseconds) to client timeouts.
pub const BOUNDS_US: [u64; 14] =
    [100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 5_000_000];

/// Microseconds since the meters were created, counted from 1; 0 means unset.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Stamp(u64);

impl Stamp {
    /// The unset stamp. Durations from or to it are ignored.
    pub const NONE: Self = Self(0);

    /// The raw value, for code that carries a stamp opaquely.
    #[must_use]
    pub const fn raw(self) -> u64 {
        self.0
    }

    #[must_use]
    pub const fn from_raw(raw: u64) -> Self {
        Self(raw)
    }

    #[must_use]
    pub const fn is_none(self) -> bool {
        self.0 == 0
    }
}

/// A histogram of durations.
#[derive(Debug, Default)]
pub struct Histogram {
    /// One non-cumulative bucket for each of [`BOUNDS_US`], plus one for overflow.
    counts: [AtomicU64; BOUNDS_US.len() + 1],
    sum_us: AtomicU64,
}

impl Histogram {
    /// Records one duration.
    pub fn observe(&self, from: Stamp, to: Stamp) {
        self.observe_many(from, to, 1);
    }

    /// Records the same duration `times` times.
    pub fn observe_many(&self, from: Stamp, to: Stamp, times: u64) {
        if from.is_none() || to.is_none() {
            return;
        }
        let took_us = to.0.saturating_sub(from.0);
        let bucket = BOUNDS_US.iter().take_while(|bound| took_us > **bound).count();
        self.counts[bucket].fetch_add(times, Ordering::Relaxed);
        self.sum_us.fetch_add(took_us.saturating_mul(times), Ordering::Relaxed);
    }

    /// The non-cumulative count for each of [`BOUNDS_US`], followed by the overflow count.
    #[must_use]
    pub fn counts(&self) -> [u64; BOUNDS_US.len() + 1] {
        std::array::from_fn(|at| self.counts[at].load(Ordering::Relaxed))
    }

    /// The sum of all durations.
    #[must_use]
    pub fn sum_us(&self) -> u64 {
        self.sum_us.load(Ordering::Relaxed)
    }
}

/// The meters of one node.
#[derive(Debug)]
pub struct Meters {
    on: bool,
    origin: Instant,
    /// From a request's arrival at its room until its events are submitted to the appender.
    pub queue: Histogram,
    /// From there until it is on disk.
    pub append: Histogram,
    /// From there until it is given to the relay and the author is answered.
    pub fan_out: Histogram,
    /// From assembling a batch until the store responds.
    pub batch: Histogram,
    /// From an event's commit, or its arrival from the owner, until the write to the last local follower. Recorded once
    /// per run of events, and once per connection whose write was deferred.
    pub delivery: Histogram,
    /// Nanoseconds that connection tasks spent on deferred writes. The reader resets it.
    pub late_ns: AtomicU64,
    /// Appends so far that are not part of an import, which gives way to them. Counted also when not measuring.
    pub live_appends: AtomicU64,
}

impl Default for Meters {
    fn default() -> Self {
        Self::new(true)
    }
}

impl Meters {
    #[must_use]
    pub fn new(on: bool) -> Self {
        Self {
            on,
            origin: Instant::now(),
            queue: Histogram::default(),
            append: Histogram::default(),
            fan_out: Histogram::default(),
            batch: Histogram::default(),
            delivery: Histogram::default(),
            late_ns: AtomicU64::default(),
            live_appends: AtomicU64::new(0),
        }
    }

    /// Whether anything is measured.
    #[must_use]
    pub const fn is_on(&self) -> bool {
        self.on
    }

    /// The current time, or [`Stamp::NONE`] if the meters are disabled.
    #[must_use]
    pub fn stamp(&self) -> Stamp {
        if !self.on {
            return Stamp::NONE;
        }
        let us = u64::try_from(self.origin.elapsed().as_micros()).unwrap_or(u64::MAX - 1);
        Stamp(us + 1)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn duration_lands_in_smallest_fitting_bucket() {
        let meters = Meters::new(true);
        let from = meters.stamp();
        for ms in [0, 1, 9, 990, 9_000] {
            tokio::time::advance(Duration::from_millis(ms)).await;
            meters.queue.observe(from, meters.stamp());
        }
        let counts = meters.queue.counts();
        let at = |bound: u64| counts[BOUNDS_US.iter().position(|us| *us == bound).expect("a bound")];
        assert_eq!((at(100), at(1_000), at(10_000), at(1_000_000), counts[BOUNDS_US.len()]), (1, 1, 1, 1, 1));
        assert_eq!(counts.iter().sum::<u64>(), 5);
        assert_eq!(meters.queue.sum_us(), 1_000 + 10_000 + 1_000_000 + 10_000_000);
    }

    #[test]
    fn disabled_meters_record_nothing() {
        let (off, on) = (Meters::new(false), Meters::new(true));
        assert!(off.stamp().is_none() && !on.stamp().is_none());
        off.append.observe(off.stamp(), off.stamp());
        off.append.observe(on.stamp(), off.stamp());
        off.append.observe(Stamp::NONE, on.stamp());
        assert_eq!(off.append.counts().iter().sum::<u64>(), 0);
    }

    #[test]
    fn bucket_bounds_ascend() {
        assert!(BOUNDS_US.is_sorted());
    }
}
