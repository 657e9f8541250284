//! Balances load: which shards two nodes should exchange. A pure function of the costs that nodes report;
//! [`plan`](crate::plan) balances the number of shards.
//!
//! An expensive shard of the busiest node is exchanged for a cheap one of the least busy, so every node keeps its number
//! of shards and the two planners never undo each other's moves.
//!
//! # Invariants
//!
//! * Nothing moves until a node has [`TRIGGER_PERCENT`] of its fair share of the load, and at least [`COST_MIN`].
//! * Each exchange brings the busier of its two nodes down by at least [`GAIN_PERCENT`] of the mean, and the other
//!   not above that. So a constant load converges, and a single hot room is not moved around.
//! * At most [`EXCHANGES_MAX`] exchanges at a time.
//! * Each node has as many shards after as before.

use std::collections::BTreeMap;

use hubbub_protocol::{ids::NodeId, shard::ShardId};

use crate::plan::EligibleNode;

/// What a shard costs its owner: microseconds of work in a second.
pub type Cost = u32;

/// Load that triggers rebalancing, in percent of a node's fair share by capacity.
pub const TRIGGER_PERCENT: u64 = 125;
/// Target load of rebalancing. The gap to [`TRIGGER_PERCENT`] prevents oscillation.
pub const TARGET_PERCENT: u64 = 110;
/// Minimum improvement that justifies an exchange, in percent of the mean load.
pub const GAIN_PERCENT: u64 = 2;
/// Minimum load for rebalancing: a tenth of a core.
pub const COST_MIN: u64 = 100_000;
/// Exchanges at a time: eight shards pause for some tens of milliseconds each.
pub const EXCHANGES_MAX: usize = 4;
/// Shards that a node reports: the most expensive ones.
pub const SHARDS_REPORTED_MAX: usize = 64;

/// Two shards to swap, each with its destination node.
pub type Exchange = [(ShardId, NodeId); 2];

/// A node's load and capacity.
#[derive(Debug, Clone, Copy)]
struct NodeLoad {
    node: NodeId,
    capacity: u64,
    work: u64,
}

impl NodeLoad {
    /// Load per unit of capacity, in thousandths for precision.
    const fn relative_work(self) -> u64 {
        self.work.saturating_mul(1_000) / self.capacity
    }
}

fn loads(nodes: &[EligibleNode], placed: &[NodeId], costs: &BTreeMap<ShardId, Cost>) -> Vec<NodeLoad> {
    let mut work: BTreeMap<NodeId, u64> = BTreeMap::new();
    for (shard, cost) in costs {
        if let Some(owner) = usize::try_from(shard.0).ok().and_then(|at| placed.get(at)) {
            *work.entry(*owner).or_default() += u64::from(*cost);
        }
    }
    let of = |eligible: &EligibleNode| NodeLoad {
        node: eligible.node,
        capacity: u64::from(eligible.capacity.max(1)),
        work: work.get(&eligible.node).copied().unwrap_or(0),
    };
    nodes.iter().map(of).collect()
}

/// The mean relative load, and the most and least loaded nodes. Ties go to the lowest node id.
fn extremes(loads: &[NodeLoad]) -> Option<(u64, NodeLoad, NodeLoad)> {
    let (work, capacity) =
        loads.iter().fold((0, 0), |sum: (u64, u64), one| (sum.0 + one.work, sum.1 + one.capacity));
    let mean = work.saturating_mul(1_000).checked_div(capacity)?;
    let busiest = loads.iter().max_by_key(|one| (one.relative_work(), std::cmp::Reverse(one.node)))?;
    let idlest = loads.iter().min_by_key(|one| (one.relative_work(), one.node))?;
    Some((mean, *busiest, *idlest))
}

const fn is_over(relative_work: u64, mean: u64, percent: u64) -> bool {
    relative_work.saturating_mul(100) > mean.saturating_mul(percent)
}

