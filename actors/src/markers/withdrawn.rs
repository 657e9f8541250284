//! Mentions recently withdrawn by an edit, a deletion or retention.
//!
//! A mention reaches a node via the user's home or the store, and its withdrawal comes directly. Without this memory, a
//! mention that arrives second would count for as long as the user stays.

use std::collections::HashMap;

use hubbub_protocol::ids::{RoomId, Seq, UserId};

use crate::room::mentions::MentionChange;

/// A withdrawal is kept for between this many flushes and twice as many: 8 to 16 s.
const WRITES: u32 = 16;

/// Whom an event still mentions; `None` stands for everyone.
type Remaining = HashMap<(RoomId, Seq), Vec<Option<UserId>>>;

#[derive(Debug, Default)]
pub(super) struct Withdrawn {
    newer: Remaining,
    older: Remaining,
    /// The newer and the older cuts: no event up to one mentions anybody.
    cuts: [HashMap<RoomId, Seq>; 2],
    writes: u32,
}

impl Withdrawn {
    pub(super) fn note(&mut self, change: &MentionChange) {
        if let Some(to) = change.cut() {
            let newest = self.cuts[0].entry(change.room).or_default();
            *newest = to.max(*newest);
        }
        for (_, seq) in &change.before {
            let remaining = change.after.iter().filter(|(_, since)| since == seq).map(|(whom, _)| *whom);
            self.newer.insert((change.room, *seq), remaining.collect());
        }
    }

    /// Whether the event `seq` no longer mentions `whom`.
    pub(super) fn has(&self, whom: Option<UserId>, room: RoomId, seq: Seq) -> bool {
        let remaining = self.newer.get(&(room, seq)).or_else(|| self.older.get(&(room, seq)));
        remaining.is_some_and(|remaining| !remaining.contains(&whom) && !remaining.contains(&None))
            || self.cuts.iter().any(|cuts| cuts.get(&room).is_some_and(|to| seq <= *to))
    }

    /// Ages the entries by one flush.
    pub(super) fn age(&mut self) {
        self.writes += 1;
        if self.writes == WRITES {
            self.older = std::mem::take(&mut self.newer);
            self.cuts[1] = std::mem::take(&mut self.cuts[0]);
            self.writes = 0;
        }
    }
}
