//! How far each shard has been read.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use hubbub_protocol::{ids::ShardSeq, shard::ShardId, time::Timestamp};
use hubbub_storage::feed::Watermark;

use crate::index::Watermarks;

/// A shard that is followed.
#[derive(Debug, Clone, Copy, Default)]
struct Shard {
    /// Its newest searchable event.
    read: Option<Watermark>,
    /// Its newest event.
    head: ShardSeq,
    /// Whether the log may differ from the one indexed: it has not been checked since the index was opened.
    is_unchecked: bool,
}

impl Shard {
    /// A shard that is indexed up to `read`.
    fn indexed(read: Option<Watermark>) -> Self {
        Self { read, is_unchecked: read.is_some(), ..Self::default() }
    }

    fn read_to(&self) -> ShardSeq {
        self.read.map_or(ShardSeq(0), |read| read.shard_seq)
    }

    const fn is_behind(&self) -> bool {
        let read = match self.read {
            Some(read) => read.shard_seq.0,
            None => 0,
        };
        read < self.head.0
    }
}

/// The shards that a node searches.
#[derive(Debug, Default)]
pub(crate) struct Shards {
    followed: BTreeMap<ShardId, Shard>,
    /// Shards whose messages must still be removed from the index.
    dropped: BTreeSet<ShardId>,
    /// Shards that a commit is removing.
    dropping: BTreeSet<ShardId>,
    /// The watermarks found when the index was opened, for shards that are not followed yet.
    found: Watermarks,
    /// Whether anything was read since the last commit.
    changed: bool,
}

impl Shards {
    /// Starts from a newly opened index with these watermarks.
    pub(crate) fn opened(&mut self, watermarks: Watermarks) {
        self.dropped.clear();
        self.dropping.clear();
        for (id, shard) in &mut self.followed {
            *shard = Shard { head: shard.head, ..Shard::indexed(watermarks.get(id).copied()) };
        }
        self.found = watermarks;
        self.found.retain(|id, _| !self.followed.contains_key(id));
    }

    /// Whether exactly these shards are followed, and no others are in the index.
    pub(crate) fn are(&self, assigned: &BTreeSet<ShardId>) -> bool {
        self.found.is_empty() && self.followed.keys().eq(assigned)
    }

    /// Follows exactly these shards; returns those that are no longer followed.
    pub(crate) fn follow(&mut self, assigned: &BTreeSet<ShardId>) -> Vec<ShardId> {
        for id in assigned {
            self.followed.entry(*id).or_insert_with(|| Shard::indexed(self.found.remove(id)));
        }
        let mut left: Vec<ShardId> = self.followed.keys().filter(|id| !assigned.contains(id)).copied().collect();
        left.extend(std::mem::take(&mut self.found).into_keys());
        for id in &left {
            self.forget(*id);
            self.followed.remove(id);
        }
        left
    }

    /// Resets a shard so that it is read from the beginning.
    pub(super) fn forget(&mut self, id: ShardId) {
        self.dropped.insert(id);
        self.changed = true;
        if let Some(shard) = self.followed.get_mut(&id) {
            *shard = Shard { head: shard.head, ..Shard::default() };
        }
    }

    /// The shards that are followed.
    pub(super) fn ids(&self) -> Vec<ShardId> {
        self.followed.keys().copied().collect()
    }

    /// Records the shards' heads. Returns the shards whose log is shorter than what was already read, which means
    /// it was restored from a backup.
    pub(super) fn heads(&mut self, heads: &[(ShardId, ShardSeq)]) -> Vec<ShardId> {
        let mut restored = Vec::new();
        for (id, head) in heads {
            if let Some(shard) = self.followed.get_mut(id) {
                shard.head = *head;
                if shard.read_to() > *head {
                    restored.push(*id);
                }
            }
        }
        restored
    }

    /// Shards with unread events or an unchecked log, each with its backlog, smallest first.
    pub(super) fn behind(&self) -> Vec<(u64, ShardId)> {
        let mut behind: Vec<(u64, ShardId)> =
            self.followed.iter().map(|(id, shard)| (missing(shard) + u64::from(shard.is_unchecked), *id)).collect();
        behind.retain(|(missing, _)| *missing > 0);
        behind.sort_unstable();
        behind
    }

    /// How far `id` has been read; `None` if it is no longer followed.
    pub(super) fn read(&self, id: ShardId) -> Option<Option<Watermark>> {
        self.followed.get(&id).map(|shard| shard.read)
    }

    /// Whether `id` has nothing left to read up to `head`.
    pub(super) fn has_read(&self, id: ShardId, head: ShardSeq) -> bool {
        self.followed.get(&id).is_none_or(|shard| shard.read_to() >= head)
    }

    /// Notes that the log of `id` is the one that was indexed.
    pub(super) fn checked(&mut self, id: ShardId) {
        if let Some(shard) = self.followed.get_mut(&id) {
            shard.is_unchecked = false;
        }
    }

