//! Checks the invariants while the simulation runs.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use bytes::Bytes;
use hubbub_protocol::ids::{RoomId, Seq};
use hubbub_storage::MemStore;
use serde_json::Value;
use tokio::time::Instant;

/// How long a revocation may take to apply during a fault.
pub(super) const KICK_BOUND: Duration = Duration::from_secs(6);

/// A kick that the oracle enforces.
#[derive(Debug)]
pub(super) struct Kicked {
    pub(super) who: usize,
    /// The newest seq of each room when the removal was answered.
    pub(super) heads: BTreeMap<RoomId, u64>,
    pub(super) at: Instant,
    /// No fault was active, so no event after the response may be delivered.
    pub(super) clean: bool,
}

/// What has been seen so far.
#[derive(Debug)]
pub(super) struct Oracle {
    begun: Instant,
    /// Invariant violations.
    pub(super) broken: Vec<String>,
    pub(super) acked: BTreeMap<String, (RoomId, u64)>,
    pub(super) delivered: u64,
    pub(super) kicked: Option<Kicked>,
    tried: BTreeSet<String>,
    /// The logs as far as they were read, and where each text stands in them. Reading the store is slow, so events are
    /// checked against this copy, and the copy against the store at the end.
    logs: BTreeMap<RoomId, BTreeMap<u64, Bytes>>,
    places: BTreeMap<String, (RoomId, u64)>,
}

fn shown(push: &[u8]) -> Value {
    serde_json::from_slice(push).expect("events are JSON")
}

/// The events of a room after `after`, as they stand in the store.
fn read(store: &MemStore, room: RoomId, after: u64) -> BTreeMap<u64, Bytes> {
    store.events_now(room, Seq(after), usize::MAX).into_iter().map(|event| (event.seq.0, event.push)).collect()
}

impl Oracle {
    pub(super) fn new() -> Self {
        Self {
            begun: Instant::now(),
            broken: Vec::new(),
            acked: BTreeMap::new(),
            delivered: 0,
            kicked: None,
            tried: BTreeSet::new(),
            logs: BTreeMap::new(),
            places: BTreeMap::new(),
        }
    }

    /// Adds a line to the trace.
    #[expect(clippy::print_stdout, reason = "printed at once, so that a run that crashes has a trace")]
    pub(super) fn note(&self, what: &str) {
        println!("{:>6} ms  {what}", self.begun.elapsed().as_millis());
    }

    pub(super) fn broken(&mut self, what: String) {
        self.note(&format!("BROKEN: {what}"));
        self.broken.push(what);
    }

    pub(super) fn tries(&mut self, text: &str) {
        self.tried.insert(text.to_owned());
    }

    /// Checks that an acknowledged send is in the log exactly once.
    pub(super) fn acknowledged(&mut self, store: &MemStore, room: RoomId, seq: u64, text: &str) {
        self.note(&format!("{text} is {room}/{seq}"));
        if let Some(first) = self.acked.insert(text.to_owned(), (room, seq))
            && first != (room, seq)
        {
            self.broken(format!("one key, two places: {text} is {first:?} and {room}/{seq}"));
        }
        self.catch_up(store, room);
        if self.places.get(text) != Some(&(room, seq)) {
            self.broken(format!("acknowledged and not in the log: {text} as {room}/{seq}"));
        }
    }

    /// Checks that a delivered event is in sequence, matches the log, and is visible to its recipient.
    pub(super) fn told(&mut self, store: &MemStore, who: usize, (room, seq): (RoomId, u64), had: u64, push: &[u8]) {
        self.delivered += 1;
        if seq != had + 1 {
            self.broken(format!("person {who} had {room}/{had} and was told of {seq}"));
        }
        if seq > self.head(room) {
            self.catch_up(store, room);
        }
        if self.logs.get(&room).and_then(|log| log.get(&seq)).is_none_or(|stored| stored != push) {
            self.broken(format!("person {who} was told of {room}/{seq}, which is not so in the log"));
        }
        if let Some(kicked) = self.kicked.as_ref().filter(|kicked| kicked.who == who)
            && seq > kicked.heads[&room]
            && (kicked.clean || kicked.at.elapsed() > KICK_BOUND)
        {
            let (since, clean) = (kicked.at.elapsed(), kicked.clean);
            self.broken(format!("person {who} was told of {room}/{seq} {since:?} after a kick (clean: {clean})"));
        }
    }

    fn head(&self, room: RoomId) -> u64 {
        self.logs.get(&room).and_then(BTreeMap::last_key_value).map_or(0, |(seq, _)| *seq)
    }

    /// Reads a log's new events and returns its head. It has no gap, each key once, and nothing that nobody sent.
    pub(super) fn catch_up(&mut self, store: &MemStore, room: RoomId) -> u64 {
        let head = self.head(room);
        for (at, (seq, push)) in (head + 1..).zip(read(store, room, head)) {
            if at != seq {
                self.broken(format!("{room} has {seq} where {at} should be"));
            }
            if let Some(text) = shown(&push)["data"]["text"].as_str() {
                if !self.tried.contains(text) {
                    self.broken(format!("nobody sent {text}, which is {room}/{seq}"));
                }
                if let Some(first) = self.places.insert(text.to_owned(), (room, seq)) {
                    self.broken(format!("stored twice: {text} as {first:?} and {room}/{seq}"));
                }
            }
            self.logs.entry(room).or_default().insert(seq, push);
        }
        self.head(room)
    }

    /// Ends a run, after a last [`Oracle::catch_up`]: no event that was read has changed or is gone.
    pub(super) fn reread(&mut self, store: &MemStore) {
        for (room, log) in std::mem::take(&mut self.logs) {
            if read(store, room, 0) != log {
                self.broken(format!("what stood in the log of {room} has changed"));
            }
        }
    }
}
