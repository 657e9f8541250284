//! A stub connection that counts frames and discards them.
//!
//! Every probe checks the order of its events. Only a sample times them, so that a lock stays off the common path.

use std::{
    collections::HashMap,
    sync::{
        Arc, Mutex, MutexGuard, OnceLock, PoisonError,
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    },
    time::Instant,
};

use hubbub_actors::Connection;
use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{RoomId, Seq},
};
use tokio::sync::Notify;

use crate::{
    evening::frames::{self, Incoming},
    recorder::Delays,
};

/// A change that must be pushed to every member once.
#[derive(Debug, Default)]
pub(super) struct News {
    /// When the change was made; probes ignore it until this is set.
    pub(super) since: OnceLock<Instant>,
    pub(super) notified: AtomicU64,
}

#[derive(Debug, Default)]
pub(super) struct Times {
    pub(super) delays: Delays,
    /// When each message was due, by the number in its text.
    pub(super) due: Vec<Instant>,
    /// When the first message of each room was due, by the room's id.
    pub(super) first_due: HashMap<Vec<u8>, Instant>,
}

/// State shared by all probes.
#[derive(Debug, Default)]
pub(super) struct Totals {
    /// Refusals, closed connections, and events out of sequence.
    pub(super) faults: AtomicU64,
    pub(super) rename: News,
    pub(super) everyone: News,
    times: Mutex<Times>,
}

impl Totals {
    pub(super) fn times(&self) -> MutexGuard<'_, Times> {
        self.times.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[derive(Debug)]
pub(super) struct Probe {
    totals: Arc<Totals>,
    /// The name under which it times badges, if it is in the sample.
    sample: Option<&'static str>,
    pub(super) answered: Notify,
    pub(super) frames: AtomicU64,
    /// The last event of the one room that it follows; 0 before the first.
    pub(super) cursor: AtomicU64,
    knows_rename: AtomicBool,
    knows_everyone: AtomicBool,
}

impl Probe {
    pub(super) fn new(totals: Arc<Totals>, sample: Option<&'static str>) -> Self {
        let (answered, frames, cursor, knows_rename, knows_everyone) = Default::default();
        Self { totals, sample, answered, frames, cursor, knows_rename, knows_everyone }
    }

    fn push(&self, frame: &Frame) {
        self.frames.fetch_add(1, Relaxed);
        let Incoming::Sync(json) = frames::hear(frame.payload()) else { return };
        self.learn(&self.totals.rename, &self.knows_rename, || frames::has_lists(json));
        let mentions = || frames::badges(json).any(|(_, [_, _, mentions])| mentions > 0);
        self.learn(&self.totals.everyone, &self.knows_everyone, mentions);
        let Some(kind) = self.sample else { return };
        let times = &mut *self.totals.times();
        // Without mentions, a badge is pushed once: when its room turns unread.
        for (room, _) in frames::badges(json).filter(|(_, [head, read, mentions])| head > read && *mentions == 0) {
            if let Some(due) = times.first_due.get(room) {
                times.delays.record(kind, *due);
            }
        }
    }

    fn learn(&self, news: &News, knows: &AtomicBool, is_in_push: impl FnOnce() -> bool) {
        if news.since.get().is_some() && !knows.load(Relaxed) && is_in_push() && !knows.swap(true, Relaxed) {
            news.notified.fetch_add(1, Relaxed);
        }
    }
}

impl Connection for Probe {
    fn reply(&self, frame: Frame) {
        self.frames.fetch_add(1, Relaxed);
        if frames::is_refusal(frame.payload()) {
            self.totals.faults.fetch_add(1, Relaxed);
        }
        self.answered.notify_one();
    }

    fn control(&self, frame: Frame) {
        self.push(&frame);
    }

    fn event(&self, _: RoomId, seq: Seq, frame: &Arc<Frame>) {
        self.frames.fetch_add(1, Relaxed);
        // The rooms are empty when the probes subscribe.
        if self.cursor.swap(seq.0, Relaxed) + 1 != seq.0 {
            self.totals.faults.fetch_add(1, Relaxed);
        }
        if self.sample.is_some()
            && let Incoming::Event { number: Some(number), .. } = frames::hear(frame.payload())
        {
            let times = &mut *self.totals.times();
            if let Some(due) = times.due.get(number as usize) {
                times.delays.record("delivery", *due);
            }
        }
    }

    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.push(frame);
    }

    fn close(&self, _: CloseCode) {
        self.totals.faults.fetch_add(1, Relaxed);
        self.answered.notify_one();
    }
}
