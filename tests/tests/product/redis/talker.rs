//! A raw client that records the events it receives.

use std::{
    collections::BTreeMap,
    thread,
    time::{Duration, Instant},
};

use hubbub_protocol::{ids::RoomId, rest::SignedIn};
use hubbub_tests::raw::{Raw, Received};
use serde_json::{Value, json};
use uuid::Uuid;

/// How long to keep retrying.
const RETRY_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) struct Talker<'a> {
    raw: Raw,
    next: u64,
    pub(super) received: Vec<String>,
    names: &'a BTreeMap<String, String>,
    pub(super) longest: Duration,
}

/// A value without ids, times and keys; people by name.
pub(super) fn plain(value: &Value, names: &BTreeMap<String, String>) -> Value {
    const DROPPED: [&str; 8] = ["room", "ts", "key", "id", "edited_at", "last_ts", "created_at", "re"];
    match value {
        Value::Object(fields) => {
            let kept = fields.iter().filter(|(name, _)| !DROPPED.contains(&name.as_str()));
            Value::Object(kept.map(|(name, value)| (name.clone(), plain(value, names))).collect())
        }
        Value::Array(items) => Value::Array(items.iter().map(|item| plain(item, names)).collect()),
        Value::String(text) => Value::String(names.get(text).unwrap_or(text).clone()),
        other => other.clone(),
    }
}

impl<'a> Talker<'a> {
    pub(super) fn at(port: u16, names: &'a BTreeMap<String, String>) -> Self {
        Self { raw: Raw::greeted_at(port), next: 2, received: Vec::new(), names, longest: Duration::ZERO }
    }

    fn hear(&mut self) -> Value {
        let value = match self.raw.hear() {
            Received::Json(value) => value,
            other => panic!("the node ended the connection: {other:?}"),
        };
        if value["ev"] == "room" {
            self.received.push(plain(&value, self.names).to_string());
        }
        value
    }

    /// Retries on retryable errors, as clients do.
    #[expect(clippy::disallowed_methods, reason = "no runtime is on this thread")]
    pub(super) fn send_request(&mut self, request: Value) -> Value {
        let until = Instant::now() + RETRY_TIMEOUT;
        loop {
            let answer = self.ask_once(request.clone());
            if answer["error"]["retryable"] != true || Instant::now() >= until {
                return answer;
            }
            thread::sleep(Duration::from_millis(answer["error"]["retry_after_ms"].as_u64().unwrap_or(100)));
        }
    }

    fn ask_once(&mut self, mut request: Value) -> Value {
        self.next += 1;
        request["id"] = self.next.into();
        let begun = Instant::now();
        self.raw.send_request(&request);
        loop {
            let value = self.hear();
            if value["re"] == self.next {
                self.longest = self.longest.max(begun.elapsed());
                return value;
            }
        }
    }

    pub(super) fn identify(&mut self, signed: &SignedIn) -> String {
        let answer = self.send_request(json!({"op": "identify", "token": signed.access_token, "device": "test"}));
        answer["ok"]["session"].as_str().unwrap_or_else(|| panic!("{answer}")).to_owned()
    }

    /// Changes a message; gives the newest event of the room.
    pub(super) fn changes(&mut self, room: RoomId, change: Value) -> u64 {
        let answer = self.send_request(change);
        if let Some(seq) = answer["ok"]["event_seq"].as_u64() {
            return seq;
        }
        assert_eq!(answer["ok"]["repeat"], true, "{answer}");
        // The answer to the first try was lost.
        let page = self.send_request(json!({"op": "history", "room": room, "limit": 1}));
        page["ok"]["head"].as_u64().unwrap_or_else(|| panic!("{page}"))
    }

    pub(super) fn says(&mut self, room: RoomId, text: &str) -> u64 {
        let key = Uuid::now_v7();
        let answer = self.send_request(json!({"op": "send", "room": room, "key": key, "text": text}));
        answer["ok"]["seq"].as_u64().unwrap_or_else(|| panic!("{answer}"))
    }

    pub(super) fn page(&mut self, room: RoomId, limit: u64) -> String {
        let answer = self.send_request(json!({"op": "history", "room": room, "limit": limit}));
        plain(&answer, self.names).to_string()
    }

    /// Reads events up to `seq`.
    pub(super) fn until(&mut self, seq: u64) {
        let has = |line: &String| line.contains(&format!("\"seq\":{seq},"));
        while !self.received.iter().any(has) {
            self.hear();
        }
    }
}
