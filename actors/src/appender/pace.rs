//! Chooses how long a batch lingers for more appends, from the event rate and CPU utilization.

use std::time::Duration;

/// Utilization at which batches start to linger. Below it there is no need to save CPU.
const LOAD_LOW: f64 = 0.5;
/// Utilization at which batches linger for the full time.
const LOAD_HIGH: f64 = 0.85;
/// Event rate at which batches start to linger. Below it, one commit per event costs under 1 % of a core.
const LINGER_ABOVE_PER_S: f64 = 30.0;
/// The batch size that lingering aims for.
const TARGET_EVENTS: f64 = 20.0;
/// Linger time on a fully busy node at 4,000 events a second or more.
const LINGER_MIN: Duration = Duration::from_millis(5);
/// Linger time on a fully busy node at up to 500 events a second.
const LINGER_MAX: Duration = Duration::from_millis(40);
/// The timer's resolution; shorter waits are skipped.
const RESOLUTION: Duration = Duration::from_millis(1);
/// Lingering is suspended after this many consecutive waits without a late arrival. Closed-loop senders arrive
/// immediately or not at all, so it only slows them down. With 50 independent sends a second, the chance of six such
/// waits in a row is 1 in 10,000.
const EMPTY_WAITS_MAX: u32 = 6;
/// How long lingering stays suspended.
const SUSPEND_FOR: Duration = Duration::from_secs(2);

/// An appender's recent event rate.
#[derive(Debug)]
pub(super) struct Pace {
    per_s: f64,
    at: tokio::time::Instant,
    /// Consecutive waits without a late arrival.
    empty_waits: u32,
    no_wait_until: tokio::time::Instant,
}

impl Pace {
    pub(super) fn new() -> Self {
        let now = tokio::time::Instant::now();
        Self { per_s: 0.0, at: now, empty_waits: 0, no_wait_until: now }
    }

    /// How long a batch lingers, if at all, at the utilization `utilization`.
    pub(super) fn linger(&self, utilization: f64) -> Option<Duration> {
        let busy = ((utilization - LOAD_LOW) / (LOAD_HIGH - LOAD_LOW)).clamp(0.0, 1.0);
        let linger = self.longest().mul_f64(busy);
        let gathers = self.per_s > LINGER_ABOVE_PER_S && self.no_wait_until <= tokio::time::Instant::now();
        (gathers && linger >= RESOLUTION).then_some(linger)
    }

    /// Records a wait of `linger` that ends now, whose last append arrived at `last`.
    pub(super) fn waited(&mut self, linger: Duration, last: tokio::time::Instant) {
        let came_late = last.elapsed() < linger.mul_f32(0.75);
        self.empty_waits = if came_late { 0 } else { self.empty_waits + 1 };
        if self.empty_waits >= EMPTY_WAITS_MAX {
            self.empty_waits = 0;
            self.no_wait_until = tokio::time::Instant::now() + SUSPEND_FOR;
        }
    }

    /// The linger time on a fully busy node.
    fn longest(&self) -> Duration {
        Duration::from_secs_f64(TARGET_EVENTS / self.per_s.max(1.0)).clamp(LINGER_MIN, LINGER_MAX)
    }

    /// Records a batch of `events`. A pause of a second or more resets the rate.
    pub(super) fn note(&mut self, events: usize) {
        let passed_s = self.at.elapsed().as_secs_f64().max(0.000_1);
        self.at = tokio::time::Instant::now();
        let weight = passed_s.min(1.0);
        let now = f64::from(u32::try_from(events).unwrap_or(u32::MAX)) / passed_s;
        self.per_s += (now - self.per_s) * weight.max(0.05);
    }
}

#[cfg(test)]
mod tests {
    use std::{
        sync::{
            Arc,
            atomic::{AtomicU64, Ordering},
        },
        time::Duration,
    };

    use super::*;
    use crate::appender::load::Load;

    async fn pace_of(every: Duration, events: usize, batches: usize) -> Pace {
        let mut pace = Pace::new();
        for _ in 0..batches {
            tokio::time::advance(every).await;
            pace.note(events);
        }
        pace
    }