/// Whether some node is overloaded enough to justify rebalancing, if the imbalance persists.
#[must_use]
pub fn is_uneven(nodes: &[EligibleNode], placed: &[NodeId], costs: &BTreeMap<ShardId, Cost>) -> bool {
    extremes(&loads(nodes, placed, costs)).is_some_and(|(mean, busiest, _)| {
        busiest.work >= COST_MIN && is_over(busiest.relative_work(), mean, TRIGGER_PERCENT)
    })
}

/// The exchanges that even out the load. `placed[i]` is the owner of shard `i`. A missing cost counts as zero, and
/// only shards that `may_move` allows are moved.
#[must_use]
pub fn exchanges(
    nodes: &[EligibleNode],
    placed: &[NodeId],
    costs: &BTreeMap<ShardId, Cost>,
    may_move: impl Fn(ShardId) -> bool,
) -> Vec<Exchange> {
    let (mut placed, mut chosen) = (placed.to_vec(), Vec::new());
    let mut moved: Vec<ShardId> = Vec::new();
    while chosen.len() < EXCHANGES_MAX {
        let Some((mean, busiest, idlest)) = extremes(&loads(nodes, &placed, costs)) else { break };
        let goes_on = busiest.work >= COST_MIN && is_over(busiest.relative_work(), mean, TARGET_PERCENT);
        let may = |shard: ShardId| may_move(shard) && !moved.contains(&shard);
        let Some((heavy, light)) = goes_on.then(|| best(&placed, costs, mean, [busiest, idlest], may)).flatten()
        else {
            break;
        };
        for (shard, to) in [(heavy, idlest.node), (light, busiest.node)] {
            if let Some(place) = usize::try_from(shard.0).ok().and_then(|at| placed.get_mut(at)) {
                *place = to;
            }
        }
        moved.extend([heavy, light]);
        chosen.push([(heavy, idlest.node), (light, busiest.node)]);
    }
    chosen
}

/// The pair of shards whose exchange brings the busiest and the idlest node closest together.
fn best(
    placed: &[NodeId],
    costs: &BTreeMap<ShardId, Cost>,
    mean: u64,
    [busiest, idlest]: [NodeLoad; 2],
    may: impl Fn(ShardId) -> bool,
) -> Option<(ShardId, ShardId)> {
    let cost = |shard: ShardId| u64::from(costs.get(&shard).copied().unwrap_or(0));
    let of = |node: NodeId| {
        let all = (0..).map(ShardId).zip(placed).filter(move |(_, owner)| **owner == node);
        all.map(|(shard, _)| shard).filter(|shard| may(*shard))
    };
    let heavy: Vec<ShardId> = of(busiest.node).filter(|shard| cost(*shard) > 0).collect();
    // Idle shards are interchangeable, so one is enough.
    let free = of(idlest.node).find(|shard| cost(*shard) == 0);
    let light: Vec<ShardId> = of(idlest.node).filter(|shard| cost(*shard) > 0).chain(free).collect();
    let after = |heavy: ShardId, light: ShardId| {
        let passed = cost(heavy).checked_sub(cost(light))?;
        let relieved = NodeLoad { work: busiest.work - passed, ..busiest };
        let loaded = NodeLoad { work: idlest.work + passed, ..idlest };
        Some(relieved.relative_work().max(loaded.relative_work()))
    };
    let pairs = heavy.iter().flat_map(|heavy| light.iter().map(|light| (*heavy, *light)));
    let rated = pairs.filter_map(|(heavy, light)| Some((after(heavy, light)?, heavy, light)));
    let (relative_work, heavy, light) = rated.min()?;
    let gain = mean.saturating_mul(GAIN_PERCENT) / 100;
    (relative_work.saturating_add(gain.max(1)) <= busiest.relative_work()).then_some((heavy, light))
}

#[cfg(test)]
#[path = "balance_tests.rs"]
mod tests;
