//! The tasks that keep the follower going and remove old notifications.

use std::time::Duration;

use hubbub_protocol::error::Refusal;
use tokio::time::Instant;

use super::Notifications;

/// The pause after a round is four times its length within these bounds, so that a busy node decides in large batches.
/// The shortest pause grows with the number of nodes, so that a cluster runs no more rounds than a single node.
const PAUSE_MIN: Duration = Duration::from_millis(100);
const PAUSE_MAX: Duration = Duration::from_secs(1);
/// How often the heads of all shards are read, to find those that have come from another node.
const CHECK_EVERY: Duration = Duration::from_secs(5);
/// How long notifications are kept: 30 days.
const KEEP_MS: i64 = 30 * 24 * 3_600 * 1_000;
/// How often old notifications are removed, and how many in one transaction.
const FORGET_EVERY: Duration = Duration::from_secs(600);
const FORGET_AT_ONCE: usize = 2_000;

impl Notifications {
    /// Decides every event that has been committed on this node's shards, and those that doing so adds.
    ///
    /// # Errors
    /// `unavailable`, `busy`.
    pub async fn catch_up(&self) -> Result<(), Refusal> {
        loop {
            self.follower.lock().await.check_shards(&self.deps).await?;
            self.decide_deferred().await?;
            let mut follower = self.follower.lock().await;
            follower.check_shards(&self.deps).await?;
            if follower.behind.is_empty() {
                drop(follower);
                // A round of the background task may have deferred more meanwhile.
                return self.decide_deferred().await;
            }
            follower.round(&self.deps).await?;
        }
    }

    /// Decides events as they are committed, and removes old notifications. It never returns, and may be dropped at
    /// any time.
    pub async fn follow(&self) {
        tokio::join!(self.decide_new_events(), self.work_off_backlog(), self.forget_old());
    }

    async fn work_off_backlog(&self) {
        loop {
            if let Err(refusal) = Box::pin(self.decide_deferred()).await {
                tracing::debug!(%refusal, "notifications of large audiences are delayed");
            }
            let _ = tokio::time::timeout(CHECK_EVERY, self.deps.backlog.added()).await;
        }
    }

    async fn decide_new_events(&self) {
        let (changed, mut checked_at) = (&self.deps.notifier.changed_shards, None::<Instant>);
        loop {
            let (began, mut follower) = (Instant::now(), self.follower.lock().await);
            let round = async {
                let shards = changed.take();
                let is_known = shards.iter().all(|shard| follower.positions.contains_key(shard));
                if !is_known || checked_at.is_none_or(|at| at.elapsed() >= CHECK_EVERY) {
                    follower.check_shards(&self.deps).await?;
                    checked_at = Some(began);
                }
                follower.behind.extend(shards);
                follower.round(&self.deps).await
            };
            let (result, is_behind) = (Box::pin(round).await, !follower.behind.is_empty());
            drop(follower);
            if let Err(refusal) = result {
                tracing::debug!(%refusal, "notifications are delayed");
                checked_at = None;
                tokio::time::sleep(CHECK_EVERY).await;
            } else if !is_behind {
                let shortest = self.deps.env.ports.placement.shared_pause(PAUSE_MIN);
                tokio::time::sleep((began.elapsed() * 4).max(shortest).min(PAUSE_MAX)).await;
                let _ = tokio::time::timeout(CHECK_EVERY, changed.wait()).await;
            }
        }
    }

    async fn forget_old(&self) {
        let env = &self.deps.env;
        loop {
            tokio::time::sleep(FORGET_EVERY).await;
            let before = env.now().plus_ms(-KEEP_MS);
            // What a failure leaves behind is removed the next time.
            while env.store.forget_notifications(before, FORGET_AT_ONCE).await.is_ok_and(|count| count > 0) {
                tokio::time::sleep(PAUSE_MIN).await;
            }
        }
    }
}
