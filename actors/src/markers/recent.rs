//! Recently moved markers, local or reported by other nodes, which the store may not have yet.

use std::collections::BTreeMap;

use hubbub_protocol::ids::{RoomId, Seq, UserId};

/// Flushes after which a moved marker has reached even a slow store.
const WRITES: u32 = 8;

type Moved = BTreeMap<(UserId, RoomId), Seq>;

/// Keeps each moved marker for between [`WRITES`] and twice as many flushes.
#[derive(Debug, Default)]
pub(super) struct Recent {
    newer: Moved,
    older: Moved,
    writes: u32,
}

impl Recent {
    pub(super) fn note(&mut self, user: UserId, room: RoomId, seq: Seq) {
        let known = self.newer.entry((user, room)).or_default();
        *known = (*known).max(seq);
    }

    /// A user's recently moved markers; a room may appear twice.
    pub(super) fn of(&self, user: UserId) -> Vec<(RoomId, Seq)> {
        let all = (user, RoomId::from_raw(0))..=(user, RoomId::from_raw(u64::MAX));
        let moved = self.older.range(all.clone()).chain(self.newer.range(all));
        moved.map(|((_, room), seq)| (*room, *seq)).collect()
    }

    /// Ages the entries by one flush.
    pub(super) fn written(&mut self) {
        self.writes += 1;
        if self.writes == WRITES {
            self.older = std::mem::take(&mut self.newer);
            self.writes = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moved_markers_are_kept_until_stored() {
        let (user, room) = (UserId::from_raw(1), RoomId::from_raw(5));
        let mut recent = Recent::default();
        recent.note(user, room, Seq(4));
        recent.note(user, room, Seq(3));
        recent.note(UserId::from_raw(2), room, Seq(9));
        for _ in 1..2 * WRITES {
            recent.written();
            assert_eq!(recent.of(user), [(room, Seq(4))]);
        }
        recent.written();
        assert_eq!(recent.of(user), []);
    }
}
