//! The shards that this node owns: which rooms are ordered here, and changes of the shard map.

use std::{
    collections::HashSet,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

use hubbub_protocol::{ids::RoomId, shard::ShardId};
use parking_lot::RwLock;
use tokio::sync::watch;

use crate::env::Env;

#[derive(Debug)]
pub struct LocalShards {
    env: Arc<Env>,
    releasing: RwLock<HashSet<ShardId>>,
    /// The number of shards being released, readable without the lock.
    releasing_count: AtomicUsize,
    map_changes: watch::Sender<u64>,
}

impl LocalShards {
    #[must_use]
    pub fn new(env: Arc<Env>) -> Self {
        Self {
            env,
            releasing: RwLock::default(),
            releasing_count: AtomicUsize::new(0),
            map_changes: watch::Sender::new(0),
        }
    }

    /// Whether this node orders the room and is not releasing it.
    #[must_use]
    pub fn is_local(&self, room: RoomId) -> bool {
        let shard = self.env.shard_of(room);
        self.env.ports.placement.ownership(shard).owner == self.env.this_node() && !self.is_releasing(shard)
    }

    fn is_releasing(&self, shard: ShardId) -> bool {
        self.releasing_count.load(Ordering::Acquire) > 0 && self.releasing.read().contains(&shard)
    }

    /// The number of local shards.
    #[must_use]
    pub fn count(&self) -> u32 {
        let (placement, me) = (&self.env.ports.placement, self.env.this_node());
        let here = |shard: &u32| placement.ownership(ShardId(*shard)).owner == me;
        u32::try_from((0..placement.shard_bits().count()).filter(here).count()).unwrap_or(u32::MAX)
    }

    /// Stops accepting requests for these shards.
    pub(crate) fn begin_release(&self, shards: &[ShardId]) {
        let mut releasing = self.releasing.write();
        releasing.extend(shards);
        self.releasing_count.store(releasing.len(), Ordering::Release);
    }

    /// Ends the release of these shards and wakes tasks that wait for a map change.
    pub(crate) fn map_changed(&self, shards: &[ShardId]) {
        let mut releasing = self.releasing.write();
        for shard in shards {
            releasing.remove(shard);
        }
        self.releasing_count.store(releasing.len(), Ordering::Release);
        drop(releasing);
        self.map_changes.send_modify(|changes| *changes += 1);
    }

    /// Subscribes to changes of the shard map.
    pub(crate) fn map_changes(&self) -> watch::Receiver<u64> {
        self.map_changes.subscribe()
    }
}
