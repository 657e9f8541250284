//! Checks the join model and its mutants.

use hubbub_models::{
    join::{ALL_USED, CAME_BACK, Join, Mutant, NEW_NUMBERS, SAME_NUMBER, WITHIN_USES},
    search::{search, shortest_path},
};

/// The search depth: two more than the longest counterexample below.
const STEPS_MAX: usize = 5;

fn steps_to(property: &'static str, mutant: Mutant) -> usize {
    shortest_path(&Join { mutant }, property, STEPS_MAX).len()
}

#[test]
fn token_admits_its_quota_with_unique_numbers() {
    let found = search(&Join { mutant: Mutant::None });
    assert_eq!(found.names, [CAME_BACK, ALL_USED]);
}

#[test]
fn unrecorded_token_uses_admit_too_many() {
    assert_eq!(steps_to(WITHIN_USES, Mutant::UsesForgotten), 3);
}

#[test]
fn numbers_not_from_log_index_repeat() {
    assert_eq!(steps_to(NEW_NUMBERS, Mutant::IndexRepeated), 2);
}

#[test]
fn retry_with_new_key_joins_as_new_node() {
    assert_eq!(steps_to(SAME_NUMBER, Mutant::KeyForgotten), 2);
}
