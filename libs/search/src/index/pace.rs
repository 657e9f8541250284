//! Throttles index writes.
//!
//! A low priority is not enough: a thread that runs flat out still competes for caches, memory and, with hyperthreading,
//! for the core itself. So writers rest three quarters of the time, unless the index has fallen behind.

use std::{
    cell::Cell,
    sync::atomic::{AtomicBool, Ordering},
    thread,
    time::{Duration, Instant},
};

/// How long a thread writes between pauses.
const WORK: Duration = Duration::from_millis(2);
/// The length of each pause.
const PAUSE: Duration = Duration::from_millis(6);

thread_local! {
    /// When this thread last paused. Tracked per thread, since it writes several files in turn.
    static PAUSED_AT: Cell<Instant> = Cell::new(Instant::now());
}

/// The throttle that writers share.
#[derive(Debug, Default)]
pub(crate) struct Pace {
    is_hurried: AtomicBool,
}

impl Pace {
    /// Turns throttling off or back on.
    pub(crate) fn hurry(&self, is_hurried: bool) {
        self.is_hurried.store(is_hurried, Ordering::Relaxed);
    }

    /// Pauses, unless throttling is off.
    #[expect(clippy::disallowed_methods, reason = "only threads of the index rest, never those of the runtime")]
    pub(super) fn rest(&self) {
        if !self.is_hurried.load(Ordering::Relaxed) {
            thread::sleep(PAUSE);
        }
        PAUSED_AT.set(Instant::now());
    }

    /// Pauses if this thread has used up its time slice.
    pub(super) fn pause_if_due(&self) {
        if PAUSED_AT.get().elapsed() >= WORK {
            self.rest();
        }
    }
}
