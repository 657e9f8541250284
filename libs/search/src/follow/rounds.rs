//! Lets searches wait for the newest messages. All waiters share one read of the logs.

use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};

use parking_lot::Mutex;
use tokio::{
    sync::{Notify, watch},
    time::Instant,
};

/// Counts the rounds in which the logs are read.
#[derive(Debug)]
pub(crate) struct Rounds {
    begun: AtomicU64,
    done: watch::Sender<u64>,
    wake: Notify,
    /// The number of waiters. Reading is not throttled while there are any.
    waiting: watch::Sender<usize>,
    /// When a round was last requested.
    requested_at: Mutex<Option<Instant>>,
}

/// Makes reading urgent until it is dropped.
pub(super) struct Urgency<'a>(&'a Rounds);

impl Drop for Urgency<'_> {
    fn drop(&mut self) {
        self.0.waiting.send_modify(|waiting| *waiting -= 1);
    }
}

impl Default for Rounds {
    fn default() -> Self {
        Self {
            begun: AtomicU64::new(0),
            done: watch::Sender::new(0),
            wake: Notify::new(),
            waiting: watch::Sender::new(0),
            requested_at: Mutex::default(),
        }
    }
}

impl Rounds {
    pub(super) fn begin(&self) -> u64 {
        self.begun.fetch_add(1, Ordering::SeqCst) + 1
    }

    pub(super) fn end(&self, round: u64) {
        self.done.send_replace(round);
    }

    /// Starts the next round immediately.
    pub(crate) fn wake(&self) {
        self.wake.notify_one();
    }

    /// Waits until the next round is requested, or `at_most` has passed.
    pub(super) async fn pause(&self, at_most: Duration) {
        let _ = tokio::time::timeout(at_most, self.wake.notified()).await;
    }

    /// Makes the follower read at full speed and normal priority.
    pub(super) fn urge(&self) -> Urgency<'_> {
        self.waiting.send_modify(|waiting| *waiting += 1);
        Urgency(self)
    }

    /// Whether anybody waits for the logs to be read.
    pub(super) fn is_urgent(&self) -> bool {
        *self.waiting.borrow() > 0
    }

    /// Returns once reading is urgent.
    pub(super) async fn urgent(&self) {
        // The sender is a field of `self`, so it cannot go away.
        let _ = self.waiting.subscribe().wait_for(|waiting| *waiting > 0).await;
    }

    /// Whether a round was requested within this time.
    pub(super) fn were_requested(&self, within: Duration) -> bool {
        self.requested_at.lock().is_some_and(|at| at.elapsed() < within)
    }

    /// Waits for a round that begins after this call; returns whether it was over in time.
    pub(crate) async fn next(&self, at_most: Duration) -> bool {
        let target = self.begun.load(Ordering::SeqCst) + 1;
        let mut done = self.done.subscribe();
        *self.requested_at.lock() = Some(Instant::now());
        let _urgency = self.urge();
        self.wake();
        let wait = done.wait_for(|done| *done >= target);
        tokio::time::timeout(at_most, wait).await.is_ok_and(|done| done.is_ok())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn search_waits_for_a_round_that_began_after_it() {
        let rounds = Arc::new(Rounds::default());
        let running = rounds.begin();
        let search = tokio::spawn({
            let rounds = rounds.clone();
            async move { rounds.next(Duration::from_secs(1)).await }
        });
        rounds.pause(Duration::from_secs(9)).await;
        rounds.end(running);
        tokio::task::yield_now().await;
        assert!(!search.is_finished(), "the message may have come after that round had looked");
        let next = rounds.begin();
        rounds.end(next);
        assert!(search.await.expect("a task"));
        assert!(!rounds.next(Duration::from_millis(150)).await, "nobody reads the logs");
    }
}
