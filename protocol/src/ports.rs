//! Where `actors` and the outside world meet: each port is a trait that `node` fills in.

use std::{fmt::Debug, sync::Arc};

use crate::{
    ids::{Epoch, NodeId},
    peer::BoxFuture,
    shard::{ShardBits, ShardId},
    time::Timestamp,
};

/// Tells the time. Rules take a [`Timestamp`] as an argument; only shells hold a clock.
pub trait Clock: Send + Sync + Debug {
    /// The time now.
    fn now(&self) -> Timestamp;
}

/// Who owns a shard, as one node knows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ownership {
    /// The node that orders the shard's rooms.
    pub owner: NodeId,
    /// The epoch under which that node may append.
    pub epoch: Epoch,
    /// Whether the shard is being handed over: its owner accepts no new requests.
    pub moving: bool,
}

/// The map of shards to nodes. It may be out of date: the fence in the store decides.
pub trait Placement: Send + Sync + Debug {
    /// The node this process is.
    fn this_node(&self) -> NodeId;
    /// How many shards there are.
    fn shard_bits(&self) -> ShardBits;
    /// Who owns `shard`, as far as this node knows.
    fn ownership(&self, shard: ShardId) -> Ownership;
    /// The version of the map that [`Placement::ownership`] answers from; it only grows.
    fn map_version(&self) -> u64;
    /// The other members that are not down.
    fn live_peers(&self) -> Arc<[NodeId]>;
    /// The pause for a loop that every node runs against the store, such that up to eight nodes together ask as often
    /// as a single one that pauses for `alone`.
    fn shared_pause(&self, alone: std::time::Duration) -> std::time::Duration {
        alone * u32::try_from(self.live_peers().len() + 1).unwrap_or(u32::MAX).min(8)
    }
    /// An epoch for a new activation of `shard` on this node, higher than `stored`, the one in the fence, and than
    /// any this port gave before. `None` when the shard is another node's, or when no leader answers within a few
    /// seconds.
    fn fresh_epoch(&self, shard: ShardId, stored: Epoch) -> BoxFuture<Option<Epoch>>;
}

/// Runs the rooms of the shards that this node owns; the cluster tells it of changes.
pub trait ShardHost: Send + Sync + Debug {
    /// These shards have changed in the map. Must not block.
    fn map_changed(&self, shards: &[ShardId]);
    /// Accepts no new requests for these shards, which are to be handed over; done when all accepted ones are settled.
    /// New requests wait until the map changes.
    fn release(&self, shards: Vec<ShardId>) -> BoxFuture<()>;
}
