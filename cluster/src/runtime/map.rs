//! What every node knows of the cluster, voter or not: members, shards and roots, without secrets.
//!
//! A [`MapDelta`] carries what changed between two versions, in parts that fit a message. Its entries are whole values, so
//! it can be applied to any map that is at least as new as its start.
//!
//! # Invariants
//!
//! * The version of a node's map only grows, and with it the epoch of each shard.
//! * A delta takes at most [`PEER_MESSAGE_BYTES_MAX`](hubbub_protocol::peer::PEER_MESSAGE_BYTES_MAX): 8,192 shards of
//!   35 bytes are 287 KB, 128 members of at most 2.7 KB 346 KB, 16,384 removed nodes 131 KB, two roots 8 KB.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use hubbub_protocol::{
    ids::NodeId,
    ports::Ownership,
    shard::{ShardBits, ShardId},
};
use serde::{Deserialize, Serialize};

use crate::control::{Control, Member, MemberState, ShardPlacement, ShardState};

/// Maximum shards in one delta.
pub(super) const DELTA_SHARDS_MAX: usize = 8_192;
/// Maximum members in one delta.
pub(super) const DELTA_MEMBERS_MAX: usize = 128;
/// Maximum removed nodes in one delta.
pub(super) const DELTA_REVOKED_MAX: usize = 16_384;

/// The map of the cluster. Empty, at version 0, until this node has received one.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Map {
    /// See [`Control::map_version`].
    pub version: u64,
    /// Cluster-wide values.
    pub info: ClusterInfo,
    /// Where each shard is, by number.
    pub shards: Vec<ShardPlacement>,
    pub members: BTreeMap<NodeId, Member>,
    /// Nodes that were removed.
    pub revoked: BTreeSet<NodeId>,
}

/// Cluster-wide values.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct ClusterInfo {
    /// The cluster's number; 0 before it is known.
    pub cluster: u128,
    /// How many shards there are.
    pub shard_bits: u8,
    /// The format version that every node may use.
    pub active_version: u32,
    /// The trusted root certificates, in DER.
    pub roots: Vec<Vec<u8>>,
}

impl Map {
    /// The part of `control` that every node may know.
    #[must_use]
    pub fn of(control: &Control) -> Self {
        Self {
            version: control.map_version,
            info: ClusterInfo {
                cluster: control.cluster,
                shard_bits: control.shard_bits,
                active_version: control.active_version,
                roots: control.ca.roots.clone(),
            },
            shards: control.shards.clone(),
            members: control.members.clone(),
            revoked: control.revoked.clone(),
        }
    }

    /// How many shards there are.
    #[must_use]
    pub const fn bits(&self) -> ShardBits {
        ShardBits::new(self.info.shard_bits)
    }

    /// The placement of `shard`.
    #[must_use]
    pub fn shard(&self, shard: ShardId) -> Option<&ShardPlacement> {
        self.shards.get(usize::try_from(shard.0).ok()?)
    }

    /// The shards with their placements.
    pub fn each_shard(&self) -> impl Iterator<Item = (ShardId, &ShardPlacement)> {
        (0..).map(ShardId).zip(&self.shards)
    }

    /// How many shards `node` orders.
    #[must_use]
    pub fn shards_of(&self, node: NodeId) -> usize {
        self.shards.iter().filter(|place| place.owner == node).count()
    }

    /// The members other than `me` that are not down.
    #[must_use]
    pub fn others(&self, me: NodeId) -> Arc<[NodeId]> {
        let there = self.members.iter().filter(|(node, member)| **node != me && member.state != MemberState::Down);
        there.map(|(node, _)| *node).collect()
    }

    /// The shards whose owner, epoch or state differs from `older`.
    #[must_use]
    pub fn changed_since(&self, older: &Self) -> Vec<ShardId> {
        let differs = |(shard, place): &(ShardId, &ShardPlacement)| {
            older.shard(*shard).map(ownership) != Some(ownership(place))
        };
        self.each_shard().filter(differs).map(|(shard, _)| shard).collect()
    }

