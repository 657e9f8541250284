//! State and counters that the resuming clients share.

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError, atomic::AtomicU64},
    time::Instant,
};

use crate::{peer::hubbub::HubbubPeer, recorder::Recorder, schedule::Schedule};

/// A client's return after a disconnect.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Resumption {
    pub(crate) back: Instant,
    pub(crate) failures: u32,
}

/// Counts over all clients.
#[derive(Debug, Default)]
pub(crate) struct Counts {
    /// Clients that are currently disconnected.
    pub(crate) away: AtomicU64,
    /// Sessions that no node could resume.
    pub(crate) sessions_lost: AtomicU64,
}

/// What all clients of a run share.
#[derive(Debug)]
pub(crate) struct Shared {
    pub(crate) peer: Arc<HubbubPeer>,
    pub(crate) schedule: Schedule,
    pub(crate) recorder: Mutex<Recorder>,
    pub(crate) returns: Mutex<Vec<Resumption>>,
    pub(crate) counts: Counts,
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
