//! What was sent, acknowledged and delivered, and the rules by which these must agree with a room's log.

use std::collections::{BTreeMap, HashMap, HashSet};

use hubbub_protocol::ids::{MessageKey, RoomId, UserId};
use serde::Deserialize;

use super::report::Check;

/// The check that has failed, and how.
pub(super) type Violation = (Check, String);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Message {
    pub(super) room: RoomId,
    pub(super) key: MessageKey,
    pub(super) by: UserId,
    pub(super) text: String,
}

/// An event as it is pushed, or read from the log.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct Event {
    pub(super) room: RoomId,
    pub(super) seq: u64,
    by: UserId,
    key: Option<MessageKey>,
    #[serde(default)]
    data: Data,
}

#[derive(Debug, Clone, Default, Deserialize)]
struct Data {
    text: Option<String>,
}

#[derive(Debug, Default)]
pub(super) struct Ledger {
    /// Every message, recorded before its first attempt, with its seq once known.
    sent: HashMap<MessageKey, (Message, Option<u64>)>,
    /// What was acknowledged or delivered, and so must be in the log.
    committed: BTreeMap<(RoomId, u64), MessageKey>,
}

impl Ledger {
    pub(super) fn sending(&mut self, message: &Message) {
        self.sent.insert(message.key, (message.clone(), None));
    }

    pub(super) fn len(&self) -> usize {
        self.committed.len()
    }

    /// The newest seq that is known of `room`.
    pub(super) fn head(&self, room: RoomId) -> u64 {
        self.committed.range((room, 0)..=(room, u64::MAX)).next_back().map_or(0, |((_, seq), _)| *seq)
    }

    pub(super) fn acknowledged(&mut self, key: MessageKey, seq: u64) -> Option<Violation> {
        let (message, known) = self.sent.get_mut(&key)?;
        let (room, first) = (message.room, *known.get_or_insert(seq));
        if *self.committed.entry((room, seq)).or_insert(key) != key {
            return Some((Check::Storage, format!("seq {seq} of room {room} was given to two messages")));
        }
        (first != seq).then(|| (Check::Retries, format!("one key got the seqs {first} and {seq} in room {room}")))
    }

    pub(super) fn delivered(&mut self, event: &Event) -> Option<Violation> {
        match self.key_if_unchanged(event) {
            Some(key) => self.acknowledged(key, event.seq),
            None => Some((Check::Delivery, format!("event {} of room {} arrived changed", event.seq, event.room))),
        }
    }

    /// The drill's rooms have no events but its messages.
    fn key_if_unchanged(&self, event: &Event) -> Option<MessageKey> {
        let (sent, _) = self.sent.get(&event.key?)?;
        let is_same = (sent.room, sent.by, Some(&sent.text)) == (event.room, event.by, event.data.text.as_ref());
        is_same.then_some(sent.key)
    }

    /// Compares the whole log of `room`. A message that was never acknowledged may or may not be in it.
    pub(super) fn compare(&self, room: RoomId, log: &[Event]) -> Vec<Violation> {
        let (mut violations, mut keys, mut last) = (Vec::new(), HashSet::new(), 0);
        let mut note =
            |check, seq: u64, what: &str| violations.push((check, format!("event {seq} of room {room} {what}")));
        for event in log {
            if event.seq <= last {
                note(Check::Storage, event.seq, "is out of order");
            } else if event.seq > last + 1 {
                note(Check::Storage, last + 1, "is missing");
            }
            last = last.max(event.seq);
            match self.key_if_unchanged(event) {
                None => note(Check::Storage, event.seq, "differs from what was sent"),
                Some(key) if !keys.insert(key) => note(Check::Retries, event.seq, "repeats an earlier message"),
                Some(key) if self.committed.get(&(room, event.seq)).is_some_and(|known| *known != key) => {
                    note(Check::Storage, event.seq, "is not the message that was acknowledged");
                }
                Some(_) => {}
            }
        }
        if last < self.head(room) {
            note(Check::Storage, last + 1, "is missing, and all after it");
        }
        violations
    }
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;

    const ROOM: RoomId = RoomId::from_raw(1);

    fn key(number: u64) -> MessageKey {
        MessageKey(Uuid::from_u64_pair(0, number))
    }

    /// Four messages, of which the last was not acknowledged, and their log.
    fn talk() -> (Ledger, Vec<Event>) {
        let (mut ledger, mut log, by) = (Ledger::default(), Vec::new(), UserId::from_raw(2));
        for seq in 1..=4 {
            ledger.sending(&Message { room: ROOM, key: key(seq), by, text: seq.to_string() });
            assert!(seq == 4 || ledger.acknowledged(key(seq), seq).is_none());
            log.push(Event {
                room: ROOM,
                seq,
                by,
                key: Some(key(seq)),
                data: Data { text: Some(seq.to_string()) },
            });
        }
        (ledger, log)
    }

    fn found(change: impl FnOnce(&mut Vec<Event>)) -> String {
        let (ledger, mut log) = talk();
        change(&mut log);
        ledger.compare(ROOM, &log).into_iter().map(|(_, found)| found).collect()
    }

    #[test]
    fn unacknowledged_message_may_be_absent() {
        assert_eq!(found(|_| {}), "");
        assert_eq!(found(|log| log.truncate(3)), "");
    }

    #[test]
    fn every_log_alteration_is_detected() {
        assert!(found(|log| drop(log.remove(0))).ends_with("is missing"));
        assert!(found(|log| log.truncate(2)).ends_with("all after it"));
        assert!(found(|log| log.swap(0, 1)).contains("out of order"));
        assert!(found(|log| log[1].data.text = None).contains("differs"));
        assert!(found(|log| log[1].by = UserId::from_raw(3)).contains("differs"));
        assert!(found(|log| log[3] = Event { seq: 4, ..log[0].clone() }).contains("repeats"));
        assert!(found(|log| log[2] = Event { seq: 3, ..log.remove(3) }).contains("not the message"));
    }

    #[test]
    fn keys_and_seqs_map_one_to_one() {
        let (mut ledger, _) = talk();
        assert_eq!(ledger.acknowledged(key(1), 1), None);
        assert!(matches!(ledger.acknowledged(key(1), 9), Some((Check::Retries, _))));
        assert!(matches!(ledger.acknowledged(key(4), 3), Some((Check::Storage, _))));
    }

    #[test]
    fn delivered_message_must_be_stored() {
        let (mut ledger, log) = talk();
        assert_eq!(ledger.delivered(&log[3]), None);
        assert_eq!(ledger.compare(ROOM, &log[..3]).len(), 1);
    }
}
