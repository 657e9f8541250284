//! A simulated connection that passes events to the oracle and stores responses.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use hubbub_actors::Connection;
use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{RoomId, Seq},
};
use parking_lot::Mutex;
use serde_json::Value;
use tokio::{sync::Notify, time::Instant};

use super::Trial;

/// What somebody has seen of each room, over all their connections.
pub(super) type Cursors = Arc<Mutex<BTreeMap<RoomId, u64>>>;

pub(super) struct Tap {
    trial: Arc<Trial>,
    who: usize,
    cursors: Cursors,
    opened: Instant,
    /// Whether the client still reads from it.
    read: AtomicBool,
    closed: AtomicBool,
    answers: Mutex<BTreeMap<u32, Value>>,
    news: Notify,
}

impl Tap {
    pub(super) fn new(trial: Arc<Trial>, who: usize, cursors: Cursors) -> Arc<Self> {
        let (read, closed) = (AtomicBool::new(true), AtomicBool::new(false));
        Arc::new(Self {
            trial,
            who,
            cursors,
            opened: Instant::now(),
            read,
            closed,
            answers: Mutex::default(),
            news: Notify::new(),
        })
    }

    fn trace(&self, kind: &str, frame: &Frame) {
        let payload = str::from_utf8(frame.payload()).expect("frames are JSON");
        self.trial.note(|| format!("person {} gets {kind} {payload}", self.who));
    }

    /// Nobody here is far enough behind for a gap, so only a failed read justifies one. The client then connects again.
    fn check_for_gap(&self, response: &Value) {
        let resumed = response["ok"]["rooms"].as_object().into_iter().flat_map(|rooms| rooms.values());
        if resumed.chain([&response["ok"]]).any(|room| room["gap"] == true) {
            if self.trial.state.lock().reads_fail_until < Some(self.opened) {
                self.trial.oracle.lock().broken(format!("person {} was told of a gap: {response}", self.who));
            }
            self.leave();
            self.closed.store(true, Ordering::SeqCst);
        }
    }

    /// The client reads no more from it.
    pub(super) fn leave(&self) {
        self.read.store(false, Ordering::SeqCst);
    }

    pub(super) fn is_closed(&self) -> bool {
        self.closed.load(Ordering::SeqCst)
    }

    /// The answer to a request; `None` when it does not come in time, or the connection is closed first.
    pub(super) async fn answer(&self, id: u32, within: Duration) -> Option<Value> {
        let waiting = async {
            loop {
                let news = self.news.notified();
                if let Some(answer) = self.answers.lock().remove(&id) {
                    return Some(answer);
                }
                if self.is_closed() {
                    return None;
                }
                news.await;
            }
        };
        tokio::time::timeout(within, waiting).await.ok().flatten()
    }
}

impl std::fmt::Debug for Tap {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Tap").field("who", &self.who).finish_non_exhaustive()
    }
}

impl Connection for Tap {
    fn reply(&self, frame: Frame) {
        self.trace("response", &frame);
        let value: Value = serde_json::from_slice(frame.payload()).expect("frames are JSON");
        let id = value["re"].as_u64().and_then(|id| u32::try_from(id).ok()).expect("an answer names its request");
        self.check_for_gap(&value);
        self.answers.lock().insert(id, value);
        self.news.notify_waiters();
    }
    fn control(&self, frame: Frame) {
        self.trace("push", &frame);
        let value: Value = serde_json::from_slice(frame.payload()).expect("frames are JSON");
        if value["ev"] == "gap" && self.read.load(Ordering::SeqCst) {
            // No client here is slow enough to justify a gap.
            self.trial.oracle.lock().broken(format!("person {} was told of a gap: {value}", self.who));
        }
    }
    fn event(&self, room: RoomId, Seq(seq): Seq, frame: &Arc<Frame>) {
        self.trace("event", frame);
        if !self.read.load(Ordering::SeqCst) {
            return;
        }
        let had = self.cursors.lock().insert(room, seq).unwrap_or(0);
        self.trial.oracle.lock().told(&self.trial.nodes.store, self.who, (room, seq), had, frame.payload());
    }
    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.trace("push", frame);
    }
    fn close(&self, code: CloseCode) {
        self.trial.note(|| format!("person {} is disconnected: {code:?}", self.who));
        self.closed.store(true, Ordering::SeqCst);
        self.news.notify_waiters();
    }
}
