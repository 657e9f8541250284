//! Property tests of load balancing.

use proptest::prelude::*;

use super::*;
use crate::plan;

type Cluster = (Vec<EligibleNode>, Vec<NodeId>, BTreeMap<ShardId, Cost>);

/// Nodes with random capacities, shards placed by the count planner, and costs for a few shards.
fn any_cluster() -> impl Strategy<Value = Cluster> {
    let nodes = prop::collection::vec(1_u32..4, 2..8).prop_map(|capacities| {
        let nodes = (1..).zip(capacities);
        nodes.map(|(node, capacity)| EligibleNode { node: NodeId(node), capacity }).collect::<Vec<_>>()
    });
    let costs = prop::collection::btree_map((0_u32..128).prop_map(ShardId), 0_u32..400_000, 0..64);
    (nodes, costs).prop_map(|(nodes, costs)| {
        let placed = after(&[NodeId(99); 128], plan::moves(&nodes, &[NodeId(99); 128]));
        (nodes, placed, costs)
    })
}

fn after(placed: &[NodeId], moves: impl IntoIterator<Item = (ShardId, NodeId)>) -> Vec<NodeId> {
    let mut placed = placed.to_vec();
    for (shard, to) in moves {
        placed[usize::try_from(shard.0).expect("small")] = to;
    }
    placed
}

fn counts(placed: &[NodeId]) -> BTreeMap<NodeId, usize> {
    placed.iter().fold(BTreeMap::new(), |mut counts, node| {
        *counts.entry(*node).or_default() += 1;
        counts
    })
}

/// Rebalances until nothing moves. Returns the number of rounds and the final placement.
fn settle((nodes, placed, costs): &Cluster) -> (usize, Vec<NodeId>) {
    let mut placed = placed.clone();
    for round in 0..200 {
        let chosen = exchanges(nodes, &placed, costs, |_| true);
        if chosen.is_empty() {
            return (round, placed);
        }
        placed = after(&placed, chosen.into_iter().flatten());
    }
    panic!("a constant load moves shards for ever");
}

proptest! {
    #[test]
    fn constant_load_converges(cluster in any_cluster()) {
        let (rounds, placed) = settle(&cluster);
        prop_assert!(rounds <= 64, "{rounds}");
        prop_assert!(exchanges(&cluster.0, &placed, &cluster.2, |_| true).is_empty());
    }

    #[test]
    fn exchanges_preserve_shard_counts(cluster in any_cluster()) {
        let (_, placed) = settle(&cluster);
        prop_assert_eq!(counts(&placed), counts(&cluster.1));
        prop_assert!(plan::moves(&cluster.0, &placed).is_empty());
    }

    #[test]
    fn exchanges_respect_limit_and_cooldown((nodes, placed, costs) in any_cluster(), rests in any::<u32>()) {
        let may = |shard: ShardId| rests & (1 << (shard.0 % 32)) == 0;
        let chosen = exchanges(&nodes, &placed, &costs, may);
        prop_assert!(chosen.len() <= EXCHANGES_MAX);
        let mut shards: Vec<ShardId> = chosen.iter().flatten().map(|(shard, _)| *shard).collect();
        prop_assert!(shards.iter().all(|shard| may(*shard)));
        shards.sort_unstable();
        shards.dedup();
        prop_assert_eq!(shards.len(), chosen.len() * 2);
    }

    #[test]
    fn peak_load_never_increases((nodes, placed, costs) in any_cluster()) {
        let busiest = |placed: &[NodeId]| extremes(&loads(&nodes, placed, &costs)).map(|(_, busiest, _)| busiest.relative_work());
        let moved = after(&placed, exchanges(&nodes, &placed, &costs, |_| true).into_iter().flatten());
        prop_assert!(busiest(&moved) <= busiest(&placed));
    }

    /// Forty shards, each cheap enough to allow an even distribution.
    #[test]
    fn fine_grained_load_is_evened_out(parts in prop::collection::vec(20_000_u32..40_000, 40), count in 2_u64..4) {
        let nodes: Vec<EligibleNode> = (1..=count).map(|node| EligibleNode { node: NodeId(node), capacity: 1 }).collect();
        let mut placed: Vec<NodeId> = vec![NodeId(1); 40];
        placed.extend((2..=count).flat_map(|node| vec![NodeId(node); 40]));
        let costs: BTreeMap<ShardId, Cost> = (0..).map(ShardId).zip(parts).collect();
        let cluster = (nodes, placed, costs);
        prop_assert!(is_uneven(&cluster.0, &cluster.1, &cluster.2));
        let (_, placed) = settle(&cluster);
        let (mean, busiest, _) = extremes(&loads(&cluster.0, &placed, &cluster.2)).expect("there are nodes");
        prop_assert!(!is_over(busiest.relative_work(), mean, 120), "{busiest:?} of {mean}");
    }
}

fn two() -> Vec<EligibleNode> {
    [1, 2].map(|node| EligibleNode { node: NodeId(node), capacity: 1 }).into()
}

#[test]
fn expensive_shard_is_swapped_with_cheap_one() {
    let placed = [1, 1, 2, 2].map(NodeId);
    let costs = BTreeMap::from([(ShardId(0), 300_000), (ShardId(1), 200_000), (ShardId(2), 20_000)]);
    assert!(is_uneven(&two(), &placed, &costs));
    let chosen = exchanges(&two(), &placed, &costs, |_| true);
    assert_eq!(chosen, [[(ShardId(0), NodeId(2)), (ShardId(2), NodeId(1))]]);
}

#[test]
fn single_hot_shard_is_not_moved() {
    let costs = BTreeMap::from([(ShardId(0), 900_000)]);
    assert!(is_uneven(&two(), &[1, 2].map(NodeId), &costs));
    assert_eq!(exchanges(&two(), &[1, 2].map(NodeId), &costs, |_| true), Vec::<Exchange>::new());
}

#[test]
fn low_load_is_not_rebalanced() {
    let costs = BTreeMap::from([(ShardId(0), 40_000), (ShardId(1), 40_000)]);
    assert!(!is_uneven(&two(), &[1, 1, 2, 2].map(NodeId), &costs));
    assert_eq!(exchanges(&two(), &[1, 1, 2, 2].map(NodeId), &costs, |_| true), Vec::<Exchange>::new());
}

#[test]
fn load_is_proportional_to_capacity() {
    let nodes = [EligibleNode { node: NodeId(1), capacity: 2 }, EligibleNode { node: NodeId(2), capacity: 1 }];
    let costs = BTreeMap::from([(ShardId(0), 200_000), (ShardId(1), 200_000), (ShardId(2), 200_000)]);
    assert!(!is_uneven(&nodes, &[1, 1, 2].map(NodeId), &costs));
    assert!(is_uneven(&nodes, &[1, 2, 2].map(NodeId), &costs));
}