    /// Applies `delta`. A shard never goes back to an older epoch.
    pub(super) fn take(&mut self, delta: MapDelta) {
        let MapDelta { from: _, to: _, info, shards, members, revoked, next: _ } = delta;
        let count = usize::try_from(ShardBits::new(info.shard_bits).count()).unwrap_or(0);
        self.info = info;
        for (shard, place) in shards {
            let at = usize::try_from(shard.0).unwrap_or(usize::MAX);
            if at >= count {
                continue;
            }
            if self.shards.len() < count {
                self.shards.resize(count, ShardPlacement { epoch: hubbub_protocol::ids::Epoch(0), ..place });
            }
            if self.shards[at].epoch <= place.epoch {
                self.shards[at] = place;
            }
        }
        self.members.extend(members);
        for node in revoked {
            self.members.remove(&node);
            self.revoked.insert(node);
        }
    }
}

/// The placement in the terms of the port.
pub(super) const fn ownership(place: &ShardPlacement) -> Ownership {
    Ownership { owner: place.owner, epoch: place.epoch, moving: matches!(place.state, ShardState::Moving { .. }) }
}

/// Where the next part of a delta begins: the first shard, member and removed node that it has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct Cursor {
    pub(super) shard: u32,
    pub(super) member: u64,
    pub(super) revoked: u64,
}

/// A part of what changed from one version to another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct MapDelta {
    /// It can be applied to maps from this version on.
    pub(super) from: u64,
    /// The version of the result, when it is the last part.
    pub(super) to: u64,
    pub(super) info: ClusterInfo,
    pub(super) shards: Vec<(ShardId, ShardPlacement)>,
    pub(super) members: Vec<(NodeId, Member)>,
    pub(super) revoked: Vec<NodeId>,
    /// Where the next part begins.
    pub(super) next: Option<Cursor>,
}

/// The version at which each entry of the map last changed, as this node saw it; never too low.
#[derive(Debug, Default)]
pub(super) struct ChangeIndex {
    shards: Vec<u64>,
    members: BTreeMap<NodeId, u64>,
    revoked: BTreeMap<NodeId, u64>,
}

impl ChangeIndex {
    /// Records what differs in `new`.
    pub(super) fn note(&mut self, old: &Map, new: &Map) {
        self.shards.resize(new.shards.len(), new.version);
        for (at, place) in new.shards.iter().enumerate() {
            if old.shards.get(at) != Some(place) {
                self.shards[at] = new.version;
            }
        }
        for (node, member) in &new.members {
            if old.members.get(node) != Some(member) {
                self.members.insert(*node, new.version);
            }
        }
        for node in new.revoked.difference(&old.revoked) {
            self.members.remove(node);
            self.revoked.insert(*node, new.version);
        }
    }

    /// What changed in `map` after version `from`: the part that begins at `at`.
    pub(super) fn delta(&self, map: &Map, from: u64, at: Cursor) -> MapDelta {
        let shards = map.each_shard().zip(&self.shards).skip(usize::try_from(at.shard).unwrap_or(usize::MAX));
        let shards = shards.filter(|(_, since)| **since > from).map(|((shard, place), _)| (shard, *place));
        let (shards, shard) = fill(shards, DELTA_SHARDS_MAX, |(shard, _)| *shard);
        let later = |since: &BTreeMap<NodeId, u64>, first: u64| -> Vec<NodeId> {
            since.range(NodeId(first)..).filter(|(_, since)| **since > from).map(|(node, _)| *node).collect()
        };
        let members = later(&self.members, at.member).into_iter();
        let members = members.filter_map(|node| Some((node, map.members.get(&node)?.clone())));
        let (members, member) = fill(members, DELTA_MEMBERS_MAX, |(node, _)| *node);
        let revoked = later(&self.revoked, at.revoked).into_iter();
        let (revoked, gone) = fill(revoked, DELTA_REVOKED_MAX, |node| *node);
        let more = shard.is_some() || member.is_some() || gone.is_some();
        let next = more.then(|| Cursor {
            shard: shard.map_or(u32::MAX, |shard| shard.0),
            member: member.map_or(u64::MAX, |node| node.0),
            revoked: gone.map_or(u64::MAX, |node| node.0),
        });
        MapDelta { from, to: map.version, info: map.info.clone(), shards, members, revoked, next }
    }
}

/// Up to `max` of `items`, and the key of the one after them.
fn fill<T, K>(items: impl Iterator<Item = T>, max: usize, key: impl Fn(&T) -> K) -> (Vec<T>, Option<K>) {
    let mut items = items.fuse();
    let taken: Vec<T> = items.by_ref().take(max).collect();
    let next = items.next().map(|item| key(&item));
    (taken, next)
}

#[cfg(test)]
#[path = "map_tests.rs"]
mod tests;
