//! Collects the hot rooms and the status of all nodes concurrently.
//!
//! # Failure
//!
//! A node that does not respond within 1.5 s, or whose release does not know the request, is reported as `None`.
//! Members that are down are left out.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use bytes::Bytes;
use hubbub_protocol::{ids::NodeId, shard::ShardId};

use super::{Hub, Parts};
use crate::{
    env::NodeStatusSource,
    hot::{Cost, HotReport, Measure},
    peers::wire::{GetHotRooms, GetNodeStatus, HotRoomsReport, NodeStatus},
};

impl Hub {
    /// Each node's most expensive rooms, among those that it owns or relays.
    pub async fn hot_rooms(&self, by: Measure) -> Vec<(NodeId, Option<HotReport>)> {
        let parts = &self.parts;
        let responses = parts.peers.request_all::<HotRoomsReport>(&GetHotRooms { by }).await;
        let reports = responses.into_iter().map(|(node, HotRoomsReport { report })| (node, report)).collect();
        with_silent_nodes(parts, parts.hot.report(by, Instant::now()), reports)
    }

    /// The recent cost of this node's shards, in microseconds of work per second. Local deliveries are excluded, since
    /// they would not move with a shard.
    #[must_use]
    pub fn shard_costs(&self) -> Vec<(ShardId, u32)> {
        let parts = &self.parts;
        let report = parts.hot.report(Measure::Cpu, Instant::now());
        let ours = report.rooms.iter().filter(|counted| parts.shards.is_local(counted.room));
        let of_rooms =
            ours.map(|counted| (parts.env.shard_of(counted.room), work_per_s(counted.cost, report.period)));
        let mut costs = BTreeMap::<ShardId, u32>::new();
        for (shard, cost) in of_rooms {
            let known = costs.entry(shard).or_default();
            *known = known.saturating_add(cost);
        }
        costs.into_iter().collect()
    }

    /// Each node's status, as JSON from its [`Hub::set_node_status`].
    pub async fn node_statuses(&self) -> Vec<(NodeId, Option<Bytes>)> {
        let parts = &self.parts;
        let responses = parts.peers.request_all::<NodeStatus>(&GetNodeStatus {}).await;
        let reports = responses.into_iter().map(|(node, NodeStatus { json })| (node, json)).collect();
        with_silent_nodes(parts, parts.callbacks.node_status(), reports)
    }

    /// Sets the source of this node's status. Only the first call takes effect.
    pub fn set_node_status(&self, source: NodeStatusSource) {
        self.parts.callbacks.set_node_status(source);
    }
}

/// The cost of owning a room, in microseconds per second.
fn work_per_s(cost: Cost, period: Duration) -> u32 {
    let period_ms = period.as_millis().max(1_000);
    u32::try_from(u128::from(cost.ordering_ns) / period_ms).unwrap_or(u32::MAX)
}

/// The responses by node, with `None` for nodes that did not respond.
fn with_silent_nodes<T>(parts: &Parts, here: T, reports: Vec<(NodeId, T)>) -> Vec<(NodeId, Option<T>)> {
    let silent: Vec<NodeId> =
        parts.peers.live().iter().copied().filter(|node| !reports.iter().any(|(known, _)| known == node)).collect();
    let mut all = vec![(parts.env.this_node(), Some(here))];
    all.extend(reports.into_iter().map(|(node, reports)| (node, Some(reports))));
    all.extend(silent.into_iter().map(|node| (node, None)));
    all.sort_by_key(|(node, _)| *node);
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_shard_costs_is_the_ordering_of_its_rooms_by_the_second() {
        let cost = Cost { cpu_ns: 90_000_000, ordering_ns: 40_000_000, ..Cost::default() };
        assert_eq!(work_per_s(cost, Duration::from_secs(40)), 1_000);
        assert_eq!(work_per_s(Cost::default(), Duration::ZERO), 0);
    }
}
