//! Resume hints: a cached copy of a session's subscriptions, so that a node can prefetch room metadata during a
//! takeover.
//!
//! # Invariants
//!
//! * A session is restored from its previous node or the store, never from a hint. A stale hint only makes prefetching
//!   less effective.
//! * The metadata itself comes from the store, and permissions are checked against it.

use std::collections::HashMap;

use bytes::Bytes;
use hubbub_protocol::ids::SessionId;
use hubbub_storage::{Hint, HintCache, metadata::ResumeState};
use parking_lot::Mutex;

/// Limit on pending hints: at about 500 bytes each, 5 MB. Further ones are dropped.
const WAITING_MAX: usize = 10_000;
/// Hints per cache write; at 500 bytes each they fit its size limit.
const PUT_MAX: usize = 256;
/// Cache writes per one-second round; the rest wait.
const PUTS_MAX: usize = 16;

/// Hints waiting to be written to the cache.
#[derive(Debug, Default)]
pub(crate) struct Hints(Mutex<HashMap<SessionId, Bytes>>);

impl Hints {
    /// Queues saved states for the next round.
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

    /// Writes pending hints to the cache. Failed writes are not retried.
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
