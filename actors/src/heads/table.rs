//! The heads and newest messages that a node knows, and how commits and reads of the store are merged into them.

use std::collections::HashMap;

use hubbub_protocol::ids::{RoomId, Seq, UserId};
use hubbub_storage::NewestMessage;
use serde::{Deserialize, Serialize};

/// Rooms kept: at about 70 bytes each, 35 MB. Past it all are forgotten, and read again.
const ROOMS_MAX: usize = 500_000;

/// A room's head and newest message.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Activity {
    pub(crate) head: Seq,
    pub(crate) newest: NewestMessage,
}

/// Committed events of one room. An empty commit reports the head at which the room's actor was loaded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commit {
    pub(crate) room: RoomId,
    /// The head before the events.
    pub(crate) after: Seq,
    pub(crate) head: Seq,
    /// The fields of [`NewestMessage`], for the messages among the events.
    pub(crate) newest: (Seq, UserId, Seq),
    /// Whether any of them deletes messages.
    pub(crate) deletes: bool,
}

impl Commit {
    pub(crate) const fn new(room: RoomId, (after, head): (Seq, Seq), newest: NewestMessage, deletes: bool) -> Self {
        Self { room, after, head, newest: (newest.seq, newest.by, newest.by_others), deletes }
    }
}

#[derive(Debug, Clone, Copy, Default)]
struct Entry {
    activity: Activity,
    /// Whether `newest` is that of the whole log, and not only of the commits since `incomplete_since`.
    is_complete: bool,
    incomplete_since: u64,
}

#[derive(Debug, Default)]
pub(super) struct Table {
    rooms: HashMap<RoomId, Entry>,
    /// A logical clock that advances whenever earlier reads may have become stale.
    clock: u64,
    forgotten_at: u64,
}

impl Table {
    pub(super) fn head(&self, room: RoomId) -> Option<Seq> {
        self.rooms.get(&room).map(|entry| entry.activity.head)
    }

    pub(super) fn activity(&self, room: RoomId) -> Option<Activity> {
        self.rooms.get(&room).filter(|entry| entry.is_complete).map(|entry| entry.activity)
    }

    /// The logical time; take it before reading the store, for [`Table::read`].
    pub(super) const fn now(&self) -> u64 {
        self.clock
    }

    fn entry(&mut self, room: RoomId, head: Seq) -> &mut Entry {
        if self.rooms.len() >= ROOMS_MAX && !self.rooms.contains_key(&room) {
            self.forget(|_| true);
        }
        let activity = Activity { head, newest: NewestMessage::default() };
        self.rooms.entry(room).or_insert(Entry { activity, is_complete: head == Seq(0), incomplete_since: 0 })
    }

    pub(super) fn commit(&mut self, Commit { room, after, head, newest: (seq, by, by_others), deletes }: Commit) {
        self.clock += 1;
        let now = self.clock;
        let entry = self.entry(room, after);
        let known = entry.activity.head;
        // Only a newly loaded actor may rewind the head, which means that the database lost its newest events.
        if head == known || head < known && after != head {
            return;
        }
        if deletes || after > known || head < known {
            *entry = Entry { activity: Activity::default(), is_complete: false, incomplete_since: now };
        }
        entry.activity.head = head;
        if !deletes {
            entry.activity.newest = entry.activity.newest.merge(NewestMessage { seq, by, by_others });
        }
    }

    /// Merges a store read that started at `began`, and read the head before the newest messages.
    pub(super) fn read(&mut self, began: u64, room: RoomId, head: Seq, newest: Option<NewestMessage>) {
        if self.forgotten_at > began {
            return;
        }
        self.clock += 1;
        let now = self.clock;
        let entry = self.entry(room, head);
        if head > entry.activity.head {
            let activity = Activity { head, newest: newest.unwrap_or_default() };
            *entry = Entry { activity, is_complete: newest.is_some(), incomplete_since: now };
        } else if let Some(newest) = newest.filter(|_| !entry.is_complete && entry.incomplete_since <= began) {
            entry.activity.newest = newest.merge(entry.activity.newest);
            entry.is_complete = true;
        }
    }

    pub(super) fn forget(&mut self, is_gone: impl Fn(RoomId) -> bool) {
        self.clock += 1;
        self.forgotten_at = self.clock;
        self.rooms.retain(|room, _| !is_gone(*room));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: RoomId = RoomId::from_raw(1);
    const ADA: UserId = UserId::from_raw(1);
    const BOB: UserId = UserId::from_raw(2);

    const fn newest(seq: u64, by: UserId, by_others: u64) -> NewestMessage {
        NewestMessage { seq: Seq(seq), by, by_others: Seq(by_others) }
    }

    const fn message(seq: u64, by: UserId) -> Commit {
        Commit::new(ROOM, (Seq(seq - 1), Seq(seq)), newest(seq, by, 0), false)
    }

    fn deletion(seq: u64) -> Commit {
        Commit::new(ROOM, (Seq(seq - 1), Seq(seq)), NewestMessage::default(), true)
    }

    #[test]
    fn commit_during_read_is_merged() {
        let mut table = Table::default();
        let began = table.now();
        table.commit(message(5, BOB));
        assert_eq!((table.head(ROOM), table.activity(ROOM)), (Some(Seq(5)), None));
        table.read(began, ROOM, Seq(4), Some(newest(4, ADA, 2)));
        assert_eq!(table.activity(ROOM), Some(Activity { head: Seq(5), newest: newest(5, BOB, 4) }));
    }

    #[test]
    fn deletion_or_missed_commit_requires_fresh_read() {
        for commit in [deletion(5), message(7, BOB)] {
            let mut table = Table::default();
            let began = table.now();
            table.read(began, ROOM, Seq(4), Some(newest(4, ADA, 2)));
            table.commit(commit);
            table.read(began, ROOM, Seq(4), Some(newest(4, ADA, 2)));
            assert_eq!(table.activity(ROOM), None);
            table.read(table.now(), ROOM, commit.head, Some(newest(2, BOB, 0)));
            assert_eq!(table.activity(ROOM).map(|activity| activity.head), Some(commit.head));
        }
    }

    #[test]
    fn commit_older_than_read_is_ignored() {
        let mut table = Table::default();
        table.read(0, ROOM, Seq(6), Some(newest(2, ADA, 0)));
        table.commit(message(5, BOB));
        table.commit(deletion(6));
        assert_eq!(table.activity(ROOM), Some(Activity { head: Seq(6), newest: newest(2, ADA, 0) }));
    }

    #[test]
    fn loaded_actor_may_rewind_head() {
        let mut table = Table::default();
        table.read(0, ROOM, Seq(6), Some(newest(6, ADA, 0)));
        table.commit(Commit::new(ROOM, (Seq(3), Seq(3)), NewestMessage::default(), false));
        assert_eq!((table.head(ROOM), table.activity(ROOM)), (Some(Seq(3)), None));
    }

    #[test]
    fn read_started_before_invalidation_is_discarded() {
        let mut table = Table::default();
        let began = table.now();
        table.commit(message(5, BOB));
        table.forget(|_| true);
        table.read(began, ROOM, Seq(4), None);
        assert_eq!(table.head(ROOM), None);
    }

    #[test]
    fn room_count_is_bounded() {
        let mut table = Table::default();
        (0..ROOMS_MAX as u64 + 3).for_each(|raw| table.read(table.now(), RoomId::from_raw(raw), Seq(1), None));
        assert_eq!(table.rooms.len(), 3);
    }
}
