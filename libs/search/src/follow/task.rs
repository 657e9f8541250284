//! The task that reads the logs in rounds and keeps the index up to date.

use std::{
    panic::AssertUnwindSafe,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use futures_util::FutureExt as _;
use hubbub_storage::{ErrorChain, StoreError};
use tokio::time::Instant;

use super::{
    committing::Committer,
    follower::{Follower, POLL_INTERVAL, RETRY_AFTER},
    upkeep::Upkeep,
};

/// How often store failures are logged.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// How long shutdown waits for the last events to be read and deleted rooms to be found.
const LAST_READ_TIMEOUT: Duration = Duration::from_secs(3);

/// How long shutdown waits in total. Anything not committed by then is read again after the next start.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(8);

impl Follower {
    /// Follows the logs until [`Follower::close`].
    pub(crate) async fn run(self: Arc<Self>) {
        let (mut upkeep, mut closing) = (Upkeep::new(self.clone()), self.closing.subscribe());
        let closed = async { closing.wait_for(|closing| *closing).await.is_ok() };
        // A round can be cancelled anywhere: it advances the watermarks and the tail in one step.
        tokio::select! {
            () = self.follow_logs_despite_panics(&mut upkeep) => {}
            _ = closed => {}
        }
        let _urgency = self.rounds.urge();
        self.committer.pace.hurry(true);
        let last = async {
            upkeep.idle().await;
            if self.anew.load(Ordering::Acquire) {
                self.open_index(Committer::reset_index).await;
            }
            let _ = tokio::time::timeout(LAST_READ_TIMEOUT, self.read_last()).await;
            self.finish().await;
        };
        if tokio::time::timeout(CLOSE_TIMEOUT, last).await.is_err() {
            tracing::info!("stopped waiting for the search index; it catches up after the next start");
        }
    }

    async fn follow_logs_despite_panics(self: &Arc<Self>, upkeep: &mut Upkeep) {
        while AssertUnwindSafe(self.follow_logs(upkeep)).catch_unwind().await.is_err() {
            tokio::time::sleep(RETRY_AFTER).await;
        }
    }

    async fn follow_logs(self: &Arc<Self>, upkeep: &mut Upkeep) {
        let mut logged_at = None::<Instant>;
        loop {
            if self.anew.load(Ordering::Acquire) {
                upkeep.idle().await;
                self.open_index(Committer::reset_index).await;
                self.anew.store(false, Ordering::Release);
            }
            let (round, begun) = (self.rounds.begin(), Instant::now());
            let read = self.read_logs().await;
            let mut pause = match &read {
                Ok(false) => self.round_interval().saturating_sub(begun.elapsed()),
                Ok(true) => Duration::ZERO,
                Err(error) => {
                    if logged_at.is_none_or(|at| at.elapsed() >= LOG_INTERVAL) {
                        tracing::warn!(error = %ErrorChain(error), "could not read the logs for the search");
                        logged_at = Some(Instant::now());
                    }
                    RETRY_AFTER
                }
            };
            if read.is_ok() {
                self.rounds.end(round);
            }
            upkeep.step();
            if self.is_full() {
                self.committer.pace.hurry(true);
                upkeep.idle().await;
                // Back off while the disk cannot be written.
                pause = if self.is_full() { pause.max(POLL_INTERVAL) } else { pause };
            }
            if !pause.is_zero() {
                self.rounds.pause(pause).await;
            }
        }
    }

    /// Catches up on changes since the last round, including deleted rooms.
    async fn read_last(&self) -> Result<bool, StoreError> {
        self.read_logs().await?;
        self.sweep().await;
        self.read_titles().await
    }
}
