//! What all people of a run share: the history, the counts, and whether anything is broken.

use std::sync::{
    Mutex,
    atomic::{AtomicU64, Ordering},
};

use super::recorder::{Recorder, now_ms};

/// How long the nodes may take to find each other again after a fault: a link is dialled at most 2 s late.
const RECOVERS_MS: u64 = 4_000;

/// What a run counts.
#[derive(Debug, Default)]
pub struct Tally {
    /// Acknowledged sends.
    pub acks: AtomicU64,
    /// Sends that came to nothing over all their tries.
    pub failed: AtomicU64,
    /// Events handed on.
    pub events: AtomicU64,
    /// Connections after the first.
    pub resumes: AtomicU64,
    /// Reads of history that were answered.
    pub reads: AtomicU64,
    /// Tries of sends that were refused for now, or whose connection was lost.
    pub again: AtomicU64,
}

/// What all people of a run share.
#[derive(Debug)]
pub struct Shared {
    /// Where they write.
    pub recorder: Recorder,
    /// What is counted.
    pub tally: Tally,
    /// What no history has a line for: a client that was ended, a room that is followed no longer.
    pub troubles: Mutex<Vec<String>>,
    /// Unix milliseconds until when something was broken; `u64::MAX` while it is.
    pub broken_until_ms: AtomicU64,
    /// The last fault, as it was told.
    pub last_fault: Mutex<String>,
}

impl Shared {
    /// Begins with an empty history.
    #[must_use]
    pub fn new(recorder: Recorder) -> Self {
        Self {
            recorder,
            tally: Tally::default(),
            troubles: Mutex::default(),
            broken_until_ms: AtomicU64::new(0),
            last_fault: Mutex::default(),
        }
    }

    /// Something breaks.
    ///
    /// # Panics
    /// Never: nobody panics with the fault in hand.
    pub fn breaks(&self, fault: &str) {
        self.broken_until_ms.store(u64::MAX, Ordering::Release);
        fault.trim().clone_into(&mut self.last_fault.lock().expect("nobody panics with the fault in hand"));
    }

    /// It is whole again.
    pub fn is_whole(&self) {
        self.broken_until_ms.store(now_ms(), Ordering::Release);
    }

    /// The last fault, or that there was none.
    ///
    /// # Panics
    /// Never: nobody panics with the fault in hand.
    #[must_use]
    pub fn after_what(&self) -> String {
        let fault = self.last_fault.lock().expect("nobody panics with the fault in hand");
        if fault.is_empty() { "before any fault".to_owned() } else { format!("during or after `{fault}`") }
    }

    /// Whether anything was broken at, or up to [`RECOVERS_MS`] before, `since_ms`, or after it.
    #[must_use]
    pub fn broken_since(&self, since_ms: u64) -> bool {
        self.broken_until_ms.load(Ordering::Acquire).saturating_add(RECOVERS_MS) > since_ms
    }

    /// Notes a trouble.
    ///
    /// # Panics
    /// Never: nobody panics with the list in hand.
    pub fn trouble(&self, story: String) {
        self.troubles.lock().expect("nobody panics with the list in hand").push(story);
    }
}
