//! Decides when to exchange shards because of their cost, from the nodes' reports and how long an imbalance has
//! lasted.
//!
//! # Invariants
//!
//! * An imbalance must last for `uneven_for` before anything moves, and as long again after each exchange: by then
//!   the reports, which cover the last 30 to 60 s, reflect only the new placement.
//! * An exchanged shard is not exchanged again for `exchange_rest`.
//! * Both shards of an exchange start moving in one command, so that each node keeps its shard count.

use std::collections::{BTreeMap, HashMap};

use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, Envelope},
    shard::ShardId,
};
use tokio::time::Instant;

use super::{RuntimeTiming, core::Core, wire::ShardCosts};
use crate::{
    balance::{self, Cost, SHARDS_REPORTED_MAX},
    control::{Control, ShardMove},
    plan,
};

/// The leader's record of exchanges. A new leader starts without one, and waits.
#[derive(Debug, Default)]
pub(super) struct Balancer {
    uneven_since: Option<Instant>,
    exchanged: HashMap<ShardId, Instant>,
}

impl Balancer {
    /// The moves that should begin now, all in one command.
    pub(super) fn choose(
        &mut self,
        control: &Control,
        costs: &BTreeMap<ShardId, Cost>,
        timing: &RuntimeTiming,
        now: Instant,
    ) -> Vec<ShardMove> {
        self.exchanged.retain(|_, at| now.saturating_duration_since(*at) < timing.exchange_rest);
        let nodes = plan::eligible_nodes(control);
        let placed: Vec<NodeId> = control.shards.iter().map(|shard| shard.owner).collect();
        if !balance::is_uneven(&nodes, &placed, costs) {
            self.uneven_since = None;
            return Vec::new();
        }
        let since = *self.uneven_since.get_or_insert(now);
        if now.saturating_duration_since(since) < timing.uneven_for {
            return Vec::new();
        }
        let exchanges = balance::exchanges(&nodes, &placed, costs, |shard| !self.exchanged.contains_key(&shard));
        let moves: Vec<ShardMove> = exchanges
            .into_iter()
            .flatten()
            .filter_map(|(shard, to)| Some(ShardMove { shard, epoch: control.shard(shard)?.epoch, to }))
            .collect();
        if !moves.is_empty() {
            self.uneven_since = None;
            self.exchanged.extend(moves.iter().map(|chosen| (chosen.shard, now)));
        }
        moves
    }
}

impl Core {
    /// Stores the cost of this node's most expensive shards for the next heartbeat.
    pub(super) fn report_costs(&self, mut costs: Vec<(ShardId, Cost)>) {
        costs.retain(|(_, cost)| *cost > 0);
        costs.sort_by_key(|(shard, cost)| (std::cmp::Reverse(*cost), *shard));
        costs.truncate(SHARDS_REPORTED_MAX);
        *self.own_costs.lock() = costs;
    }

    /// Sends this node's shard costs to the leader. A lost report does not matter: more follow.
    pub(super) fn send_costs(&self, leader: NodeId) {
        let costs = self.own_costs.lock().clone();
        if leader == self.me {
            self.handle_costs(self.me, costs);
        } else if let Ok(envelope) = Envelope::pack(self.shared_map.version(), &ShardCosts { costs }) {
            let _ = self.transport.send(leader, Class::Control.stream_for(0), envelope);
        }
    }

    /// Stores the cost report of a node.
    pub(super) fn handle_costs(&self, from: NodeId, mut costs: Vec<(ShardId, Cost)>) {
        if self.is_leader() && self.raft.facts().read(|control| control.members.contains_key(&from)) {
            costs.truncate(SHARDS_REPORTED_MAX);
            self.cost_reports.0.lock().insert(from, (Instant::now(), costs));
        }
    }

    /// What shards cost, by their owners' recent reports.
    pub(super) fn shard_costs(&self, control: &Control, now: Instant) -> BTreeMap<ShardId, Cost> {
        self.cost_reports.costs(control, now)
    }
}

#[cfg(test)]
#[path = "balancer_tests.rs"]
mod tests;
