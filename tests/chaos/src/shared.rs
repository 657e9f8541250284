//! What all clients of a round share: the history, the counts, the violations and the current fault.

use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::Result;
use hubbub_tests::history::{self, Record};
use parking_lot::Mutex;

use crate::{
    recorder::{Recorder, now_ms},
    verdict::Outcome,
};

/// How long the nodes may take to find each other again after a fault: a link is dialled at most 2 s late.
const RELINKED_MS: u64 = 4_000;

#[derive(Debug, Default)]
pub(crate) struct Tally {
    pub(crate) acks: AtomicU64,
    /// Sends that a measurement has given up.
    pub(crate) failed: AtomicU64,
    pub(crate) events: AtomicU64,
    /// Reads of history that were answered.
    pub(crate) reads: AtomicU64,
}

#[derive(Debug)]
pub(crate) struct Shared {
    pub(crate) recorder: Recorder,
    pub(crate) tally: Tally,
    /// Violations that the history has no line for.
    troubles: Mutex<Vec<String>>,
    /// Unix milliseconds until when nodes may have been apart.
    apart_until_ms: AtomicU64,
    last_fault: Mutex<Option<String>>,
}

impl Shared {
    pub(crate) fn new(recorder: Recorder) -> Self {
        Self {
            recorder,
            tally: Tally::default(),
            troubles: Mutex::default(),
            apart_until_ms: 0.into(),
            last_fault: Mutex::default(),
        }
    }

    pub(crate) fn fault_begins(&self, fault: &str, separates_nodes: bool) {
        if separates_nodes {
            self.apart_until_ms.store(u64::MAX, Ordering::Release);
        }
        *self.last_fault.lock() = Some(fault.to_owned());
    }

    pub(crate) fn fault_ends(&self) {
        self.apart_until_ms.fetch_min(now_ms() + RELINKED_MS, Ordering::AcqRel);
    }

    /// Whether nodes may have been apart at any time from `since_ms` on.
    pub(crate) fn apart_since(&self, since_ms: u64) -> bool {
        self.apart_until_ms.load(Ordering::Acquire) > since_ms
    }

    pub(crate) fn after_what(&self) -> String {
        self.last_fault
            .lock()
            .as_ref()
            .map_or_else(|| "before any fault".to_owned(), |fault| format!("during or after {fault}"))
    }

    /// Notes a violation.
    pub(crate) fn trouble(&self, story: String) {
        self.troubles.lock().push(story + " (" + &self.after_what() + ")");
    }

    pub(crate) fn take_violations(&self) -> Vec<String> {
        std::mem::take(&mut self.troubles.lock())
    }

    /// Checks the history, which must end with the rooms' logs, and returns it.
    pub(crate) fn check(&self, outcome: &mut Outcome) -> Result<Vec<Record>> {
        let (records, Tally { acks, events, reads, .. }) = (self.recorder.read()?, &self.tally);
        outcome.violations.extend(self.take_violations());
        outcome.violations.extend(history::check(&records).iter().map(ToString::to_string));
        for (what, count) in [(Outcome::SENDS, acks), ("delivered events", events), ("reads of history", reads)] {
            outcome.count(what, count.load(Ordering::Relaxed));
        }
        Ok(records)
    }
}
