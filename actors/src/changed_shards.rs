//! The shards with new events, so that a follower of the log need not poll the store.

use std::sync::atomic::{AtomicBool, Ordering};

use hubbub_protocol::shard::{ShardBits, ShardId};
use tokio::sync::Notify;

/// One flag for each shard.
#[derive(Debug)]
pub struct ChangedShards {
    flags: Vec<AtomicBool>,
    any: Notify,
}

impl ChangedShards {
    pub(crate) fn new(bits: ShardBits) -> Self {
        Self { flags: (0..bits.count()).map(|_| AtomicBool::new(false)).collect(), any: Notify::new() }
    }

    /// Takes note of a committed event.
    pub(crate) fn note(&self, shard: ShardId) {
        if self.flags.get(shard.0 as usize).is_some_and(|flag| !flag.swap(true, Ordering::AcqRel)) {
            self.any.notify_one();
        }
    }

    /// The shards that have changed since the last call.
    pub(crate) fn take(&self) -> Vec<ShardId> {
        (0..)
            .zip(&self.flags)
            .filter(|(_, flag)| flag.swap(false, Ordering::AcqRel))
            .map(|(at, _)| ShardId(at))
            .collect()
    }

    /// Waits until a shard may have changed.
    pub(crate) async fn wait(&self) {
        self.any.notified().await;
    }
}
