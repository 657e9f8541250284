//! Tracks which sessions are valid. Every request needs this, and the result is nearly always cached.
//!
//! The store is the source of truth, and its results are cached for [`CACHE_TTL`]. Sessions ended through this
//! process are remembered for as long as one of their tokens could be valid, and take precedence over the cache. A
//! session is therefore refused as soon as its end is acknowledged, even if a lookup was in flight, and a restart
//! loses nothing.
//!
//! # Invariants
//!
//! * After [`SessionStatuses::ended`] returns, [`SessionStatuses::of`] never finds the session valid.

use std::{collections::HashMap, sync::Arc, time::Duration};

use futures_util::FutureExt as _;
use hubbub_actors::bounded_cache::BoundedCache;
use hubbub_protocol::{
    ids::{DeviceId, UserId},
    time::Timestamp,
};
use hubbub_storage::{BatchLoadError, BatchLoader, Store};
use parking_lot::Mutex;

/// How long a result from the store is cached. A node that ends a session notifies the others at once; if a broken
/// link loses the notification, this bounds how long the session is still served.
const CACHE_TTL: Duration = Duration::from_secs(6);
/// Maximum number of cached sessions: 20 MB at about 100 bytes each.
const CACHED_MAX: u64 = 200_000;
/// How long an ended session is remembered beyond the lifetime of its tokens, in milliseconds. Longer than
/// [`CACHE_TTL`] plus any lookup.
const ENDED_MARGIN_MS: i64 = 120_000;

/// Cached states of sessions.
#[derive(Debug)]
pub struct SessionStatuses {
    read: BatchLoader<DeviceId, UserId>,
    known: BoundedCache<DeviceId, Option<UserId>>,
    ended: Mutex<EndedSessions>,
    token_ms: i64,
}

/// Ended sessions and when they may be forgotten. Each one required a sign-in, which takes about 20 ms of CPU, so
/// two cores can end at most about 100,000 within a token's 15-minute lifetime.
#[derive(Debug, Default)]
struct EndedSessions {
    until: HashMap<DeviceId, Timestamp>,
    sweep_at: usize,
}

impl EndedSessions {
    fn insert(&mut self, sid: DeviceId, until: Timestamp, now: Timestamp) {
        if self.until.len() >= self.sweep_at {
            self.until.retain(|_, until| *until > now);
            self.sweep_at = 1_024.max(self.until.len() * 2);
        }
        self.until.insert(sid, until);
    }
}

impl SessionStatuses {
    /// Creates an empty cache. `access_ttl` is the lifetime of an access token.
    #[must_use]
    pub fn new(store: Arc<dyn Store>, access_ttl: Duration) -> Self {
        Self {
            read: BatchLoader::patient(move |sids| {
                let store = store.clone();
                async move { store.signed_in(&sids).await }.boxed()
            }),
            known: BoundedCache::new(CACHED_MAX).expiring_after(CACHE_TTL),
            ended: Mutex::default(),
            token_ms: i64::try_from(access_ttl.as_millis()).unwrap_or(i64::MAX / 4),
        }
    }

    /// The user of session `sid`; `None` if the session has ended or never existed, or its user is disabled.
    ///
    /// # Errors
    /// A lookup is needed and fails.
    pub async fn of(&self, sid: DeviceId) -> Result<Option<UserId>, BatchLoadError> {
        let user = match self.known.get(&sid) {
            Some(known) => known,
            None => {
                let read = self.read.get(sid).await?;
                self.known.insert(sid, read);
                read
            }
        };
        let ended = self.ended.lock().until.contains_key(&sid);
        Ok(user.filter(|_| !ended))
    }

    /// Remembers that a session has ended; the caller has written it to the store.
    pub fn ended(&self, sid: DeviceId, now: Timestamp) {
        let until = now.plus_ms(self.token_ms.saturating_add(ENDED_MARGIN_MS));
        self.ended.lock().insert(sid, until, now);
    }
}

#[cfg(test)]
mod tests {
    use hubbub_storage::MemStore;

    use super::*;

    #[test]
    fn ended_sessions_are_evicted_after_token_lifetime() {
        let mut ended = EndedSessions::default();
        for number in 0..10_000 {
            let now = Timestamp(number);
            let sid = DeviceId::from_raw(number.unsigned_abs());
            ended.insert(sid, now.plus_ms(100), now);
        }
        assert!(ended.until.len() < 2_048, "{}", ended.until.len());
        assert!(ended.until.contains_key(&DeviceId::from_raw(9_999)));
    }

    #[tokio::test]
    async fn in_flight_lookup_does_not_revive_ended_session() {
        let standing = SessionStatuses::new(Arc::new(MemStore::new()), Duration::from_secs(900));
        let (sid, user) = (DeviceId::from_raw(1), UserId::from_raw(2));
        standing.known.insert(sid, Some(user));
        assert_eq!(standing.of(sid).await.expect("known"), Some(user));
        standing.ended(sid, Timestamp(0));
        // A lookup that read the session before it ended completes afterwards.
        standing.known.insert(sid, Some(user));
        assert_eq!(standing.of(sid).await.expect("known"), None);
    }
}
