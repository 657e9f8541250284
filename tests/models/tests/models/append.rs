//! Checks the append model and its mutants.

use hubbub_models::{
    append::{Append, BOTH_ACKED, FENCE_REFUSED, FENCED, FRESH, Mutant, ONCE, READABLE, WHOLE_HEAD},
    search::{search, shortest_path},
};

/// The search depth: two more than the longest counterexample below.
const STEPS_MAX: usize = 12;

fn steps_to(property: &'static str, mutant: Mutant) -> usize {
    shortest_path(&Append { mutant }, property, STEPS_MAX).len()
}

#[test]
fn design_keeps_every_promise() {
    let found = search(&Append { mutant: Mutant::None });
    assert_eq!(found.names, [FENCE_REFUSED, BOTH_ACKED]);
}

#[test]
fn ack_before_commit_loses_message() {
    assert_eq!(steps_to(READABLE, Mutant::AckBeforeCommit), 4);
}

#[test]
fn missing_deduplication_stores_retry_twice() {
    assert_eq!(steps_to(ONCE, Mutant::NoDedupe), 7);
}

#[test]
fn missing_epoch_check_lets_former_owner_append() {
    assert_eq!(steps_to(FENCED, Mutant::NoEpochCheck), 7);
    assert_eq!(steps_to(READABLE, Mutant::NoEpochCheck), 10);
}

#[test]
fn reused_epoch_loses_acknowledged_message() {
    assert_eq!(steps_to(FRESH, Mutant::SameEpoch), 4);
    assert_eq!(steps_to(READABLE, Mutant::SameEpoch), 10);
}

#[test]
fn statement_landing_after_resolution_loses_message() {
    assert_eq!(steps_to(READABLE, Mutant::LateStatement), 8);
}

#[test]
fn missing_head_check_is_covered_by_fence_and_primary_key() {
    let found = search(&Append { mutant: Mutant::NoHeadCheck });
    assert_eq!(found.names, [FENCE_REFUSED, BOTH_ACKED]);
}

#[test]
fn stale_head_is_safe_if_no_response_is_lost() {
    let found = search(&Append { mutant: Mutant::StaleHead });
    assert_eq!(found.names, [FENCE_REFUSED, WHOLE_HEAD, BOTH_ACKED]);
}

#[test]
fn stale_head_loses_message_when_append_is_resolved() {
    assert_eq!(steps_to(READABLE, Mutant::StaleHeadResolved), 10);
}
