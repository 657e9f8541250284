//! What this node has just committed, so that a follower of the log need neither poll the store nor read it back.
//!
//! What is here equals what the store would return. Anything else is left out, and the follower reads the store.

use std::collections::{BTreeSet, HashMap};

use hubbub_protocol::{ids::ShardSeq, shard::ShardId};
use hubbub_storage::{ShardAppend, StoredEvent};
use parking_lot::Mutex;

/// Bytes kept for all shards: a few thousand messages. A follower that is further behind reads large pages anyway.
const BYTES_MAX: usize = 1 << 20;

#[derive(Debug, Default)]
pub(crate) struct Commits(Mutex<Kept>);

#[derive(Debug, Default)]
struct Kept {
    of_shard: HashMap<ShardId, Vec<StoredEvent>>,
    bytes: usize,
    changed: BTreeSet<ShardId>,
}

impl Kept {
    fn remove(&mut self, shard: ShardId) -> Vec<StoredEvent> {
        let events = self.of_shard.remove(&shard).unwrap_or_default();
        self.bytes -= events.iter().map(|event| cost(&event.push)).sum::<usize>();
        events
    }
}

const fn cost(push: &[u8]) -> usize {
    size_of::<StoredEvent>() + push.len()
}

impl Commits {
    /// Keeps the events of a part that is committed.
    pub(crate) fn add(&self, part: &ShardAppend) {
        let mut kept = self.0.lock();
        kept.changed.insert(part.shard);
        // The store has removed the text from the earlier events.
        if part.events.iter().any(|event| event.kind.deletes()) {
            kept.remove(part.shard);
            return;
        }
        kept.bytes += part.events.iter().map(|event| cost(&event.push)).sum::<usize>();
        if kept.bytes > BYTES_MAX {
            (kept.of_shard, kept.bytes) = (HashMap::new(), 0);
        } else {
            kept.of_shard.entry(part.shard).or_default().extend(part.events.iter().map(StoredEvent::from));
        }
    }

    /// The shards that have changed since the last call.
    pub(crate) fn take_shards(&self) -> BTreeSet<ShardId> {
        std::mem::take(&mut self.0.lock().changed)
    }

    /// Removes a shard's events, and returns those after `position` if they follow it without a gap.
    pub(crate) fn take_events(&self, shard: ShardId, position: ShardSeq) -> Option<Vec<StoredEvent>> {
        let mut events = self.0.lock().remove(shard);
        events.retain(|event| event.shard_seq > position);
        let is_dense = events.iter().zip(position.0 + 1..).all(|(event, expected)| event.shard_seq.0 == expected);
        (is_dense && !events.is_empty()).then_some(events)
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{
        event::EventKind,
        ids::{Epoch, RoomId, Seq, UserId},
        time::Timestamp,
    };
    use hubbub_storage::NewEvent;

    use super::*;

    const SHARD: ShardId = ShardId(3);

    fn part(at: u64, kind: EventKind, bytes: usize) -> ShardAppend {
        let event = NewEvent {
            room: RoomId::from_raw(1),
            seq: Seq(at),
            shard_seq: ShardSeq(at),
            by: UserId::from_raw(2),
            kind,
            key: None,
            ts: Timestamp(0),
            target: None,
            push: vec![0; bytes].into(),
        };
        ShardAppend {
            shard: SHARD,
            epoch: Epoch(1),
            old_head: ShardSeq(at - 1),
            events: vec![event],
            effects: Vec::new(),
        }
    }

    fn taken(parts: &[ShardAppend], position: u64) -> Option<Vec<u64>> {
        let commits = Commits::default();
        parts.iter().for_each(|part| commits.add(part));
        let events = commits.take_events(SHARD, ShardSeq(position));
        assert_eq!(commits.0.lock().bytes, 0);
        Some(events?.iter().map(|event| event.shard_seq.0).collect())
    }

    #[test]
    fn only_contiguous_events_are_returned() {
        let messages =
            |all: &[u64]| all.iter().map(|at| part(*at, EventKind::MessageCreated, 9)).collect::<Vec<_>>();
        assert_eq!(taken(&messages(&[4, 5, 6]), 4), Some(vec![5, 6]));
        assert_eq!(taken(&messages(&[4, 5, 6]), 2), None);
        assert_eq!(taken(&messages(&[4, 5, 6]), 6), None);
        assert_eq!(taken(&messages(&[4, 6]), 3), None, "another node owned the shard meanwhile");
    }

    #[test]
    fn deleted_message_is_read_from_store() {
        let kinds = [EventKind::MessageCreated, EventKind::MessageDeleted, EventKind::MessageCreated];
        let parts: Vec<_> = (1..).zip(kinds).map(|(at, kind)| part(at, kind, 9)).collect();
        assert_eq!((taken(&parts, 0), taken(&parts, 2)), (None, Some(vec![3])));
    }

    #[test]
    fn buffer_stays_within_limit() {
        let parts = [1, 2, 3].map(|at| part(at, EventKind::MessageCreated, BYTES_MAX / 2));
        assert_eq!((taken(&parts, 0), taken(&parts, 2)), (None, Some(vec![3])));
    }
}
