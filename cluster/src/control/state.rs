//! [`Control`] and its parts, with read access.

use std::collections::{BTreeMap, BTreeSet};

use hubbub_protocol::{
    ids::NodeId,
    shard::{ShardBits, ShardId},
};
use serde::{Deserialize, Serialize};

use super::{
    ca_facts::CaFacts,
    command::Answer,
    member::{ELECTION_SLOTS, ID_SLOTS, Member},
    shard::ShardPlacement,
    token::{Token, TokenId},
};

/// Maximum proposers whose last answer is stored; the least recently active is evicted first.
pub const PROPOSERS_MAX: usize = 1_024;
/// Maximum number of settings.
pub const SETTINGS_MAX: usize = 256;
/// Longest name or value of a setting, in bytes.
pub const SETTING_BYTES_MAX: usize = 4_096;
/// Maximum number of databases.
pub const CELLS_MAX: usize = 256;

/// A database that holds the logs of some shards.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cell {
    /// The name of the connection string in each node's configuration; never the string itself.
    pub reference: String,
    /// Grows when the database may have lost commits, as after an unsynchronised failover.
    pub generation: u64,
}

/// Cluster-wide settings.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Settings {
    /// Counts the changes.
    pub version: u64,
    /// Name to value.
    pub values: BTreeMap<String, String>,
}

/// The last answer to a proposer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastAnswer {
    /// The number of the request.
    pub n: u64,
    pub answer: Answer,
    /// The log index of the request, used to find the least recently active proposer.
    pub index: u64,
}

/// The replicated state of the cluster. Empty until [`Command::Bootstrap`](super::Command::Bootstrap).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Control {
    /// The cluster's own number; 0 before it is created.
    pub cluster: u128,
    /// See [`ShardBits`].
    pub shard_bits: u8,
    /// The format version that every node may use.
    pub active_version: u32,
    /// The members by number.
    pub members: BTreeMap<NodeId, Member>,
    /// The shards, by number.
    pub shards: Vec<ShardPlacement>,
    /// Counts the commands that changed what every node must know: `shards`, `members`, `revoked`, the roots and the
    /// format version.
    pub map_version: u64,
    /// The databases.
    pub cells: BTreeMap<u16, Cell>,
    pub ca: CaFacts,
    /// Nodes that were removed: their certificates are refused.
    pub revoked: BTreeSet<NodeId>,
    /// Tokens that are still usable or have not yet expired.
    pub tokens: BTreeMap<TokenId, Token>,
    pub settings: Settings,
    /// By proposer.
    pub last_answers: BTreeMap<u128, LastAnswer>,
}

impl Control {
    /// Whether the cluster has been created.
    #[must_use]
    pub const fn is_bootstrapped(&self) -> bool {
        self.cluster != 0
    }

    /// How many shards there are.
    #[must_use]
    pub const fn bits(&self) -> ShardBits {
        ShardBits::new(self.shard_bits)
    }

    /// Where `shard` is.
    #[must_use]
    pub fn shard(&self, shard: ShardId) -> Option<&ShardPlacement> {
        self.shards.get(usize::try_from(shard.0).ok()?)
    }

    pub(crate) fn shard_mut(&mut self, shard: ShardId) -> Option<&mut ShardPlacement> {
        self.shards.get_mut(usize::try_from(shard.0).ok()?)
    }

    /// How many shards `node` owns.
    #[must_use]
    pub fn shards_of(&self, node: NodeId) -> u32 {
        u32::try_from(self.shards.iter().filter(|shard| shard.owner == node).count()).unwrap_or(u32::MAX)
    }

    /// The least used election slot; the lowest on a tie.
    #[must_use]
    pub fn free_election_slot(&self) -> u8 {
        let holders = |slot: &u8| self.members.values().filter(|member| member.election_slot == *slot).count();
        (0..ELECTION_SLOTS).min_by_key(holders).unwrap_or(0)
    }

    /// The least used id slot; the lowest on a tie. Starts at 1: 0 is for a standalone node.
    #[must_use]
    pub fn free_id_slot(&self) -> u16 {
        let mut holders = vec![0_u32; usize::from(ID_SLOTS)];
        for member in self.members.values() {
            if let Some(count) = holders.get_mut(usize::from(member.id_slot)) {
                *count += 1;
            }
        }
        (1..ID_SLOTS).min_by_key(|slot| (holders[usize::from(*slot)], *slot)).unwrap_or(1)
    }
}