    /// Notes that `id` is read up to `end`.
    pub(super) fn advance(&mut self, id: ShardId, end: Watermark) {
        if let Some(shard) = self.followed.get_mut(&id) {
            shard.read = Some(end);
            shard.head = shard.head.max(end.shard_seq);
            self.changed = true;
        }
    }

    /// Whether the index still holds messages of `id` from before the shard was forgotten.
    pub(super) fn has_dropped(&self, id: ShardId) -> bool {
        self.dropped.contains(&id) || self.dropping.contains(&id)
    }

    /// Whether the index holds messages that are due for removal.
    pub(super) fn have_dropped(&self) -> bool {
        !self.dropped.is_empty()
    }

    /// Whether a commit would have anything to record.
    pub(super) const fn have_changed(&self) -> bool {
        self.changed
    }

    /// The data for a commit: the shards to remove, and the watermarks of the others.
    pub(super) fn commit(&mut self) -> (BTreeSet<ShardId>, Watermarks) {
        self.changed = false;
        let watermarks = self.followed.iter().filter_map(|(id, shard)| Some((*id, shard.read?)));
        let watermarks = watermarks.chain(self.found.clone()).collect();
        self.dropping = std::mem::take(&mut self.dropped);
        (self.dropping.clone(), watermarks)
    }

    /// Records that the commit succeeded or failed.
    pub(super) fn committed(&mut self, is_done: bool) {
        let dropping = std::mem::take(&mut self.dropping);
        if !is_done {
            self.dropped.extend(dropping);
            self.changed = true;
        }
    }

    /// For each lagging shard in `ranges`, the time up to which it is searchable. Empty `ranges` means all shards.
    pub(crate) fn through(&self, ranges: &[Range<u32>]) -> BTreeMap<ShardId, Timestamp> {
        let is_asked = |id: &ShardId| ranges.is_empty() || ranges.iter().any(|range| range.contains(&id.0));
        let behind = self.followed.iter().filter(|(id, shard)| shard.is_behind() && is_asked(id));
        behind.map(|(id, shard)| (*id, shard.read.map_or(Timestamp(0), |read| read.ts))).collect()
    }

    /// The numbers of shards, of their events, and of events not yet searchable.
    pub(crate) fn count(&self) -> (u32, u64, u64) {
        let events = self.followed.values().map(|shard| shard.head.0).sum();
        let shards = u32::try_from(self.followed.len()).unwrap_or(u32::MAX);
        (shards, events, self.followed.values().map(missing).sum())
    }
}

fn missing(shard: &Shard) -> u64 {
    shard.head.0.saturating_sub(shard.read_to().0)
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::{RoomId, Seq};

    use super::*;

    fn mark(shard_seq: u64) -> Watermark {
        let (room, seq) = (RoomId::from_raw(1), Seq(shard_seq));
        Watermark { shard_seq: ShardSeq(shard_seq), room, seq, ts: Timestamp(5) }
    }

    #[test]
    fn shard_resumes_at_watermark_and_is_dropped_when_unfollowed() {
        let mut shards = Shards::default();
        let [one, two, three] = [ShardId(1), ShardId(2), ShardId(3)];
        shards.opened(Watermarks::from([(one, mark(7)), (three, mark(9))]));
        assert_eq!(shards.follow(&BTreeSet::from([one, two])), [three]);
        assert_eq!(shards.heads(&[(one, ShardSeq(9)), (two, ShardSeq(1))]), []);
        assert_eq!((shards.behind(), shards.count()), (vec![(1, two), (3, one)], (2, 10, 3)));
        assert_eq!(shards.through(&[1..2]), BTreeMap::from([(one, Timestamp(5))]));
        assert_eq!(shards.commit(), (BTreeSet::from([three]), Watermarks::from([(one, mark(7))])));
        assert_eq!(shards.follow(&BTreeSet::from([two])), [one]);
        assert!([one, three].into_iter().all(|shard| shards.has_dropped(shard)));
        shards.committed(false);
        assert_eq!(shards.commit(), (BTreeSet::from([one, three]), Watermarks::new()));
        shards.committed(true);
        assert!(!shards.has_dropped(one) && shards.commit().0.is_empty());
    }

    #[test]
    fn log_shorter_than_watermark_is_reread() {
        let mut shards = Shards::default();
        shards.opened(Watermarks::from([(ShardId(1), mark(7))]));
        shards.follow(&BTreeSet::from([ShardId(1)]));
        assert_eq!(shards.heads(&[(ShardId(1), ShardSeq(3))]), [ShardId(1)]);
        shards.forget(ShardId(1));
        assert_eq!((shards.behind(), shards.read(ShardId(1))), (vec![(3, ShardId(1))], Some(None)));
    }
}
