//! Checks the handoff model and its mutants.

use hubbub_models::{
    handoff::{ALL_MOVED, Design, Handoff, IN_ORDER, KEPT, LATE},
    search::{search, shortest_path},
};

/// The search depth: two more than the longest counterexample below.
const STEPS_MAX: usize = 17;

fn steps_to(property: &'static str, design: Design) -> usize {
    shortest_path(&Handoff::new(design), property, STEPS_MAX).len()
}

#[test]
fn move_keeps_messages_once_and_in_order() {
    let found = search(&Handoff::new(Design::WHOLE));
    assert_eq!(found.names, [ALL_MOVED, LATE]);
}

#[test]
fn fence_holds_without_draining() {
    let found = search(&Handoff::new(Design { waits: false, ..Design::WHOLE }));
    assert_eq!(found.names, [ALL_MOVED, LATE]);
}

#[test]
fn missing_drain_and_fence_lose_message() {
    let design = Design { waits: false, fence: false, ends_silent_moves: false, ..Design::WHOLE };
    assert_eq!(steps_to(KEPT, design), 12);
}

#[test]
fn silent_owner_without_fence_loses_message() {
    assert_eq!(steps_to(KEPT, Design { fence: false, ..Design::WHOLE }), 10);
}

#[test]
fn overlapping_batches_reorder_messages() {
    assert_eq!(steps_to(IN_ORDER, Design { one_batch: false, ..Design::WHOLE }), 7);
}

#[test]
fn cancelled_move_without_fence_loses_message() {
    let design = Design { fence: false, ends_silent_moves: false, ..Design::WHOLE };
    assert_eq!(steps_to(KEPT, design), 15);
}
