//! Tests when exchanges are delayed, using plain values.

use std::time::Duration;

use super::*;
use crate::{
    control::{
        Command,
        samples::{self, apply},
    },
    runtime::cost_reports::{CostReports, REPORT_AGE_MAX},
};

/// Two nodes that each own four of the eight shards, with no moves pending.
fn two_nodes() -> Control {
    let mut control = Control::default();
    for (index, command) in
        [(10, samples::bootstrap()), (11, samples::create_token(5, 3)), (12, samples::join(5, 2))]
    {
        apply(&mut control, index, command);
    }
    apply(&mut control, 13, samples::up(10));
    apply(&mut control, 14, samples::up(12));
    let moves = plan::plan(&control).balance;
    let ended = moves.iter().map(|begun| (begun.shard, begun.epoch)).collect();
    apply(&mut control, 15, Command::BeginMoves { moves });
    apply(&mut control, 16, Command::FinishMoves { shards: ended });
    control
}

/// All the work is in two shards of the first node.
fn uneven(control: &Control) -> BTreeMap<ShardId, Cost> {
    let owner = control.shards[0].owner;
    let its = (0..).map(ShardId).zip(&control.shards).filter(|(_, place)| place.owner == owner);
    its.take(2).map(|(shard, _)| (shard, 300_000)).collect()
}

#[test]
fn imbalance_must_persist_before_each_exchange() {
    let (control, start) = (two_nodes(), Instant::now());
    let (costs, timing) = (uneven(&control), RuntimeTiming::default());
    let mut balancer = Balancer::default();
    let at = |seconds| start + Duration::from_secs(seconds);
    assert!(balancer.choose(&control, &costs, &timing, at(0)).is_empty());
    assert!(balancer.choose(&control, &BTreeMap::new(), &timing, at(59)).is_empty(), "it has passed");
    assert!(balancer.choose(&control, &costs, &timing, at(61)).is_empty(), "and counts from here");
    assert!(balancer.choose(&control, &costs, &timing, at(120)).is_empty());
    let moves = balancer.choose(&control, &costs, &timing, at(121));
    assert_eq!(moves.len(), 2, "{moves:?}");
    assert!(moves.iter().any(|chosen| costs.contains_key(&chosen.shard)));
    assert!(balancer.choose(&control, &costs, &timing, at(122)).is_empty());
    // If the costs stay the same, the other busy shard may move, but never the one that just did.
    let again = balancer.choose(&control, &costs, &timing, at(183));
    assert!(again.iter().all(|chosen| !moves.iter().any(|before| before.shard == chosen.shard)), "{again:?}");
}

#[test]
fn only_fresh_cost_reports_from_owners_count() {
    let (control, now) = (two_nodes(), Instant::now());
    let (shard, owner) = (ShardId(0), control.shards[0].owner);
    let other = control.members.keys().copied().find(|node| *node != owner).expect("there are two");
    let reports = CostReports::default();
    reports.0.lock().insert(other, (now, vec![(shard, 7)]));
    assert_eq!(reports.costs(&control, now), BTreeMap::new());
    reports.0.lock().insert(owner, (now, vec![(shard, 9)]));
    assert_eq!(reports.costs(&control, now), BTreeMap::from([(shard, 9)]));
    assert_eq!(reports.costs(&control, now + REPORT_AGE_MAX), BTreeMap::new());
}
