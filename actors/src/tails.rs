//! Hot tails: rooms' newest events, kept in the shared cache.
//!
//! * [`tail`] a contiguous range of a log, and its validation.
//! * [`page`] builds the newest page of messages from a tail.
//!
//! A room's owner writes its tail to the cache shortly after each commit. A reader fetches the tail, then reads its
//! last event and all later ones from the store. The tail is discarded if that event is not byte-identical, or if it is
//! too old.
//!
//! # Invariants
//!
//! * [`read`] returns the log as currently stored, up to its head. A missing, stale, frozen or foreign tail affects
//!   only how much is read from the store.
//! * Callers check permissions; this module does not.
//! * Without a cache nothing is kept in memory.

pub mod page;
pub mod tail;

use std::{
    collections::{HashMap, HashSet},
    time::Duration,
};

use bytes::Bytes;
use hubbub_protocol::ids::{RoomId, Seq};
use hubbub_storage::{
    Hint, HintCache, Store, StoredEvent,
    cache::{HINT_BYTES_MAX, PUT_BYTES_MAX},
};
use parking_lot::Mutex;

use self::tail::{REST_MAX, Tail};
use crate::relay::Delivery;

/// Limit on tails in memory: at most 64 KiB each, 64 MiB in all.
const ROOMS_MAX: usize = 1_000;
/// How often changed tails are written to the cache.
pub(crate) const PUT_INTERVAL: Duration = Duration::from_secs(1);
/// Cache writes per round, 4 MiB in all. Further rooms wait for the next round, oldest change first.
const PUTS_MAX: usize = 16;

/// Tails of rooms that are ordered here.
#[derive(Debug, Default)]
pub struct Tails(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    rooms: HashMap<RoomId, Entry>,
    /// Counts changes, so that the oldest is known.
    changes: u64,
}

#[derive(Debug)]
struct Entry {
    tail: Tail,
    /// The first unwritten change, or else the last written one.
    change: u64,
    dirty: bool,
    /// Whether the previously cached tail has been merged or rejected.
    merged: bool,
}

impl Tails {
    /// Appends committed events, in log order.
    pub(crate) fn committed(&self, cache: &dyn HintCache, room: RoomId, events: &[Delivery]) {
        if !cache.status().configured {
            return;
        }
        let mut state = self.0.lock();
        state.changes += 1;
        let change = state.changes;
        for event in events {
            let (seq, push) = (event.seq, event.frame.payload_bytes());
            match state.rooms.get_mut(&room) {
                Some(entry) => {
                    if !entry.tail.push(seq, push) {
                        entry.merged = false;
                    }
                    if event.head.is_some_and(|head| head.kind.deletes()) {
                        entry.tail.redact_deleted();
                    }
                    if !entry.dirty {
                        (entry.dirty, entry.change) = (true, change);
                    }
                }
                None => {
                    let tail = Tail::of(seq, push);
                    state.rooms.insert(room, Entry { tail, change, dirty: true, merged: false });
                }
            }
        }
        if state.rooms.len() > ROOMS_MAX {
            state.evict();
        }
    }

    /// Starts a loaded room's tail with its newest event, so that the cached tail can be merged.
    pub(crate) fn loaded(&self, cache: &dyn HintCache, room: RoomId, last: Option<&StoredEvent>) {
        let Some(last) = last.filter(|_| cache.status().configured) else { return };
        let mut state = self.0.lock();
        if state.rooms.get(&room).is_some_and(|entry| entry.tail.last() == (last.seq, &last.push)) {
            return;
        }
        let change = state.changes;
        let tail = Tail::of(last.seq, last.push.clone());
        state.rooms.insert(room, Entry { tail, change, dirty: false, merged: false });
        if state.rooms.len() > ROOMS_MAX {
            state.evict();
        }
    }

    /// Writes changed tails to the cache.
    pub async fn put(&self, cache: &dyn HintCache) {
        let mut waiting = self.dirty_rooms();
        for _ in 0..PUTS_MAX {
            if waiting.is_empty() || cache.status().open {
                return;
            }
            let some: Vec<RoomId> = waiting.drain(..waiting.len().min(PUT_BYTES_MAX / HINT_BYTES_MAX)).collect();
            for room in self.unmerged(&some) {
                let before = cache.get(Hint::Tail(room)).await.and_then(|bytes| Tail::decode(&bytes));
                self.merge(room, before.as_ref());
            }
            let hints = self.taken(&some);
            if cache.put(&hints).await.is_none() {
                self.mark_dirty(&some);
                return;
            }
        }
    }

    /// Rooms whose tail has changed, the one that waits longest first.
    fn dirty_rooms(&self) -> Vec<RoomId> {
        let state = self.0.lock();
        let dirty = state.rooms.iter().filter(|(_, entry)| entry.dirty);
        let mut waiting: Vec<(u64, RoomId)> = dirty.map(|(room, entry)| (entry.change, *room)).collect();
        waiting.sort_unstable();
        waiting.into_iter().map(|(_, room)| room).collect()
    }

    fn unmerged(&self, rooms: &[RoomId]) -> Vec<RoomId> {
        let state = self.0.lock();
        let unmerged = |room: &&RoomId| state.rooms.get(room).is_some_and(|entry| !entry.merged);
        rooms.iter().filter(unmerged).copied().collect()
    }

    fn merge(&self, room: RoomId, before: Option<&Tail>) {
        if let Some(entry) = self.0.lock().rooms.get_mut(&room) {
            entry.merged = true;
            before.iter().for_each(|before| entry.tail.merge(before));
        }
    }

    fn taken(&self, rooms: &[RoomId]) -> Vec<(Hint, Bytes)> {
        let mut state = self.0.lock();
        let mut take = |room: &RoomId| {
            let entry = state.rooms.get_mut(room)?;
            entry.dirty = false;
            Some((Hint::Tail(*room), entry.tail.encode()))
        };
        rooms.iter().filter_map(&mut take).collect()
    }

    fn mark_dirty(&self, rooms: &[RoomId]) {
        let mut state = self.0.lock();
        for room in rooms {
            if let Some(entry) = state.rooms.get_mut(room) {
                entry.dirty = true;
            }
        }
    }
}

impl State {
    /// Evicts the least recently active quarter of the rooms, whether or not their tails are cached.
    fn evict(&mut self) {
        let mut silent: Vec<(u64, RoomId)> = self.rooms.iter().map(|(room, entry)| (entry.change, *room)).collect();
        silent.sort_unstable();
        let gone: HashSet<RoomId> = silent.into_iter().take(ROOMS_MAX / 4).map(|(_, room)| room).collect();
        self.rooms.retain(|room, _| !gone.contains(room));
    }
}

/// The newest events of a room, without a gap and up to the head that the store has now; `None` when the cache does not
/// help, and the store has to be asked foreverything.
pub(crate) async fn read(store: &dyn Store, cache: &dyn HintCache, room: RoomId) -> Option<Vec<(Seq, Bytes)>> {
    if !cache.status().configured {
        return None;
    }
    let tail = Tail::decode(&cache.get(Hint::Tail(room)).await?)?;
    // The caller's fallback read reports any store failure.
    let rest = store.events(room, tail.before_last(), REST_MAX).await.ok()?;
    tail.confirmed(rest)
}

#[cfg(test)]
mod tests;
