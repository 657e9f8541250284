//! Gives this node a fresh epoch for a shard, and asks the leader for a higher one when the map's is used up.

use std::sync::Arc;

use hubbub_protocol::{ids::Epoch, shard::ShardId};
use tokio::time::Instant;

use super::{core::Core, epochs::Offer};
use crate::control::{Command, EpochRenewal, shard::MOVES_MAX};

/// Retry interval for a renewal: a proposal takes a few milliseconds, and its reply may be lost.
const RETRY_INTERVAL: std::time::Duration = std::time::Duration::from_millis(500);

impl Core {
    fn offer(&self, shard: ShardId, stored: Epoch) -> Offer {
        self.shared_map.read(|map| self.epochs.issued.lock().offer(map, self.me, self.incarnation(), shard, stored))
    }

    /// See [`Placement::fresh_epoch`](hubbub_protocol::ports::Placement::fresh_epoch).
    pub(super) async fn fresh_epoch(self: Arc<Self>, shard: ShardId, stored: Epoch) -> Option<Epoch> {
        let deadline = Instant::now() + self.timing.epoch_timeout;
        let mut versions = self.shared_map.versions();
        loop {
            versions.borrow_and_update();
            match self.offer(shard, stored) {
                Offer::Fresh(epoch) => return Some(epoch),
                Offer::NotOurs => return None,
                Offer::NotYet => {}
                Offer::Renew(renewal) => {
                    self.epochs.wanted.lock().insert(shard, renewal);
                    self.epochs.asked.notify_one();
                }
            }
            let until = deadline.min(Instant::now() + RETRY_INTERVAL);
            drop(tokio::time::timeout_at(until, versions.changed()).await);
            if Instant::now() >= deadline {
                return None;
            }
        }
    }

    /// Proposes renewals, one batch at a time.
    pub(super) async fn renew_epochs(self: Arc<Self>) {
        loop {
            self.epochs.asked.notified().await;
            loop {
                let shards: Vec<EpochRenewal> = {
                    let mut pending = self.epochs.wanted.lock();
                    std::iter::from_fn(|| pending.pop_first().map(|(_, renewal)| renewal)).take(MOVES_MAX).collect()
                };
                if shards.is_empty() {
                    break;
                }
                self.shared_map.expect_renewals(&shards);
                if let Err(error) = self.propose(Command::Renew { node: self.me, shards }).await {
                    tracing::warn!(%error, "epoch renewal failed; waiting requests will retry");
                }
            }
        }
    }
}
