//! Measures the utilization of the runtime's worker threads, to detect a shortage of CPU.
//!
//! A woken thread counts as busy until it parks, even while it is preempted. Other load on the machine therefore shows
//! here as soon as it delays this node.

use std::time::Duration;

use tokio::{runtime::Handle, time::Instant};

/// Minimum time between samples; each reads one counter per thread.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(100);
/// The averaging window, long enough to smooth out a burst.
const WINDOW_S: f64 = 0.5;

/// Moving average of the worker threads' utilization.
pub(super) struct Load {
    /// Mean busy time per thread since startup.
    worked: Box<dyn Fn() -> Duration + Send>,
    seen: Duration,
    at: Instant,
    share: f64,
}

impl Load {
    /// The load of the runtime that this is called in.
    pub(super) fn of_this_runtime() -> Self {
        let metrics = Handle::current().metrics();
        Self::new(move || {
            let threads = metrics.num_workers();
            let together: Duration = (0..threads).map(|thread| metrics.worker_total_busy_duration(thread)).sum();
            together / u32::try_from(threads).unwrap_or(u32::MAX).max(1)
        })
    }

    pub(super) fn new(worked: impl Fn() -> Duration + Send + 'static) -> Self {
        Self { seen: worked(), worked: Box::new(worked), at: Instant::now(), share: 0.0 }
    }

    /// Utilization, from 0 (idle) to 1 (always busy).
    pub(super) fn share(&mut self) -> f64 {
        let passed = self.at.elapsed();
        if passed >= SAMPLE_INTERVAL {
            let worked = (self.worked)();
            let lately = worked.saturating_sub(self.seen).div_duration_f64(passed).min(1.0);
            let weight = (passed.as_secs_f64() / WINDOW_S).min(1.0);
            self.share += (lately - self.share) * weight;
            (self.seen, self.at) = (worked, Instant::now());
        }
        self.share
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    };

    use super::*;

    /// Advances time with the threads busy for the given percentage of it.
    async fn pass(load: &mut Load, worked_ms: &AtomicU64, ms: u64, percent: u64) -> f64 {
        for _ in 0..ms / 10 {
            tokio::time::advance(Duration::from_millis(10)).await;
            worked_ms.fetch_add(percent / 10, Ordering::Relaxed);
            load.share();
        }
        load.share()
    }

    #[tokio::test(start_paused = true)]
    async fn utilization_averages_out_bursts() {
        let worked_ms = Arc::new(AtomicU64::new(5_000));
        let source = worked_ms.clone();
        let mut load = Load::new(move || Duration::from_millis(source.load(Ordering::Relaxed)));
        assert!(load.share().abs() < f64::EPSILON, "work before the first sample was counted");
        assert!((pass(&mut load, &worked_ms, 3_000, 20).await - 0.2).abs() < 0.01);
        assert!(pass(&mut load, &worked_ms, 100, 100).await < 0.5, "a tenth of a second is a burst");
        assert!(pass(&mut load, &worked_ms, 1_500, 100).await > 0.95);
        tokio::time::advance(Duration::from_secs(1)).await;
        assert!(load.share() < 0.05, "idle time is not load");
    }

    #[tokio::test(start_paused = true)]
    async fn utilization_is_capped_at_one() {
        let worked_ms = Arc::new(AtomicU64::new(0));
        let source = worked_ms.clone();
        let mut load = Load::new(move || Duration::from_millis(source.load(Ordering::Relaxed)));
        worked_ms.store(60_000, Ordering::Relaxed);
        tokio::time::advance(Duration::from_secs(1)).await;
        assert!((load.share() - 1.0).abs() < f64::EPSILON);
    }

    #[test]
    fn busy_worker_thread_raises_utilization() {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let share = runtime.expect("a runtime").block_on(async {
            let mut load = Load::of_this_runtime();
            let working = tokio::spawn(async {
                for _ in 0..50 {
                    let begun = std::time::Instant::now();
                    while begun.elapsed() < SAMPLE_INTERVAL / 10 {
                        std::hint::spin_loop();
                    }
                    tokio::task::yield_now().await;
                }
            });
            working.await.expect("the task finishes");
            load.share()
        });
        // An idle runtime reports about 0. The margin allows for seconds of scheduling delay.
        assert!(share > 0.1, "{share}");
    }
}
