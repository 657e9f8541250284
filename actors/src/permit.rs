//! Permits that bound an actor's queue, since ractor's mailboxes are unbounded.

use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering},
};

use hubbub_protocol::limits::ROOM_QUEUE_MAX;

use crate::meter::Stamp;

/// A message counted as queued until it is handled.
#[derive(Debug)]
pub struct QueuePlace(Arc<AtomicUsize>);

impl QueuePlace {
    pub(crate) fn take(queued: &Arc<AtomicUsize>) -> Self {
        queued.fetch_add(1, Ordering::AcqRel);
        Self(queued.clone())
    }
}

impl Drop for QueuePlace {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::AcqRel);
    }
}

/// A slot in an actor's queue, released on drop.
#[derive(Debug)]
pub struct Permit {
    _queued: QueuePlace,
    since: Stamp,
}

impl Permit {
    /// Acquires a slot in the queue whose length is `queued`.
    pub(crate) fn take(queued: &Arc<AtomicUsize>) -> Result<Self, Full> {
        if queued.fetch_add(1, Ordering::AcqRel) >= ROOM_QUEUE_MAX {
            queued.fetch_sub(1, Ordering::AcqRel);
            return Err(Full);
        }
        Ok(Self { _queued: QueuePlace(queued.clone()), since: Stamp::NONE })
    }

    /// Sets the time of acquisition.
    #[must_use]
    pub const fn at(mut self, since: Stamp) -> Self {
        self.since = since;
        self
    }

    /// The time of acquisition.
    #[must_use]
    pub const fn since(&self) -> Stamp {
        self.since
    }
}

/// The queue of one actor is full.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Full;
