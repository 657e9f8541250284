//! The append as its clients see it: one log, whatever happens behind it; and what they see of a broken design.

use hubbub_models::{
    append::Mutant,
    linear::{LINEAR, Linear, READ_BOTH},
    search::{search, shortest_way},
};

/// Most steps to a fault: two more than the longest of the ways below.
const STEPS_MAX: usize = 11;

fn steps_to_a_fault(mutant: Mutant) -> usize {
    shortest_way(&Linear { mutant }, LINEAR, STEPS_MAX).len()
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
