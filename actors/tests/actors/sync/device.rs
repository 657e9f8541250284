//! A client that syncs, and keeps its lists as the contract tells it to.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU32, Ordering},
    },
    time::Duration,
};

use hubbub_actors::{Caller, Connection, session::SessionHandle};
use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{RoomId, Seq},
    lists::Lists,
    op::{Intents, Op},
    push::Push,
    sync::{Badge, Synced, SyncedPreferences},
};
use parking_lot::Mutex;
use serde_json::{Value, json};

use crate::support::World;

/// Longer than any badge waits.
pub(crate) const SETTLED: Duration = Duration::from_secs(6);

/// One connection.
#[derive(Debug, Default)]
pub(crate) struct Line {
    lists: Arc<Mutex<Lists>>,
    frames: Mutex<Vec<Value>>,
    /// Whether droppable frames are rejected.
    pub(crate) is_full: AtomicBool,
}

impl Line {
    fn take(&self, frame: &Frame) {
        let value: Value = serde_json::from_slice(frame.payload()).expect("frames are JSON");
        match serde_json::from_value(value.clone()) {
            Ok(Push::Sync(synced)) => self.lists.lock().apply(synced),
            Ok(Push::Read { room, seq }) => self.lists.lock().read(room, seq),
            _ if value["ok"]["lists"].is_array() => {
                let answer: Synced = serde_json::from_value(value["ok"].clone()).expect("the contract's shape");
                let more: SyncedPreferences = serde_json::from_value(value["ok"].clone()).expect("likewise");
                let known = [json!(answer), json!(more)].into_iter().filter_map(|part| part.as_object().cloned());
                assert_eq!(Value::Object(known.flatten().collect()), value["ok"], "no field is unknown to clients");
                self.lists.lock().apply_answer(answer);
            }
            _ => assert_ne!(value["ev"], "sync", "a push that clients cannot read"),
        }
        self.frames.lock().push(value);
    }

    async fn answer(&self, id: u32) -> Value {
        for _ in 0..10_000 {
            if let Some(answer) = self.frames.lock().iter().find(|frame| frame["re"] == id) {
                return answer.clone();
            }
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        panic!("request {id} was not answered");
    }
}

impl Connection for Line {
    fn reply(&self, frame: Frame) {
        self.take(&frame);
    }
    fn control(&self, frame: Frame) {
        self.take(&frame);
    }
    fn event(&self, _: RoomId, _: Seq, frame: &Arc<Frame>) {
        self.take(frame);
    }
    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.offer(frame);
    }
    fn offer(&self, frame: &Arc<Frame>) -> bool {
        let fits = !self.is_full.load(Ordering::SeqCst);
        if fits {
            self.take(frame);
        }
        fits
    }
    fn close(&self, _: CloseCode) {}
}

pub(crate) struct Device {
    pub(crate) caller: Caller,
    pub(crate) line: Arc<Line>,
    handle: SessionHandle,
    token: String,
    last_id: AtomicU32,
}

impl Device {
    pub(crate) async fn open(world: &World, caller: Caller, hidden: bool) -> Self {
        let (line, intents) = (Arc::<Line>::default(), Intents::ALL.with(Intents::SYNC));
        let sessions = world.hub.sessions();
        let handle = sessions.identify(line.clone(), 1, caller, "test".into(), intents).await.expect("a session");
        let token = line.answer(1).await["ok"]["session"].as_str().expect("identified").to_owned();
        let device = Self { caller, line, handle, token, last_id: AtomicU32::new(1) };
        device.sync(hidden).await;
        device
    }

    pub(crate) fn disconnect(&self) {
        let connection: Arc<dyn Connection> = self.line.clone();
        self.handle.disconnected(&connection);
        // What is still on its way is lost.
        self.line.is_full.store(true, Ordering::SeqCst);
    }

    /// Resumes on a node, and returns the answer to `sync`.
    pub(crate) async fn resume(&mut self, world: &World, hidden: bool) -> Value {
        self.line = Arc::new(Line { lists: Arc::new(Mutex::new(self.lists())), ..Line::default() });
        let (sessions, now) = (world.hub.sessions(), world.hub.now());
        let resumed = sessions.resume(self.line.clone(), now, 1, self.caller, &self.token, Vec::new());
        self.handle = resumed.await.expect("the session goes on");
        self.line.answer(1).await;
        self.sync(hidden).await
    }

    async fn sync(&self, hidden: bool) -> Value {
        let answer = self.call(Op::Sync { cursors: self.lists().cursors(), hidden, preferences: None }).await;
        assert!(answer["ok"].is_object(), "{answer}");
        answer["ok"].clone()
    }

    pub(crate) async fn call(&self, op: Op) -> Value {
        let id = self.last_id.fetch_add(1, Ordering::SeqCst) + 1;
        if let Op::Read { room, seq } = op {
            self.line.lists.lock().read(room, seq);
        }
        self.handle.request(id, op);
        self.line.answer(id).await
    }

    pub(crate) fn lists(&self) -> Lists {
        self.line.lists.lock().clone()
    }

    /// Whether a room is unread, and its mentions.
    pub(crate) fn badge(&self, room: RoomId) -> (bool, u64) {
        let badge: Badge = self.line.lists.lock().badge(room);
        (badge.is_unread(), badge.mentions)
    }

    /// Everything sent since the last call.
    pub(crate) fn take_frames(&self) -> Vec<Value> {
        std::mem::take(&mut self.line.frames.lock())
    }

    /// The same, once all that is due has been pushed.
    pub(crate) async fn settled(&self) -> Vec<Value> {
        tokio::time::sleep(SETTLED).await;
        self.take_frames()
    }
}
