//! The snapshots of sessions: written behind, in one transaction for all sessions that have changed.
//!
//! A crash loses at most the last [`HubConfig::write_behind_interval`] of subscription changes. Such a room is missing
//! until the client resubscribes or names it in its cursors; no event is lost.
//!
//! [`HubConfig::write_behind_interval`]: crate::env::HubConfig::write_behind_interval

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use futures_util::FutureExt as _;
use hubbub_protocol::{
    ids::{RoomId, SessionId, UserId},
    op::Mode,
    time::Timestamp,
};
use hubbub_storage::{BatchLoadError, BatchLoader, Hint, StoreError, metadata::ResumeState};
use parking_lot::Mutex;

use super::{hints::Hints, snapshot::Snapshot};
use crate::env::Env;

/// Snapshots written in one transaction.
const FLUSH_MAX: usize = 2_000;
/// How long a snapshot is kept after its session was last seen: 30 days, in milliseconds.
pub const KEEP_MS: i64 = 30 * 24 * 3_600 * 1_000;

/// Snapshots that have changed since they were last written.
#[derive(Debug, Default)]
pub struct Pending(Mutex<HashMap<SessionId, (UserId, Snapshot)>>);

impl Pending {
    /// Queues a snapshot for the next flush.
    pub fn put(&self, session: SessionId, user: UserId, snapshot: Snapshot) {
        self.0.lock().insert(session, (user, snapshot));
    }

    /// Changes a session's subscriptions and queues the snapshot. The queued copy is dropped first, so the room map is
    /// cloned at most once per flush rather than once per change.
    pub fn change(
        &self,
        session: SessionId,
        user: UserId,
        snapshot: &mut Snapshot,
        change: impl FnOnce(&mut BTreeMap<RoomId, Mode>),
    ) {
        let mut pending = self.0.lock();
        pending.remove(&session);
        change(Arc::make_mut(&mut snapshot.rooms));
        pending.insert(session, (user, snapshot.clone()));
    }

    /// A snapshot that is not written yet.
    #[must_use]
    pub fn get(&self, session: SessionId) -> Option<Snapshot> {
        self.0.lock().get(&session).map(|(_, snapshot)| snapshot.clone())
    }

    /// Discards a pending snapshot.
    pub fn remove(&self, session: SessionId) {
        self.0.lock().remove(&session);
    }

    fn take_some(&self) -> Vec<(SessionId, (UserId, Snapshot))> {
        let mut pending = self.0.lock();
        let sessions: Vec<SessionId> = pending.keys().take(FLUSH_MAX).copied().collect();
        sessions.into_iter().filter_map(|session| Some((session, pending.remove(&session)?))).collect()
    }

    /// Requeues unwritten snapshots, unless newer ones are queued.
    fn put_back(&self, taken: Vec<(SessionId, (UserId, Snapshot))>) {
        let mut pending = self.0.lock();
        for (session, snapshot) in taken {
            pending.entry(session).or_insert(snapshot);
        }
    }
}

/// The snapshots of sessions: those to be written, those in the store, and hints of them in the cache.
#[derive(Debug)]
pub struct Snapshots {
    env: Arc<Env>,
    pub(super) pending: Pending,
    stored: BatchLoader<SessionId, Arc<ResumeState>>,
    hints: Hints,
}

impl Snapshots {
    pub(crate) fn new(env: Arc<Env>) -> Self {
        let store = env.store.clone();
        let stored = BatchLoader::new(move |sessions| {
            let store = store.clone();
            async move {
                let states = store.resume_states(&sessions).await?.into_iter();
                Ok(states.map(|state| (state.session, Arc::new(state))).collect())
            }
            .boxed()
        });
        Self { env, pending: Pending::default(), stored, hints: Hints::default() }
    }

    /// Reads the snapshot of a session from the store, with the time when it was written.
    pub(super) async fn stored(&self, session: SessionId) -> Result<Option<(Snapshot, Timestamp)>, BatchLoadError> {
        let read = self.stored.get(session).await?;
        Ok(read.and_then(|state| Some((Snapshot::decode(&state.state)?, state.saved_at))))
    }

    /// A session's cached snapshot, which may be stale.
    pub(super) async fn hint(&self, session: SessionId) -> Option<Snapshot> {
        Snapshot::decode(&self.env.ports.cache.get(Hint::Session(session)).await?)
    }

    /// Writes what has changed.
    ///
    /// # Errors
    /// [`StoreError::Write`]: unwritten entries are kept for the next flush.
    pub async fn flush(&self) -> Result<(), StoreError> {
        loop {
            let taken = self.pending.take_some();
            if taken.is_empty() {
                return Ok(());
            }
            let saved_at = self.env.now();
            let state = |(session, (user, snapshot)): &(SessionId, (UserId, Snapshot))| ResumeState {
                session: *session,
                user: *user,
                state: snapshot.encode(),
                saved_at,
            };
            let states: Vec<ResumeState> = taken.iter().map(state).collect();
            if let Err(error) = self.env.store.put_resume_states(&states).await {
                self.pending.put_back(taken);
                return Err(error);
            }
            self.hints.saved(&*self.env.ports.cache, states);
        }
    }

    /// Puts hints of what was written into the cache.
    pub async fn put_hints(&self) {
        self.hints.put(&*self.env.ports.cache).await;
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{ids::DeviceId, op::Intents};

    use super::*;

    /// Regression: each subscription cloned the room map, which took a minute for 16,384 rooms in a debug build.
    #[test]
    fn subscribing_does_not_clone_room_map_each_time() {
        let (pending, session, user) = (Pending::default(), SessionId::from_raw(1), UserId::from_raw(7));
        let device = DeviceId::from_raw(9);
        let mut snapshot = Snapshot { device, intents: Intents::TYPING, rooms: Arc::default() };
        pending.put(session, user, snapshot.clone());
        let kept = Arc::as_ptr(&snapshot.rooms);
        for room in 0..100 {
            pending.change(session, user, &mut snapshot, |rooms| {
                rooms.insert(RoomId::from_raw(room), Mode::Live);
            });
            assert_eq!(Arc::as_ptr(&snapshot.rooms), kept);
        }
        assert_eq!(pending.get(session), Some(snapshot));
    }
}
