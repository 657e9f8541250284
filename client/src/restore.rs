//! Handles a restore from a backup, after which a seq that the client knows may refer to a different event.
//!
//! The node only reports when the restore happened. The client finds where the log was cut by reading it: events
//! before the cut are older than those written since, and timestamps never decrease within a log.

use hubbub_protocol::{ids::Seq, op::Op, time::Timestamp};

use crate::room_event::RoomEvent;

/// A range that fits in one page of the log is read from its start; a longer one is halved.
const STRETCH_MAX: u64 = 100;

/// A binary search for the last event seen by the client that survived a restore.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CutSearch {
    /// Events from this time on were written after the restore.
    pub(crate) new_since: Timestamp,
    /// The cut is between `low` and `high`, inclusive.
    low: Seq,
    high: Seq,
}

impl CutSearch {
    /// A search among the events up to `seen`.
    pub(crate) const fn new(seen: Seq, new_since: Timestamp) -> Self {
        Self { new_since, low: Seq(0), high: seen }
    }

    /// The page to read next begins after this seq.
    pub(crate) const fn next_after(&self) -> Seq {
        let stretch = self.high.0 - self.low.0;
        if stretch <= STRETCH_MAX { self.low } else { Seq(self.low.0 + stretch / 2) }
    }

    /// Processes the page after [`CutSearch::next_after`]; returns the cut once it is known. Each page narrows the
    /// search.
    pub(crate) fn page(&mut self, page: &[RoomEvent]) -> Option<Seq> {
        let is_old = |received: &&RoomEvent| received.ts().is_some_and(|ts| ts < self.new_since);
        let old = page.iter().take_while(is_old).count();
        match old.checked_sub(1).and_then(|last| page.get(last)) {
            Some(last) => {
                self.low = last.seq.clamp(self.low, self.high);
                if old < page.len() {
                    self.high = self.low;
                }
            }
            None => self.high = self.next_after(),
        }
        (self.low == self.high).then_some(self.low)
    }
}

/// Whether a request refers to a message by seq, and so must not be carried over a restore.
pub(crate) const fn acts_on_a_seq(op: &Op) -> bool {
    matches!(
        op,
        Op::Send { reply_to: Some(_), .. }
            | Op::Edit { .. }
            | Op::Delete { .. }
            | Op::React { .. }
            | Op::Unreact { .. }
            | Op::Pin { .. }
            | Op::Unpin { .. }
            | Op::Thread { .. }
            | Op::Read { .. }
    )
}
