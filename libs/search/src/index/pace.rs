//! Spreads the writing of the index over time.
//!
//! A low priority is not enough: a thread that runs flat out still competes for caches, memory and, with hyperthreading,
//! for the core itself. So writers rest three quarters of the time, unless the index has fallen behind.

use std::{
    cell::Cell,
    sync::atomic::{AtomicBool, Ordering},
    thread,
    time::{Duration, Instant},
};

/// How long a thread writes at a stretch,
const WORK: Duration = Duration::from_millis(2);
/// and how long it rests then.
const REST: Duration = Duration::from_millis(6);

thread_local! {
    /// When this thread last rested. It writes several files in turn, so a file cannot tell.
    static RESTED_AT: Cell<Instant> = Cell::new(Instant::now());
}

/// Whether writers take rests.
#[derive(Debug, Default)]
pub(crate) struct Pace {
    is_hurried: AtomicBool,
}

impl Pace {
    /// Turns the rests off, or on again.
    pub(crate) fn hurry(&self, is_hurried: bool) {
        self.is_hurried.store(is_hurried, Ordering::Relaxed);
    }

    /// Rests, unless the index is in a hurry.
    #[expect(clippy::disallowed_methods, reason = "only threads of the index rest, never those of the runtime")]
    pub(super) fn rest(&self) {
        if !self.is_hurried.load(Ordering::Relaxed) {
            thread::sleep(REST);
        }
        RESTED_AT.set(Instant::now());
    }

    /// Rests if this thread has worked for a stretch.
    pub(super) fn rest_if_due(&self) {
        if RESTED_AT.get().elapsed() >= WORK {
            self.rest();
        }
    }
}
