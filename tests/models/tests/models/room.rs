//! Checks the room model and its mutants.

use hubbub_models::{
    room::{ALL_ACKED, FOUND, Mutant, ONCE, READABLE, Room},
    search::{search, shortest_path},
};

/// The search depth: two more than the longest counterexample below.
const STEPS_MAX: usize = 9;

fn steps_to(property: &'static str, mutant: Mutant) -> usize {
    shortest_path(&Room { mutant }, property, STEPS_MAX).len()
}

#[test]
fn rules_keep_every_promise() {
    assert_eq!(search(&Room { mutant: Mutant::None }).names, [FOUND, ALL_ACKED]);
}

#[test]
fn successor_without_recent_keys_stores_duplicate() {
    assert_eq!(steps_to(ONCE, Mutant::NoKeysLoaded), 4);
}

#[test]
fn expired_key_without_lookup_stores_duplicate() {
    assert_eq!(steps_to(ONCE, Mutant::NoSearch), 6);
}

#[test]
fn operation_outlasting_key_window_stores_duplicate() {
    assert_eq!(steps_to(ONCE, Mutant::NoTimeout), 7);
}

#[test]
fn ack_on_accept_loses_message() {
    assert_eq!(steps_to(READABLE, Mutant::AckAtAccept), 1);
}

#[test]
fn retry_acknowledged_before_commit_loses_message() {
    assert_eq!(steps_to(READABLE, Mutant::AckRepeatAtOnce), 2);
}
