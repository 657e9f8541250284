//! The deferred events of this node's shards, and which of them may be decided now.
//!
//! This is a working copy of the list in the store.

use std::collections::BTreeSet;

use hubbub_protocol::ids::{RoomId, Seq};
use hubbub_storage::inbox::Deferred;
use parking_lot::Mutex;
use tokio::sync::Notify;

/// With this many events waiting, at about 50 bytes each, the follower reads no further.
const EVENTS_MAX: usize = 10_000;

#[derive(Debug, Default)]
pub(crate) struct Backlog {
    events: Mutex<BTreeSet<Deferred>>,
    added: Notify,
    /// Held while events are being decided, so that none is begun twice.
    pub(super) working: tokio::sync::Mutex<()>,
    /// Held for one chunk of recipients. The lock is fair, so a small audience overtakes a large one, and appends never
    /// queue behind more than one chunk.
    pub(super) turn: tokio::sync::Mutex<()>,
}

/// Whether two events concern one message, so that they must be decided in order.
pub(super) fn overlap(one: &Deferred, other: &Deferred) -> bool {
    one.room == other.room && one.messages.0 <= other.messages.1 && other.messages.0 <= one.messages.1
}

fn is_blocked(events: &BTreeSet<Deferred>, event: &Deferred) -> bool {
    // No event about a message precedes that message.
    let earliest = Deferred { seq: event.messages.0.min(event.seq), messages: (Seq(0), Seq(0)), ..*event };
    events.range(earliest..*event).any(|earlier| overlap(earlier, event))
}

impl Backlog {
    pub(super) fn extend(&self, events: Vec<Deferred>) {
        if !events.is_empty() {
            self.events.lock().extend(events);
            self.added.notify_one();
        }
    }

    pub(super) fn remove(&self, event: &Deferred) {
        self.events.lock().remove(event);
    }

    pub(super) fn retain_rooms(&self, keep: impl Fn(RoomId) -> bool) {
        self.events.lock().retain(|event| keep(event.room));
    }

    pub(super) fn is_full(&self) -> bool {
        self.events.lock().len() >= EVENTS_MAX
    }

    /// Whether an earlier event about the same message is still waiting.
    pub(super) fn blocks(&self, event: &Deferred) -> bool {
        is_blocked(&self.events.lock(), event)
    }

    /// The first event that is `predicate` and waits for no other.
    pub(super) fn next(&self, predicate: impl Fn(&Deferred) -> bool) -> Option<Deferred> {
        let events = self.events.lock();
        events.iter().find(|event| predicate(event) && !is_blocked(&events, event)).copied()
    }

    /// Waits until events may have been added.
    pub(super) async fn added(&self) {
        self.added.notified().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_waits_only_for_same_message_predecessors() {
        let event = |seq, first, last| Deferred {
            room: RoomId::from_raw(1),
            seq: Seq(seq),
            messages: (Seq(first), Seq(last)),
        };
        let (created, other, edit, purge) = (event(1, 1, 1), event(2, 2, 2), event(3, 1, 1), event(4, 2, 3));
        let backlog = Backlog::default();
        backlog.extend(vec![created, other, edit, purge]);
        assert_eq!([created, other, edit, purge].map(|one| backlog.blocks(&one)), [false, false, true, true]);
        backlog.remove(&created);
        assert_eq!(backlog.next(|one| *one != other), Some(edit));
    }
}
