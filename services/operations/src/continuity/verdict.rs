//! Decides at startup whether the store was rolled back. Pure.

use std::cmp::Ordering;

use hubbub_protocol::time::Timestamp;
use hubbub_storage::witness::{Lineage, Position};

use super::saved::Saved;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    /// Nothing is lost, or the loss is already marked.
    Whole,
    /// At least `lost` events are lost; with 0, some may be, or entries of the security log are.
    RolledBack { lost: u64 },
    /// This node is new, and leaves the decision to existing nodes.
    Unknown,
}

pub(super) struct Evidence<'a> {
    /// The node's saved state.
    pub(super) saved: Option<&'a Saved>,
    /// The store's time of its last restore.
    pub(super) restored_at: Option<Timestamp>,
    /// The lineage that the store has recorded.
    pub(super) recorded: Option<Lineage>,
    pub(super) position: &'a Position,
    /// Whether no other node can have watched the store.
    pub(super) is_alone: bool,
}

impl Evidence<'_> {
    pub(super) fn verdict(&self) -> Verdict {
        let now = self.position.lineage;
        if self.recorded.is_none() && self.position.shards.is_empty() {
            return Verdict::Whole;
        }
        let Some(saved) = self.saved else {
            return match self.recorded {
                None => Verdict::Whole,
                // The file was copied here without the rest of its data directory.
                Some(_) if is_embedded(now) => Verdict::RolledBack { lost: 0 },
                Some(recorded) if recorded == now || is_embedded(recorded) => Verdict::Whole,
                Some(_) if self.is_alone => Verdict::RolledBack { lost: 0 },
                Some(_) => Verdict::Unknown,
            };
        };
        let lost = saved.lost.max(saved.seen.lost(self.position));
        let has_standby_all = saved.is_synchronous && saved.lineage.objects == now.objects;
        let is_doubtful = if is_embedded(now) {
            // A copy of the directory may be older than what clients have seen.
            saved.is_copy
        } else {
            saved.lineage != now && !saved.is_complete && !has_standby_all
        };
        let has_all = lost == 0 && saved.seen.lost_entries(self.position) == 0;
        match self.restored_at.cmp(&saved.restored_at) {
            Ordering::Greater => Verdict::Whole,
            Ordering::Equal if has_all && !is_doubtful => Verdict::Whole,
            Ordering::Equal | Ordering::Less => Verdict::RolledBack { lost },
        }
    }
}

fn is_embedded(lineage: Lineage) -> bool {
    lineage == Lineage::default()
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{ids::ShardSeq, shard::ShardId};
    use hubbub_storage::witness::Witness;

    use super::*;

    const FIRST: Lineage = Lineage { timeline: 1, objects: (5, 6) };
    const PROMOTED: Lineage = Lineage { timeline: 2, ..FIRST };
    const DUMPED: Lineage = Lineage { objects: (7, 8), ..FIRST };
    const EMBEDDED: Lineage = Lineage { timeline: 0, objects: (0, 0) };
    const DOUBTFUL: Verdict = Verdict::RolledBack { lost: 0 };

    fn at(lineage: Lineage, head: u64) -> Position {
        Position { lineage, shards: [(ShardId(0), ShardSeq(head))].into(), ..Position::default() }
    }

    /// The file of a node that was killed after 10 events, changed by `change`.
    fn killed(lineage: Lineage, change: impl FnOnce(&mut Saved)) -> Saved {
        let witness = Witness::default();
        witness.committed(ShardId(0), ShardSeq(10));
        let mut saved = Saved::new(witness.seen(), &at(lineage, 10), None, Timestamp(1));
        change(&mut saved);
        saved
    }

    fn of(saved: &Saved, position: &Position, restored_at: Option<Timestamp>) -> Verdict {
        Evidence { saved: Some(saved), restored_at, recorded: Some(saved.lineage), position, is_alone: false }
            .verdict()
    }

    #[test]
    fn missing_events_are_a_rollback_until_it_is_marked() {
        let saved = killed(FIRST, |_| {});
        assert_eq!(of(&saved, &at(FIRST, 12), None), Verdict::Whole);
        assert_eq!(of(&saved, &at(FIRST, 7), None), Verdict::RolledBack { lost: 3 });
        assert_eq!(of(&saved, &at(FIRST, 7), Some(Timestamp(5))), Verdict::Whole);
        let noticed = killed(FIRST, |saved| saved.lost = 3);
        assert_eq!(of(&noticed, &at(FIRST, 12), None), Verdict::RolledBack { lost: 3 });
        let restored = killed(FIRST, |saved| saved.restored_at = Some(Timestamp(5)));
        assert_eq!(of(&restored, &at(FIRST, 12), None), DOUBTFUL, "the store is from before that restore");
    }

    #[test]
    fn new_lineage_needs_clean_shutdown_or_synchronous_standby() {
        assert_eq!(of(&killed(FIRST, |_| {}), &at(PROMOTED, 10), None), DOUBTFUL);
        assert_eq!(of(&killed(FIRST, |saved| saved.is_complete = true), &at(DUMPED, 10), None), Verdict::Whole);
        let synchronous = killed(FIRST, |saved| saved.is_synchronous = true);
        assert_eq!(of(&synchronous, &at(PROMOTED, 10), None), Verdict::Whole);
        assert_eq!(of(&synchronous, &at(DUMPED, 10), None), DOUBTFUL);
    }

    #[test]
    fn copied_directory_is_suspect_only_with_embedded_store() {
        assert_eq!(of(&killed(EMBEDDED, |_| {}), &at(EMBEDDED, 10), None), Verdict::Whole);
        assert_eq!(of(&killed(EMBEDDED, |saved| saved.is_copy = true), &at(EMBEDDED, 10), None), DOUBTFUL);
        assert_eq!(of(&killed(FIRST, |saved| saved.is_copy = true), &at(FIRST, 10), None), Verdict::Whole);
    }

    #[test]
    fn new_node_uses_recorded_lineage() {
        let of = |recorded, now, is_alone| {
            Evidence { saved: None, restored_at: None, recorded, position: &at(now, 10), is_alone }.verdict()
        };
        assert_eq!(of(None, PROMOTED, true), Verdict::Whole, "an earlier release recorded none");
        assert_eq!(of(Some(FIRST), FIRST, true), Verdict::Whole);
        assert_eq!(of(Some(EMBEDDED), FIRST, true), Verdict::Whole, "it was migrated");
        assert_eq!(of(Some(FIRST), PROMOTED, true), DOUBTFUL);
        assert_eq!(of(Some(FIRST), PROMOTED, false), Verdict::Unknown);
        assert_eq!(of(Some(EMBEDDED), EMBEDDED, true), DOUBTFUL);
    }
}