    /// Simulates a wait whose last append arrives after `after_ms`.
    async fn wait(pace: &mut Pace, after_ms: u64) {
        let linger = pace.linger(1.0).expect("the batch lingers");
        let after = Duration::from_millis(after_ms);
        tokio::time::advance(after).await;
        let last = tokio::time::Instant::now();
        tokio::time::advance(linger - after).await;
        pace.waited(linger, last);
    }

    #[tokio::test(start_paused = true)]
    async fn linger_grows_with_cpu_utilization() {
        for (every_ms, full_ms) in [(5, 40), (1, 20)] {
            let pace = pace_of(Duration::from_millis(every_ms), 1, 2_000).await;
            for idle in [0.0, 0.1, 0.3, LOAD_LOW] {
                assert_eq!(pace.linger(idle), None, "at {idle}");
            }
            let waits: Vec<f64> = (0..=100)
                .map(|percent| pace.linger(f64::from(percent) / 100.0).unwrap_or_default().as_secs_f64() * 1e3)
                .collect();
            assert!(waits.is_sorted(), "{waits:?}");
            let jump = waits.windows(2).map(|pair| pair[1] - pair[0]).fold(0.0, f64::max);
            assert!(jump <= 2.0, "a step of {jump} ms would cause oscillation");
            assert!((waits[100] - f64::from(full_ms)).abs() < 1.0, "{waits:?}");
        }
    }

    /// The shortest and longest steady-state wait, given one event per `every`, a background load of
    /// `background_percent` and 0.4 ms of work per commit.
    async fn waits_of(every: Duration, background_percent: u32) -> (Duration, Duration) {
        let worked_us = Arc::new(AtomicU64::new(0));
        let source = worked_us.clone();
        let mut load = Load::new(move || Duration::from_micros(source.load(Ordering::Relaxed)));
        let (mut pace, begun) = (Pace::new(), tokio::time::Instant::now());
        let (mut shortest, mut longest) = (Duration::MAX, Duration::ZERO);
        while begun.elapsed() < Duration::from_secs(8) {
            let linger = pace.linger(load.share()).unwrap_or_default();
            if begun.elapsed() > Duration::from_secs(4) {
                (shortest, longest) = (shortest.min(linger), longest.max(linger));
            }
            let passed = every + linger;
            tokio::time::advance(passed).await;
            pace.note((passed.as_micros() / every.as_micros()) as usize);
            let worked = (passed * background_percent / 100 + Duration::from_micros(400)).min(passed);
            worked_us.fetch_add(worked.as_micros() as u64, Ordering::Relaxed);
        }
        (shortest, longest)
    }

    /// Lingering lowers the load that it is computed from; this feedback must not oscillate.
    #[tokio::test(start_paused = true)]
    async fn steady_load_gives_stable_linger() {
        for every_us in [2_000, 1_000, 400] {
            for background_percent in [20, 35, 50, 65] {
                let (shortest, longest) = waits_of(Duration::from_micros(every_us), background_percent).await;
                let swing = longest - shortest;
                assert!(
                    swing <= Duration::from_millis(4),
                    "every {every_us} µs beside {background_percent} %: {shortest:?} to {longest:?}"
                );
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn sequential_sender_suspends_lingering() {
        let mut pace = pace_of(Duration::from_millis(5), 1, 100).await;
        // Closed-loop senders arrive right after their responses, singly or in groups.
        for at_once in 0..EMPTY_WAITS_MAX {
            wait(&mut pace, (at_once % 2).into()).await;
        }
        assert_eq!(pace.linger(1.0), None, "nobody else sends");
        for _ in 0..500 {
            tokio::time::advance(Duration::from_millis(5)).await;
            pace.note(1);
        }
        assert!(pace.linger(1.0).is_some(), "it is tried again");
        for _ in 0..10 {
            wait(&mut pace, 20).await;
            wait(&mut pace, 1).await;
        }
        assert!(pace.linger(1.0).is_some(), "other requests came now and then");
    }

    #[tokio::test(start_paused = true)]
    async fn linger_depends_on_event_rate() {
        assert_eq!(pace_of(Duration::from_millis(50), 1, 100).await.linger(1.0), None);
        let mut pace = pace_of(Duration::from_millis(5), 1, 100).await;
        assert!(pace.linger(1.0).is_some());
        tokio::time::advance(Duration::from_secs(2)).await;
        pace.note(1);
        assert_eq!(pace.linger(1.0), None, "a pause did not reset the rate");
    }
}
