//! Decides the events of this node's shards as they are committed, and removes old notifications.

use std::time::Duration;

use async_trait::async_trait;
use hubbub_actors::answer::{OrUnavailable, busy};
use hubbub_jobs::{Follower, Positions, Runner};
use hubbub_protocol::{error::Refusal, shard::ShardId};
use hubbub_storage::StoredEvent;

use super::{FOLLOWER, Notifications, batch::Batch, dependencies::Dependencies};

/// How long notifications are kept.
const RETENTION: Duration = Duration::from_hours(30 * 24);
/// The polling interval for deferred events that an earlier round left unfinished.
const DEFERRED_INTERVAL: Duration = Duration::from_secs(5);

impl Notifications {
    pub fn register_jobs(&self, runner: &mut Runner) {
        runner.repeat(FOLLOWER, self, |this| async move { this.feed.round(&*this.deps).await });
        runner.repeat("notify_crowds", self, |this| async move {
            Box::pin(this.decide_deferred()).await?;
            let _ = tokio::time::timeout(DEFERRED_INTERVAL, this.deps.backlog.added()).await;
            Ok(Duration::ZERO)
        });
        runner.prune("prune_notifications", RETENTION, |store, before, limit| {
            store.prune_notifications(before, limit)
        });
    }

    /// Decides every event that has been committed on this node's shards, and those that doing so adds.
    ///
    /// # Errors
    /// `unavailable`, `busy`.
    pub async fn catch_up(&self) -> Result<(), Refusal> {
        loop {
            self.decide_deferred().await?;
            if !self.feed.catch_up(&*self.deps).await? {
                // A round in the background may have deferred more meanwhile.
                return self.decide_deferred().await;
            }
        }
    }
}

#[async_trait]
impl Follower for Dependencies {
    async fn positions(&self, owned: &[ShardId], gained: &[ShardId]) -> Result<Positions, Refusal> {
        let env = &self.env;
        let stored = env.store.notification_positions().await.or_unavailable()?;
        // Read second, so that it has every event that the positions have passed.
        let mut deferred = env.store.deferred_events().await.or_unavailable()?;
        deferred.retain(|event| gained.binary_search(&env.shard_of(event.room)).is_ok());
        self.backlog.retain_rooms(|room| owned.binary_search(&env.shard_of(room)).is_ok());
        self.backlog.extend(deferred);
        Ok(stored)
    }

    async fn handle(
        &self,
        events: &[StoredEvent],
        positions: &Positions,
        must_store: bool,
    ) -> Result<bool, Refusal> {
        if self.backlog.is_full() {
            return Err(busy());
        }
        let keywords = self.keywords.lock().await.current(&self.env).await?;
        let mut batch = Batch::new(self, &keywords);
        batch.decide(events).await?;
        let stores = batch.has_stored || must_store || !batch.is_empty();
        if stores {
            batch.store(positions.clone()).await?;
        }
        Ok(stores)
    }
}
