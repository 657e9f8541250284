//! Which node orders which shard.

use hubbub_protocol::{
    ids::{Epoch, NodeId},
    shard::ShardId,
};
use serde::{Deserialize, Serialize};

/// Maximum moves in one command: 512 × 20 bytes are 10 KB, one small write to the log.
pub const MOVES_MAX: usize = 512;

/// Whether a shard is being moved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ShardState {
    /// No move is in progress.
    Stable,
    /// Its owner is handing it over.
    Moving {
        /// Its next owner.
        to: NodeId,
    },
}

/// One shard: its owner, and the epoch under which the owner may append.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShardPlacement {
    /// The node that orders it.
    pub owner: NodeId,
    /// Grows with every change of owner and every new activation.
    pub epoch: Epoch,
    /// Whether it is being handed over.
    pub state: ShardState,
    /// The database that holds its log.
    pub cell: u16,
}

impl ShardPlacement {
    /// The same shard with another owner, at the next epoch.
    #[must_use]
    pub const fn moved_to(self, owner: NodeId) -> Self {
        Self { owner, epoch: self.epoch.next(), state: ShardState::Stable, cell: self.cell }
    }
}

/// A request for a higher epoch by the shard's owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EpochRenewal {
    pub shard: ShardId,
    /// Its epoch as far as the owner knows; a renewal of an older epoch does nothing.
    pub epoch: Epoch,
    /// The epoch in the database's fence, which a node without a cluster may have set. The next one is above it.
    pub floor: Epoch,
}

impl EpochRenewal {
    /// The epoch that the shard gets.
    #[must_use]
    pub fn next_epoch(&self) -> Epoch {
        self.epoch.max(self.floor).next()
    }
}

/// Highest epoch that a renewal may start from. A fence beyond it was not written by us; the databases keep 63 bits.
pub const FLOOR_MAX: Epoch = Epoch(1 << 62);

/// A move of a shard to another owner, or a new activation by the same one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShardMove {
    pub shard: ShardId,
    /// Its epoch as far as the proposer knows; a move of an older epoch does nothing.
    pub epoch: Epoch,
    /// Its next owner.
    pub to: NodeId,
}
