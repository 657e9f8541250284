//! What the resuming clients are asked to do, and what they record together.

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError, atomic::AtomicU64},
    time::Instant,
};

use crate::{peer::hubbub::HubbubPeer, recorder::Recorder, schedule::Schedule};

/// What a client does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    /// Sends the message with this number.
    Send(u32),
    /// Reacts to the newest message it has received.
    React,
    /// Says that it is typing.
    Type,
    /// Reads the newest page of its room.
    Page,
    /// Drops its connection and resumes.
    Reconnect,
}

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
    /// Sends that got a retryable refusal.
    pub(crate) again: AtomicU64,
    /// Responses to requests other than sends, and how many were refusals.
    pub(crate) other_answers: AtomicU64,
    pub(crate) other_refusals: AtomicU64,
    /// Actions skipped because the client was too far behind.
    pub(crate) skipped: AtomicU64,
}

/// What all clients of a run share.
#[derive(Debug)]
pub(crate) struct Shared {
    pub(crate) peer: Arc<HubbubPeer>,
    pub(crate) schedule: Schedule,
    pub(crate) recorder: Mutex<Recorder>,
    pub(crate) returns: Mutex<Vec<Resumption>>,
    /// Message numbers, with the time each was answered.
    pub(crate) answers: Mutex<Vec<(u32, Instant)>>,
    pub(crate) counts: Counts,
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
