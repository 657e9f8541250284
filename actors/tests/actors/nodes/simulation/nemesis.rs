//! Fault injection for links, nodes, streams and the store, plus shard moves and kicks.

use std::{sync::Arc, time::Duration};

use hubbub_storage::mem::AppendFault;
use tokio::time::{Instant, sleep, timeout};

use super::{Phase, Trial, VICTIM, oracle::Kicked};
use crate::nodes::dice::Dice;

const APPEND_FAULTS: [AppendFault; 5] = [
    AppendFault::FailBefore,
    AppendFault::FailAfter,
    AppendFault::AmbiguousBefore,
    AppendFault::AmbiguousAfter,
    AppendFault::TakenOver,
];
/// Timeout for a kick or a rejoin.
const MEMBERSHIP_TIMEOUT: Duration = Duration::from_secs(20);

/// Repeatedly injects and clears one or two faults.
pub(super) async fn strike(trial: Arc<Trial>, mut dice: Dice) {
    while trial.phase() == Phase::Broken {
        trial.something_is_broken(true);
        let (first, second) = (dice.fork(), dice.fork());
        if dice.one_in(3) {
            tokio::join!(one_fault(&trial, first), one_fault(&trial, second));
        } else {
            one_fault(&trial, first).await;
        }
        trial.something_is_broken(false);
        sleep(dice.ms(200, 4_000)).await;
    }
}

async fn one_fault(trial: &Trial, mut dice: Dice) {
    let nodes = &trial.nodes;
    match dice.below(8) {
        0 | 1 => isolate(trial, dice).await,
        2 => {
            let one = 1 + dice.below(trial.count);
            let other = 1 + (one + dice.below(trial.count - 1)) % trial.count;
            trial.note(|| format!("the link of {one} and {other} is cut"));
            nodes.cut(one, other, true);
            sleep(dice.ms(50, 7_000)).await;
            nodes.cut(one, other, false);
            trial.note(|| format!("the link of {one} and {other} stands again"));
        }
        3 => {
            let node = 1 + dice.below(trial.count);
            trial.note(|| format!("the streams to {node} are full"));
            nodes.fill(node, true);
            sleep(dice.ms(50, 2_000)).await;
            nodes.fill(node, false);
            trial.note(|| format!("the streams to {node} have room"));
        }
        4 => {
            trial.note(|| "appends are held".into());
            nodes.store.faults().hold_appends();
            sleep(dice.ms(50, 2_500)).await;
            nodes.store.faults().release_appends();
            trial.note(|| "appends go on".into());
        }
        5 => {
            trial.note(|| "the store answers late".into());
            let by = dice.ms(100, 3_000);
            nodes.slow_store(by);
            sleep(dice.ms(50, 4_000)).await;
            nodes.slow_store(Duration::ZERO);
            // Let the operations that were already delayed finish.
            sleep(by).await;
            trial.note(|| "the store answers in time".into());
        }
        6 => {
            trial.note(|| "reads fail".into());
            nodes.store.faults().fail_reads(true);
            let time = dice.ms(20, 2_500);
            trial.state.lock().reads_fail_until = Some(Instant::now() + time);
            sleep(time).await;
            nodes.store.faults().fail_reads(false);
            trial.note(|| "reads succeed".into());
        }
        _ => {
            for _ in 0..=dice.below(4) {
                let fault = dice.pick(&APPEND_FAULTS);
                trial.note(|| format!("an append meets {fault:?}"));
                nodes.store.faults().next_append(fault);
                sleep(dice.ms(20, 600)).await;
            }
        }
    }
}

/// Partitions a node. Its shards fail over after a while, and it detects the partition unless that heals first.
async fn isolate(trial: &Trial, mut dice: Dice) {
    let node = 1 + dice.below(trial.count);
    if !trial.isolates(node) {
        return;
    }
    trial.note(|| format!("{node} is cut off"));
    trial.nodes.isolate(node);
    sleep(dice.ms(300, 2_000)).await;
    if !dice.one_in(4) {
        trial.note(|| format!("the shards of {node} are given away"));
        // Fork, so that the varying number of shards does not affect later random draws.
        let mut heirs = dice.fork();
        trial.nodes.fail_over(node, || trial.any_node(&mut heirs));
    }
    // Within 4 s of silence a node knows that its links are broken.
    sleep(dice.ms(100, 2_000)).await;
    if dice.one_in(2) {
        trial.nodes.notices(node);
        sleep(dice.ms(100, 5_000)).await;
    }
    // A new link replaces the old one, so the node notices the break now at the latest.
    trial.nodes.notices(node);
    trial.nodes.rejoin(node);
    trial.rejoins(node);
    trial.note(|| format!("{node} is back"));
}

/// Moves rooms, mostly gracefully.
pub(super) async fn move_rooms(trial: Arc<Trial>, mut dice: Dice) {
    while trial.phase() == Phase::Broken {
        sleep(dice.ms(100, 2_500)).await;
        let (room, to) = (dice.pick(&trial.rooms), trial.any_node(&mut dice));
        if trial.is_isolated(trial.nodes.owner(room).0) {
            continue;
        }
        if dice.one_in(5) {
            trial.note(|| format!("{room} is taken to {to}"));
            trial.nodes.give(room, to);
        } else {
            trial.note(|| format!("{room} moves to {to}"));
            trial.nodes.hand_over(room, to).await;
        }
    }
}

/// Repeatedly kicks and readmits a user.
pub(super) async fn kick(trial: Arc<Trial>, mut dice: Dice) {
    let (ada, victim, community) = (trial.people[0], trial.people[VICTIM], trial.community);
    while trial.phase() == Phase::Broken {
        sleep(dice.ms(1_000, 4_000)).await;
        let patient = dice.one_in(2);
        while patient && !trial.is_quiet() && trial.phase() == Phase::Broken {
            sleep(Duration::from_millis(100)).await;
        }
        let (clean, changes) = (trial.is_quiet(), trial.changes());
        trial.bar(true);
        let world = trial.node(trial.any_node(&mut dice));
        let members = world.communities.members();
        let removed = members.remove_member(ada, community, victim.user, None);
        let removed = timeout(MEMBERSHIP_TIMEOUT, removed).await.is_ok_and(|removed| removed.is_ok());
        if removed {
            let clean = clean && trial.changes() == changes;
            trial.note(|| format!("person {VICTIM} is thrown out (clean: {clean})"));
            let kicked = Kicked { who: VICTIM, heads: trial.inspect(), at: Instant::now(), clean };
            trial.oracle.lock().kicked = Some(kicked);
            sleep(dice.ms(500, 9_000)).await;
            trial.oracle.lock().kicked = None;
        }
        loop {
            let world = trial.node(trial.any_node(&mut dice));
            let joined = timeout(MEMBERSHIP_TIMEOUT, world.communities.members().join(victim, community)).await;
            if joined.is_ok_and(|joined| joined.is_ok()) {
                break;
            }
            sleep(Duration::from_millis(250)).await;
        }
        trial.note(|| format!("person {VICTIM} is a member again"));
        trial.bar(false);
    }
}
