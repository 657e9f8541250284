//! Resume hints: what a session followed when that was last saved, so that a node to which its client comes back can
//! read the metadata of those rooms while it still asks who has the session.
//!
//! # Invariants
//!
//! * A hint is never what a session is restored from: that is with the node that has the session, or in the store. A
//!   hint that is old names rooms whose metadata is read in vain, or not early.
//! * The metadata itself comes from the store, and permissions are checked against it.

use std::collections::HashMap;

use bytes::Bytes;
use hubbub_protocol::ids::SessionId;
use hubbub_storage::{Hint, HintCache, metadata::ResumeState};
use parking_lot::Mutex;

/// Hints that wait to be put: at about 500 bytes each, 5 MB. Past it the newest are left out.
const WAITING_MAX: usize = 10_000;
/// Hints put by one call: of 500 bytes each, within what a call may put.
const PUT_MAX: usize = 256;
/// Puts of one round, which comes every second; the rest waits.
const PUTS_MAX: usize = 16;

/// Hints that wait to be put.
#[derive(Debug, Default)]
pub(crate) struct Hints(Mutex<HashMap<SessionId, Bytes>>);

impl Hints {
    /// Keeps what was saved for the next round.
    pub(crate) fn saved(&self, cache: &dyn HintCache, states: Vec<ResumeState>) {
        if !cache.status().configured {
            return;
        }
        let mut waiting = self.0.lock();
        for ResumeState { session, state, .. } in states {
            if waiting.len() < WAITING_MAX || waiting.contains_key(&session) {
                waiting.insert(session, state.into());
            }
        }
    }

    /// Puts what waits. What is not kept is left out: it is a hint.
    pub(crate) async fn put(&self, cache: &dyn HintCache) {
        for _ in 0..PUTS_MAX {
            let hints = self.take();
            if hints.is_empty() || cache.put(&hints).await.is_none() {
                return;
            }
        }
    }

    fn take(&self) -> Vec<(Hint, Bytes)> {
        let mut waiting = self.0.lock();
        let some: Vec<SessionId> = waiting.keys().copied().take(PUT_MAX).collect();
        let taken =
            some.into_iter().filter_map(|session| Some((Hint::Session(session), waiting.remove(&session)?)));
        taken.collect()
    }
}
