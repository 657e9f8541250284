//! Scenario tests of an in-process cluster.

use std::{
    collections::BTreeSet,
    sync::atomic::Ordering,
    time::{Duration, Instant},
};

use crate::members::{TIMEOUT, World, until};
use hubbub_cluster::{
    control::{Answer, Command, MemberState, Refusal, Role, member::FOUNDER},
    raft::Timing,
    runtime::{OperationError, Report, RuntimeTiming},
};
use hubbub_protocol::{
    ids::{Epoch, NodeId},
    ports::Placement as _,
    shard::ShardId,
};

/// Puts the heartbeat timeout beyond [`TIMEOUT`], so that only early detection can mark a node as down.
fn early_detection_only() -> RuntimeTiming {
    RuntimeTiming { silent: 10 * TIMEOUT, ..RuntimeTiming::for_tests() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joined_nodes_share_shards_and_three_vote() {
    let world = World::of(3).await;
    for node in world.ids() {
        let status = world.node(node).status();
        assert_eq!(status.members.len(), 3);
        assert!(
            status.members.iter().all(|member| member.is_up() && (10..=11).contains(&member.shards)),
            "{status:?}"
        );
        assert_eq!(status.voters.len(), 3);
        assert_eq!((status.superseded, status.incarnation), (false, 2));
        until("it is confirmed", async || (!world.node(node).coasting()).then_some(())).await;
        let links = || world.nodes[&node].actors.links.lock().len();
        until("the actors hear of links that came before them", async || (links() == 2).then_some(())).await;
    }
    let slots: Vec<_> = world.ids().into_iter().map(|node| world.node(node).id_slot()).collect();
    assert_eq!(slots, [Some(1), Some(2), Some(3)]);
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dead_owners_shards_fail_over_by_early_detection() {
    let mut world = World::of_with(3, early_detection_only()).await;
    let (leader, dead) = (world.leader().await, world.follower().await);
    let before = world.shards_of(leader, dead);
    world.kill(dead).await;
    world.until_taken(leader, dead, &before).await;
    assert_eq!(world.node(leader).map().members[&dead].state, MemberState::Down);
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dead_leaders_shards_fail_over_after_election() {
    let mut world = World::of_with(3, early_detection_only()).await;
    let dead = world.leader().await;
    let by = world.follower().await;
    let before = world.shards_of(by, dead);
    world.kill(dead).await;
    world.until_taken(by, dead, &before).await;
    assert_ne!(world.leader().await, dead);

    world.start(dead).await;
    world.settled(3).await;
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn overloaded_node_swaps_expensive_shard_and_keeps_count() {
    let world = World::of(3).await;
    let busy = world.follower().await;
    let before = world.shards_of(busy, busy);
    let expensive: Vec<ShardId> = before.keys().copied().take(2).collect();
    world.node(busy).report_costs(expensive.iter().map(|shard| (*shard, 400_000)).collect());
    let after = until("an expensive shard is elsewhere", async || {
        let map = world.node(busy).map();
        let now = world.shards_of(busy, busy);
        (world.moving(&map) == 0 && expensive.iter().any(|shard| !now.contains_key(shard))).then_some(now)
    })
    .await;
    assert_eq!(after.len(), before.len());
    assert_eq!(before.keys().filter(|shard| !after.contains_key(shard)).count(), 1, "one left, and one came");
    // The load is now as even as possible, so nothing else moves.
    tokio::time::sleep(4 * RuntimeTiming::for_tests().uneven_for).await;
    assert_eq!(world.shards_of(busy, busy).into_keys().collect::<Vec<_>>(), after.into_keys().collect::<Vec<_>>());
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn move_waits_for_owner_to_release_shard() {
    let timing = RuntimeTiming { move_timeout: Duration::from_secs(15), ..RuntimeTiming::for_tests() };
    let world = World::of_with(3, timing).await;
    let (from, to) = (world.follower().await, world.leader().await);
    let (shard, epoch) = world.shards_of(to, from).into_iter().next().unwrap();
    let actors = world.nodes[&from].actors.clone();
    actors.release_ms.store(400, Ordering::Relaxed);
    // Members that joined may have got shards from this one.
    actors.released.lock().clear();
    actors.notifications.lock().clear();
    let began = Instant::now();
    world.node(to).move_shard(shard, to, TIMEOUT).await.unwrap();
    let took = began.elapsed();
    assert!((Duration::from_millis(400)..world.timing.move_timeout).contains(&took), "it took {took:?}");
    assert_eq!(*actors.released.lock(), [shard], "asked once");
    // Actors are notified shortly after the map changes.
    let notified =
        || actors.notifications.lock().iter().any(|(reported, place)| *reported == shard && place.owner == to);
    until("the old owner has heard", async || notified().then_some(())).await;
    let reported: Vec<_> = actors
        .notifications
        .lock()
        .iter()
        .filter(|(reported, _)| *reported == shard)
        .map(|(_, place)| *place)
        .collect();
    let reported: Vec<_> = reported.iter().map(|place| (place.owner, place.epoch, place.moving)).collect();
    assert_eq!(reported, [(from, epoch, true), (to, epoch.next(), false)]);
    assert_eq!(world.node(from).fresh_epoch(shard, Epoch(0)).await, None);
    assert!(world.node(to).fresh_epoch(shard, epoch).await > Some(epoch));
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unreleased_shard_moves_after_timeout() {
    let world = World::of(3).await;
    let (from, to) = (world.follower().await, world.leader().await);
    let shard = *world.shards_of(to, from).keys().next().unwrap();
    world.nodes[&from].actors.release_ms.store(60_000, Ordering::Relaxed);
    let began = Instant::now();
    world.node(from).move_shard(shard, to, TIMEOUT).await.unwrap();
    let took = began.elapsed();
    let within = world.timing.move_timeout;
    assert!((within..8 * within).contains(&took), "it took {took:?}");
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restarted_node_keeps_shards_at_fresh_epochs() {
    let mut world = World::of(3).await;
    let (leader, node) = (world.leader().await, world.follower().await);
    let mut before = world.shards_of(leader, node);
    for _ in 0..3 {
        for (shard, epoch) in &before {
            assert!(world.node(node).fresh_epoch(*shard, Epoch(0)).await >= Some(*epoch));
        }
        let given = world.shards_of(leader, node);
        world.kill(node).await;
        world.start(node).await;
        let first = *given.keys().next().unwrap();
        // Asked at once, before the start is registered.
        let fresh = world.node(node).fresh_epoch(first, Epoch(0)).await;
        assert!(fresh > Some(given[&first]), "{fresh:?} after {given:?}");
        assert!(world.node(node).ready(TIMEOUT).await);
        let after = world.shards_of(node, node);
        assert_eq!(after.keys().collect::<Vec<_>>(), given.keys().collect::<Vec<_>>());
        assert!(after.iter().all(|(shard, epoch)| *epoch > given[shard]));
        before = after;
    }
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_epoch_requests_are_unique_and_above_fence() {
    let world = World::of(3).await;
    let node = world.follower().await;
    let cluster = world.node(node);
    let before = world.shards_of(node, node);
    let shards: Vec<ShardId> = before.keys().copied().collect();
    let mut requests = tokio::task::JoinSet::new();
    for round in 0..5_u64 {
        for shard in &shards {
            let (cluster, shard, stored) = (cluster.clone(), *shard, Epoch(round * 100));
            requests.spawn(async move { (shard, stored, cluster.fresh_epoch(shard, stored).await) });
        }
    }
    let mut given = BTreeSet::new();
    for (shard, stored, epoch) in requests.join_all().await {
        let epoch = epoch.expect("the shard is ours");
        assert!(epoch > stored, "{epoch} is not above {stored}");
        assert!(given.insert((shard, epoch)), "epoch {epoch} of shard {shard} was given twice");
    }
    assert_eq!(given.len(), shards.len() * 5);
    let other = world.leader().await;
    assert_eq!(world.node(other).fresh_epoch(shards[0], Epoch(0)).await, None, "it is not the leader's");
    let reported = world.nodes[&node].actors.notifications.lock().clone();
    let asked_for =
        reported.iter().filter(|(shard, place)| before.get(shard).is_some_and(|old| place.epoch > *old));
    assert_eq!(asked_for.count(), 0, "the actors are not told of what they asked for");
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn partitioned_node_coasts_loses_shards_and_rejoins() {
    let world = World::of(3).await;
    let (leader, lost) = (world.leader().await, world.follower().await);
    let before = world.shards_of(leader, lost);
    for node in world.ids() {
        world.network.cut(lost, node);
    }
    world.until_taken(leader, lost, &before).await;
    assert_eq!(world.shards_of(lost, lost).len(), before.len(), "nobody could tell it");
    until("it coasts", async || world.node(lost).coasting().then_some(())).await;
    assert!(!world.node(leader).coasting());
    let refused = world.node(lost).propose(Command::Finalize { version: 1 }).await;
    assert!(refused.is_err(), "{refused:?}");

    world.network.heal();
    world.settled(3).await;
    until("it is confirmed", async || (!world.node(lost).coasting()).then_some(())).await;
    let after = world.shards_of(lost, lost);
    assert!(after.iter().all(|(shard, epoch)| before.get(shard).is_none_or(|old| epoch > old)));
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn partitioned_leader_extends_no_leases_and_renews_no_epochs() {
    let world = World::of(3).await;
    let old = world.leader().await;
    let shard = *world.shards_of(old, old).keys().next().unwrap();
    for node in world.ids() {
        world.network.cut(old, node);
    }
    until("it coasts", async || world.node(old).coasting().then_some(())).await;
    assert_eq!(world.node(old).fresh_epoch(shard, Epoch(1_000)).await, None, "nobody can say");
    let others: Vec<NodeId> = world.ids().into_iter().filter(|node| *node != old).collect();
    until("the others have given it up", async || {
        let map = world.node(others[0]).map();
        (map.members[&old].state == MemberState::Down && map.shards_of(old) == 0).then_some(())
    })
    .await;
    assert!(others.iter().all(|node| !world.node(*node).coasting()));
    world.network.heal();
    world.settled(3).await;
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn workers_serve_shards_and_get_map_without_leader() {
    let mut world = World::of(3).await;
    for number in [4, 5] {
        world.join(number, Role::Worker).await;
    }
    world.settled(3).await;
    let workers: Vec<NodeId> = world.ids().split_off(3);
    for worker in &workers {
        let status = world.node(*worker).status();
        assert_eq!((status.last_index, status.voters.len()), (0, 3), "it takes no part in Raft and knows who does");
        let (shard, epoch) = world.shards_of(*worker, *worker).into_iter().next().unwrap();
        assert_eq!(world.node(*worker).fresh_epoch(shard, Epoch(0)).await, Some(epoch));
        assert!(world.node(*worker).fresh_epoch(shard, Epoch(70)).await > Some(Epoch(70)));
    }
    let leader = world.leader().await;
    world.network.cut(leader, workers[0]);
    let leave = |leaving| Command::Leave { node: workers[1], leaving };
    let reported = world.node(workers[1]).propose(leave(true)).await;
    assert_eq!(reported, Ok(Answer::Done), "a worker proposes through the leader");
    until("a worker without the leader hears of it", async || {
        (world.node(workers[0]).map().members[&workers[1]].state == MemberState::Draining).then_some(())
    })
    .await;
    assert_eq!(world.node(workers[1]).propose(leave(false)).await, Ok(Answer::Done));
    world.network.heal();
    world.settled(3).await;
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drained_node_owns_nothing_until_undrained() {
    let world = World::of(3).await;
    let (leader, node) = (world.leader().await, world.follower().await);
    world.node(leader).drain(node, TIMEOUT).await.unwrap();
    assert!(world.shards_of(leader, node).is_empty());
    assert_eq!(world.node(leader).map().members[&node].state, MemberState::Draining);
    tokio::time::sleep(world.timing.stable * 3).await;
    assert!(world.shards_of(leader, node).is_empty(), "it stays drained");
    world.node(node).undrain(node).await.unwrap();
    world.settled(3).await;
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leaving_leader_hands_over_and_rejoins() {
    let mut world = World::of(3).await;
    let leaves = world.leader().await;
    let epochs = world.shards_of(leaves, leaves);
    world.nodes[&leaves].actors.released.lock().clear();
    world.node(leaves).leave(TIMEOUT).await.unwrap();
    let next = until("another leads", async || {
        world.nodes.iter().find(|(node, held)| **node != leaves && held.cluster.is_leader()).map(|(node, _)| *node)
    })
    .await;
    assert!(world.shards_of(next, leaves).is_empty());
    let released: BTreeSet<ShardId> = world.nodes[&leaves].actors.released.lock().iter().copied().collect();
    assert_eq!(released, epochs.into_keys().collect(), "each was let go, none was taken");
    world.kill(leaves).await;
    world.start(leaves).await;
    world.settled(3).await;
    world.end().await;
}

/// Regression test: when stopping a whole cluster, the last node took half a minute.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn last_node_leaves_without_handover() {
    let world = World::of(3).await;
    let last = world.leader().await;
    for node in world.ids().into_iter().filter(|node| *node != last) {
        world.node(node).leave(TIMEOUT).await.unwrap();
    }
    assert_eq!(world.node(last).leave(TIMEOUT).await, Ok(()));
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removed_node_is_refused_and_loses_vote() {
    let world = World::of(3).await;
    let (leader, node) = (world.leader().await, world.follower().await);
    world.node(leader).remove(node, TIMEOUT).await.unwrap();
    until("its vote is gone and nobody is linked to it", async || {
        let others = world.nodes.iter().filter(|(id, _)| **id != node);
        let voteless = !world.node(leader).status().voters.contains(&node);
        let linked =
            others.flat_map(|(_, held)| held.cluster.status().peers).any(|peer| peer.node == node && peer.linked);
        (voteless && !linked).then_some(())
    })
    .await;
    let gone = world.node(leader).drain(node, TIMEOUT).await;
    assert_eq!(gone, Err(OperationError::Refused(Refusal::NoSuchNode(node))));
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn founder_can_be_removed_from_two_node_cluster() {
    let mut world = World::of_one().await;
    let second = world.join(2, Role::Voter).await;
    world.settled(1).await;
    world.node(second).remove(FOUNDER, TIMEOUT).await.unwrap();
    until("the second leads alone", async || {
        let status = world.node(second).status();
        (status.leader == Some(second) && status.members.len() == 1).then_some(())
    })
    .await;
    assert_eq!(world.shards_of(second, second).len(), 32);
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn storage_failure_moves_shards_until_recovery() {
    let world = World::of(3).await;
    let (leader, node) = (world.leader().await, world.follower().await);
    let report = |storage_ok| Report { storage_ok, load: hubbub_cluster::runtime::Load::default() };
    world.node(node).report(report(false));
    until("it owns nothing", async || world.shards_of(leader, node).is_empty().then_some(())).await;
    world.node(node).report(report(true));
    world.settled(3).await;
    world.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn heavy_default_timing_meets_failover_targets() {
    let timing = RuntimeTiming {
        stable: Duration::from_millis(400),
        rest: Duration::from_millis(200),
        moves_per_second: 1_000,
        ..RuntimeTiming::default()
    };
    let mut world = World::of_one_with(timing, Timing::default()).await;
    for number in [2, 3] {
        world.join(number, Role::Voter).await;
    }
    world.settled(3).await;
    for (leads, within_ms) in [(false, 2_300), (true, 4_300)] {
        let (leader, follower) = (world.leader().await, world.follower().await);
        let (by, dead) = if leads { (follower, leader) } else { (leader, follower) };
        let before = world.shards_of(by, dead);
        world.kill(dead).await;
        let died = Instant::now();
        world.until_taken(by, dead, &before).await;
        let took = died.elapsed();
        assert!(took < Duration::from_millis(within_ms), "it took {took:?}");
        world.start(dead).await;
        world.settled(3).await;
    }
    world.end().await;
}
