//! Checks linearizability of the append model and its mutants.

use hubbub_models::{
    append::Mutant,
    linear::{LINEAR, Linear, READ_BOTH},
    search::{search, shortest_path},
};

/// The search depth: two more than the longest counterexample below.
const STEPS_MAX: usize = 11;

fn steps_to_a_fault(mutant: Mutant) -> usize {
    shortest_path(&Linear { mutant }, LINEAR, STEPS_MAX).len()
}

#[test]
fn history_is_linearizable() {
    assert_eq!(search(&Linear { mutant: Mutant::None }).names, [READ_BOTH]);
}

#[test]
fn ack_before_commit_causes_stale_read() {
    assert_eq!(steps_to_a_fault(Mutant::AckBeforeCommit), 5);
}

#[test]
fn duplicate_message_breaks_linearizability() {
    assert_eq!(steps_to_a_fault(Mutant::NoDedupe), 7);
}

#[test]
fn late_append_displaces_acknowledged_message() {
    assert_eq!(steps_to_a_fault(Mutant::LateStatement), 9);
}
