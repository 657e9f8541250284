//! Checks the lease model and its mutants.

use hubbub_models::{
    lease::{CONFIRMED, EXTENDED, FOUND_DEAD, Lease, Mutant, NOT_DEAD},
    search::{search, shortest_path},
};

/// The search depth: two more than the longest counterexample below.
const STEPS_MAX: usize = 12;

fn steps_to(property: &'static str, mutant: Mutant) -> usize {
    shortest_path(&Lease { mutant }, property, STEPS_MAX).len()
}

#[test]
fn deposed_leader_extends_no_lease() {
    let found = search(&Lease { mutant: Mutant::None });
    assert_eq!(found.names, [EXTENDED, FOUND_DEAD]);
}

#[test]
fn missing_quorum_round_lets_deposed_leader_confirm() {
    assert_eq!(steps_to(CONFIRMED, Mutant::NoRound), 3);
    assert_eq!(steps_to(NOT_DEAD, Mutant::NoRound), 6);
}

#[test]
fn heartbeat_joining_running_round_is_unsafe() {
    assert_eq!(steps_to(CONFIRMED, Mutant::JoinsRunningRound), 8);
}

#[test]
fn lease_counted_from_response_outlasts_failure_timeout() {
    assert_eq!(steps_to(NOT_DEAD, Mutant::CountsFromAnswer), 8);
}

#[test]
fn hasty_new_leader_declares_live_node_dead() {
    assert_eq!(steps_to(NOT_DEAD, Mutant::HastyLeader), 9);
}
