//! Assigns each partition of the shards to two searching nodes.
//!
//! There is no consensus: every node computes the assignment from the node ids. While views differ, a node declines
//! requests for partitions that it lacks, and the caller tries the other holder.

use std::{cmp::Reverse, collections::BTreeMap, ops::Range, time::Duration};

use hubbub_protocol::{ids::NodeId, shard::ShardBits};
use tokio::time::Instant;

/// Few enough partitions to request in one message, and enough for a dozen or so nodes.
pub(super) const PARTITIONS: u32 = 16;
/// Replicas per partition, so that one node may fail.
const HOLDERS: usize = 2;
/// How long a silent node keeps its partitions. A restart takes less, and so causes no reindexing.
const GONE_AFTER: Duration = Duration::from_mins(2);

/// The shards of a partition.
pub(super) fn shards_of(partition: u32, bits: ShardBits) -> Range<u32> {
    let begin = |partition: u32| partition * bits.count() / PARTITIONS;
    begin(partition)..begin(partition + 1)
}

/// The nodes that search a partition: those with the highest hash, so that a node that comes or goes moves few partitions.
fn holders(partition: u32, nodes: &[NodeId]) -> Vec<NodeId> {
    let mut nodes = nodes.to_vec();
    nodes.sort_by_key(|node| Reverse(hash(partition, *node)));
    nodes.truncate(HOLDERS);
    nodes
}

/// Mixes a partition with a node. All releases must agree on it.
const fn hash(partition: u32, node: NodeId) -> u64 {
    let mut mixed = node.0.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ (partition as u64 + 1);
    mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    mixed ^ (mixed >> 31)
}

/// The nodes that search.
#[derive(Debug, Clone, Default)]
pub(super) struct Nodes {
    /// Those that keep their partitions, including some that are down.
    pub(super) recent: Vec<NodeId>,
    pub(super) live: Vec<NodeId>,
}

impl Nodes {
    /// The nodes that search a partition. While all of them are down, their successor is included.
    pub(super) fn holders(&self, partition: u32) -> Vec<NodeId> {
        let mut nodes = holders(partition, &self.recent);
        if !nodes.iter().any(|node| self.live.contains(node)) {
            nodes.extend(holders(partition, &self.live).first());
        }
        nodes
    }
}

/// When each node was last seen.
#[derive(Debug, Default)]
pub(super) struct RecentNodes(BTreeMap<NodeId, Instant>);

impl RecentNodes {
    /// Records that `live` were seen at `now`, and returns the nodes that have not expired.
    pub(super) fn update(&mut self, live: impl IntoIterator<Item = NodeId>, now: Instant) -> Nodes {
        let live = Vec::from_iter(live);
        self.0.extend(live.iter().map(|node| (*node, now)));
        self.0.retain(|_, last_seen| now.duration_since(*last_seen) < GONE_AFTER);
        Nodes { recent: self.0.keys().copied().collect(), live }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_shard_is_in_one_partition() {
        for bits in [0, 2, 4, 6, 8, 16].map(ShardBits::new) {
            let shards: Vec<u32> = (0..PARTITIONS).flat_map(|partition| shards_of(partition, bits)).collect();
            assert_eq!(shards, (0..bits.count()).collect::<Vec<_>>());
        }
    }

    #[test]
    fn joining_node_moves_only_its_own_partitions() {
        let nodes = |count: u64| (1..=count).map(NodeId).collect::<Vec<_>>();
        for partition in 0..PARTITIONS {
            let (few, more) = (holders(partition, &nodes(4)), holders(partition, &nodes(5)));
            assert!(more.contains(&NodeId(5)) || few == more, "{few:?} {more:?}");
            assert_eq!((holders(partition, &nodes(1)).len(), few.len()), (1, 2));
        }
        let parts = |node| (0..PARTITIONS).filter(|part| holders(*part, &nodes(4)).contains(&NodeId(node))).count();
        assert!((1..=4).all(|node| (3..=13).contains(&parts(node))), "{:?}", [1, 2, 3, 4].map(parts));
    }

    #[test]
    fn successor_holds_partition_only_while_both_holders_are_down() {
        let recent = Vec::from_iter((1..=5).map(NodeId));
        for partition in 0..PARTITIONS {
            let pair = holders(partition, &recent);
            let without = |down: &[NodeId]| {
                let live = recent.iter().copied().filter(|node| !down.contains(node)).collect();
                Nodes { recent: recent.clone(), live }
            };
            assert_eq!(without(&pair[..1]).holders(partition), pair);
            let nodes = without(&pair);
            assert_eq!(nodes.holders(partition), [pair[0], pair[1], holders(partition, &nodes.live)[0]]);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn restarted_node_keeps_its_partitions() {
        let (mut recent, begun) = (RecentNodes::default(), Instant::now());
        assert_eq!(recent.update([NodeId(1), NodeId(2)], begun).recent, [NodeId(1), NodeId(2)]);
        assert_eq!(recent.update([NodeId(1)], begun + GONE_AFTER / 2).recent, [NodeId(1), NodeId(2)]);
        assert_eq!(recent.update([NodeId(1)], begun + GONE_AFTER).recent, [NodeId(1)]);
    }
}
