//! The map as one node of the test sees it.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{Epoch, NodeId},
    peer::BoxFuture,
    ports::{Ownership, Placement},
    shard::{ShardBits, ShardId},
};

use super::{BITS, EPOCH_TIMEOUT, Shared};

/// What one node knows of the map.
#[derive(Debug)]
pub(super) struct Seen {
    pub(super) me: NodeId,
    pub(super) shared: Arc<Shared>,
}

impl Placement for Seen {
    fn this_node(&self) -> NodeId {
        self.me
    }
    fn shard_bits(&self) -> ShardBits {
        BITS
    }
    fn ownership(&self, shard: ShardId) -> Ownership {
        self.shared.seen(self.me, shard)
    }
    fn map_version(&self) -> u64 {
        *self.shared.version.lock()
    }
    fn live_peers(&self) -> Arc<[NodeId]> {
        let down = self.shared.down.read();
        let nodes = self.shared.nodes.get().into_iter().flatten();
        nodes.copied().filter(|node| *node != self.me && !down.contains(node)).collect()
    }
    fn fresh_epoch(&self, shard: ShardId, stored: Epoch) -> BoxFuture<Option<Epoch>> {
        if self.shared.frozen.read().contains_key(&self.me) {
            // An isolated node cannot get a new epoch.
            return Box::pin(async {
                tokio::time::sleep(EPOCH_TIMEOUT).await;
                None
            });
        }
        let place = self.shared.place(shard);
        if place.owner != self.me {
            return Box::pin(std::future::ready(None));
        }
        let fresh = place.epoch > stored && self.shared.given.lock().insert((shard, place.epoch));
        if !fresh {
            self.shared.redraw(&[shard], |place| Ownership { epoch: place.epoch.max(stored).next(), ..place });
        }
        let epoch = self.shared.place(shard).epoch;
        self.shared.given.lock().insert((shard, epoch));
        Box::pin(std::future::ready(Some(epoch)))
    }
}
