//! Which shards should move, and where: a pure function of the nodes and the present placement.
//!
//! Each node that takes shards has a share in proportion to its capacity. Shards whose owner takes none are given
//! away first, then those of nodes with more than their share. The receiver of a shard is the node with room that a
//! fixed hash of shard and node prefers, so that any leader plans the same.
//!
//! # Invariants
//!
//! * After all moves each node has its share, rounded up or down: within one shard.
//! * No fewer moves could do that: only orphans move, and what a node has beyond its share.
//! * A placement that is balanced already is left alone.
//!
//! How busy a shard is does not count here: [`balance`](crate::balance) exchanges shards for that, one for one.

use std::collections::BTreeMap;

use hubbub_protocol::{ids::NodeId, shard::ShardId};

use crate::control::{Control, MemberState, ShardMove, ShardState};

/// A node that accepts shards.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EligibleNode {
    pub node: NodeId,
    /// Relative weight, at least 1.
    pub capacity: u32,
}

/// Moves by urgency.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Plan {
    /// Shards without a live owner: assign them at once, without asking the old owner.
    pub orphans: Vec<ShardMove>,
    /// Shards to be handed over by owners that are leaving.
    pub drains: Vec<ShardMove>,
    /// Shards to be handed over for balance.
    pub balance: Vec<ShardMove>,
}

/// Each node's target number of shards, rounded in favour of the nodes that have most now.
fn shares(nodes: &[EligibleNode], shards: usize, owned: &BTreeMap<NodeId, usize>) -> BTreeMap<NodeId, usize> {
    let capacity: u64 = nodes.iter().map(|eligible| u64::from(eligible.capacity)).sum();
    let total = u64::try_from(shards).unwrap_or(u64::MAX);
    let exact = |eligible: &EligibleNode| total * u64::from(eligible.capacity);
    let floor = |eligible: &EligibleNode| usize::try_from(exact(eligible) / capacity.max(1)).unwrap_or(usize::MAX);
    let mut shares: BTreeMap<NodeId, usize> =
        nodes.iter().map(|eligible| (eligible.node, floor(eligible))).collect();
    let mut spare = shards - shares.values().sum::<usize>().min(shards);
    // Round up fractional shares, ordered by the node's current surplus and then by the fraction.
    let mut rounded: Vec<&EligibleNode> =
        nodes.iter().filter(|eligible| exact(eligible) % capacity.max(1) > 0).collect();
    rounded.sort_by_key(|eligible| {
        let beyond = owned.get(&eligible.node).copied().unwrap_or(0) > floor(eligible);
        (std::cmp::Reverse((beyond, exact(eligible) % capacity.max(1))), eligible.node)
    });
    for eligible in rounded {
        if spare == 0 {
            break;
        }
        *shares.entry(eligible.node).or_default() += 1;
        spare -= 1;
    }
    shares
}

/// How much `node` is preferred for `shard`: the same on every node and release.
const fn preference(shard: ShardId, node: NodeId) -> u64 {
    let mut hash = node.0.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ ((shard.0 as u64) << 32 | shard.0 as u64);
    hash = (hash ^ (hash >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    hash = (hash ^ (hash >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    hash ^ (hash >> 31)
}

/// Moves that give each of `nodes` its share. `placed[i]` is the owner of shard `i`; a shard whose owner is not in
/// `nodes` always moves. Empty if `nodes` is empty.
#[must_use]
pub fn moves(nodes: &[EligibleNode], placed: &[NodeId]) -> Vec<(ShardId, NodeId)> {
    if nodes.is_empty() {
        return Vec::new();
    }
    let mut owned: BTreeMap<NodeId, Vec<ShardId>> =
        nodes.iter().map(|eligible| (eligible.node, Vec::new())).collect();
    let mut unplaced = Vec::new();
    for (number, owner) in (0..).zip(placed) {
        owned.get_mut(owner).unwrap_or(&mut unplaced).push(ShardId(number));
    }
    let counts = owned.iter().map(|(node, shards)| (*node, shards.len())).collect();
    let shares = shares(nodes, placed.len(), &counts);
    let share = |node: &NodeId| shares.get(node).copied().unwrap_or(0);
    for (node, shards) in &mut owned {
        // A node gives away its least preferred shards.
        shards.sort_by_key(|shard| std::cmp::Reverse((preference(*shard, *node), *shard)));
        unplaced.extend(shards.split_off(share(node).min(shards.len())));
    }
    let mut free: BTreeMap<NodeId, usize> =
        owned.iter().map(|(node, shards)| (*node, share(node) - shards.len())).collect();
    let mut moves = Vec::with_capacity(unplaced.len());
    for shard in unplaced {
        let open = free.iter_mut().filter(|(_, free)| **free > 0);
        if let Some((node, free)) = open.max_by_key(|(node, _)| (preference(shard, **node), **node)) {
            moves.push((shard, *node));
            *free -= 1;
        }
    }
    moves
}

/// The members that take shards.
#[must_use]
pub fn eligible_nodes(control: &Control) -> Vec<EligibleNode> {
    let takes = control.members.iter().filter(|(_, member)| member.accepts_shards());
    takes.map(|(node, member)| EligibleNode { node: *node, capacity: member.about.capacity }).collect()
}

/// Plans the moves for `control`. A moving shard counts at its destination, and is moved again only if that node no
/// longer accepts shards.
#[must_use]
pub fn plan(control: &Control) -> Plan {
    let nodes = eligible_nodes(control);
    let bound_for = |state: ShardState, owner| match state {
        ShardState::Moving { to } if nodes.iter().any(|eligible| eligible.node == to) => to,
        ShardState::Moving { .. } | ShardState::Stable => owner,
    };
    let placed: Vec<NodeId> = control.shards.iter().map(|shard| bound_for(shard.state, shard.owner)).collect();
    let mut plan = Plan::default();
    for (shard, to) in moves(&nodes, &placed) {
        let Some(place) = control.shard(shard) else { continue };
        let shard_move = ShardMove { shard, epoch: place.epoch, to };
        match control.members.get(&place.owner).map(|owner| owner.state) {
            None | Some(MemberState::Down | MemberState::Joining) => plan.orphans.push(shard_move),
            Some(MemberState::Draining) => plan.drains.push(shard_move),
            Some(MemberState::Up) => plan.balance.push(shard_move),
        }
    }
    plan
}

#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
