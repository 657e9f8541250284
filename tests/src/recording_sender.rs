//! Sends messages during a store outage, and records each outcome.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{MessageKey, RoomId, Seq},
};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::{
    Node, Person,
    raw::{Raw, get},
};

/// The time limit for a send. A lane spends up to 5 s resolving a batch, and loading the room may take several reads
/// that each wait 3 s for the store.
const SEND_TIMEOUT: Duration = Duration::from_secs(15);
/// How long a node may take to notice the start or end of an outage.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(30);
const PAUSE: Duration = Duration::from_millis(100);

/// A sender with its own room, and the outcome of each send.
#[derive(Debug)]
pub struct RecordingSender {
    room: RoomId,
    raw: Raw,
    acknowledged: Vec<(MessageKey, Seq)>,
    refused: Vec<MessageKey>,
}

/// Random text of `bytes` bytes, which compresses poorly.
#[must_use]
pub fn noise(bytes: usize) -> String {
    let mut text = String::with_capacity(bytes + 32);
    while text.len() < bytes {
        text.push_str(&Uuid::new_v4().simple().to_string());
    }
    text.truncate(bytes);
    text
}

impl RecordingSender {
    /// Creates a community for `person`, and connects.
    ///
    /// # Panics
    /// When the node refuses.
    pub async fn of(node: &Node, person: &Person) -> Self {
        let community = person.rest.create_community("c", true).await.expect("allowed for any user");
        let room = person.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
        let raw = Raw::identified(node, person);
        Self { room, raw, acknowledged: Vec::new(), refused: Vec::new() }
    }

    /// How many sends were acknowledged, and how many were not.
    #[must_use]
    pub fn counts(&self) -> (usize, usize) {
        (self.acknowledged.len(), self.refused.len())
    }

    fn send_request(&mut self, key: MessageKey, text: &str) -> Value {
        let begun = Instant::now();
        self.raw.send_request(
            &json!({"id": 9, "op": "send", "room": self.room, "key": key.0, "text": text, "retry": true}),
        );
        let answer = self.raw.answer(9);
        assert!(begun.elapsed() < SEND_TIMEOUT, "answered after {:?}: {answer}", begun.elapsed());
        if let Some(seq) = answer["ok"]["seq"].as_u64() {
            self.acknowledged.push((key, Seq(seq)));
        }
        answer
    }

    /// Sends a text, and returns whether it was acknowledged.
    ///
    /// # Panics
    /// On a timeout, or any error but a retryable `unavailable`.
    pub fn sends(&mut self, text: &str) -> bool {
        let key = MessageKey(Uuid::now_v7());
        let answer = self.send_request(key, text);
        if answer["ok"].is_object() {
            return true;
        }
        assert_eq!(answer["error"]["code"], "unavailable", "{answer}");
        assert_eq!(answer["error"]["retryable"], true, "{answer}");
        self.refused.push(key);
        false
    }

    /// Sends until `refusals` sends have been refused.
    ///
    /// # Panics
    /// If more than `max` sends succeed first.
    pub fn sends_until_refused(&mut self, text: &str, refusals: usize, max: usize) {
        let before = self.acknowledged.len();
        let expected = self.refused.len() + refusals;
        while self.refused.len() < expected {
            assert!(self.acknowledged.len() - before <= max, "more than {max} sends succeeded during the outage");
            self.sends(text);
        }
    }

    /// Retries each refused send until it is acknowledged.
    ///
    /// # Panics
    /// On timeout.
    pub async fn retry_refused(&mut self, text: &str) {
        let begun = Instant::now();
        for key in std::mem::take(&mut self.refused) {
            loop {
                let answer = self.send_request(key, text);
                if answer["ok"].is_object() {
                    break;
                }
                assert!(begun.elapsed() < DETECTION_TIMEOUT, "sends still fail: {answer}");
                tokio::time::sleep(PAUSE).await;
            }
        }
    }

    /// Asserts that the log has no gap, and holds exactly the acknowledged messages, once each.
    pub async fn assert_all_there(&self, person: &Person) {
        let mut stored: BTreeMap<MessageKey, Vec<Seq>> = BTreeMap::new();
        let mut after = Seq(0);
        loop {
            let (pushes, next) = person.rest.events(self.room, after, 100).await.expect("allowed for a member");
            for push in pushes {
                let event = Event::decode(&push).expect("a valid event");
                assert_eq!(event.seq, after.next(), "a hole in the log");
                after = event.seq;
                if let (EventBody::MessageCreated(_), Some(key)) = (&event.body, event.key) {
                    stored.entry(key).or_default().push(event.seq);
                }
            }
            if next.is_none() {
                break;
            }
        }
        assert!(self.refused.is_empty(), "what was refused is repeated first");
        let expected: BTreeMap<_, _> = self.acknowledged.iter().map(|(key, seq)| (*key, vec![*seq])).collect();
        assert_eq!(expected.len(), self.acknowledged.len(), "each key is acknowledged once");
        assert_eq!(stored, expected, "stored and acknowledged");
    }
}

/// Waits until `/readyz` returns 503 and mentions `remedy`.
///
/// # Panics
/// On timeout.
pub async fn wait_until_unready(node: &Node, remedy: &str) {
    let begun = Instant::now();
    loop {
        let (head, body) = get(node.admin(), "/readyz", "");
        if head.starts_with("HTTP/1.1 503") && body.contains(remedy) {
            return;
        }
        assert!(begun.elapsed() < DETECTION_TIMEOUT, "no 503 with {remedy:?} but {head} {body}");
        tokio::time::sleep(PAUSE).await;
    }
}

/// Waits until `/readyz` returns 200.
///
/// # Panics
/// On timeout.
pub async fn wait_until_ready(node: &Node) {
    let begun = Instant::now();
    loop {
        let (head, body) = get(node.admin(), "/readyz", "");
        if head.starts_with("HTTP/1.1 200") {
            return;
        }
        assert!(begun.elapsed() < DETECTION_TIMEOUT, "the node is still not ready: {body}");
        tokio::time::sleep(PAUSE).await;
    }
}
