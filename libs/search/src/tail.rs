//! The tail: the current state of each message that changed since the last commit.
//!
//! It is searched in memory, and its entries override those in the index.

use std::{
    collections::{HashMap, hash_map::Entry},
    hash::BuildHasherDefault,
    sync::Arc,
};

use hubbub_protocol::shard::{ShardBits, ShardId};

use crate::{
    conditions::IdHasher,
    document::{Document, Key},
};

/// A change of a message.
#[derive(Debug, Clone)]
pub(crate) struct Change {
    /// The message as it is now; `None` when it is deleted.
    pub(crate) document: Option<Arc<Document>>,
    /// Whether the index may have an older state of it.
    pub(crate) replaces: bool,
    /// Orders the tail's changes, so that those made during a commit are kept.
    version: u64,
}

/// The changes since the last commit.
#[derive(Debug, Clone, Default)]
pub(crate) struct Tail {
    changes: HashMap<Key, Change, BuildHasherDefault<IdHasher>>,
    /// How many of them may override an indexed message.
    replacing: usize,
    version: u64,
}

impl Tail {
    /// How many messages changed.
    pub(crate) fn len(&self) -> usize {
        self.changes.len()
    }

    /// How many messages it has that the index does not have.
    pub(crate) fn added(&self) -> u64 {
        self.changes.values().filter(|change| change.document.is_some() && !change.replaces).count() as u64
    }

    /// Notes the state of a message. `replaces` says whether the index may have an older one.
    pub(crate) fn put(&mut self, key: Key, document: Option<Document>, replaces: bool) {
        self.version += 1;
        let before = self.changes.get(&key).is_some_and(|change| change.replaces);
        let change =
            Change { document: document.map(Arc::new), replaces: before || replaces, version: self.version };
        self.replacing += usize::from(change.replaces && !before);
        self.changes.insert(key, change);
    }

    /// Whether any indexed message is out of date.
    pub(crate) const fn hides_any(&self) -> bool {
        self.replacing > 0
    }

    /// Whether the indexed version of this message is out of date.
    pub(crate) fn hides(&self, key: Key) -> bool {
        self.changes.get(&key).is_some_and(|change| change.replaces)
    }

    /// The messages that can be found.
    pub(crate) fn documents(&self) -> impl Iterator<Item = &Document> {
        self.changes.values().filter_map(|change| change.document.as_deref())
    }

    /// All changes, to be committed.
    pub(crate) fn changes(&self) -> Vec<(Key, Change)> {
        self.changes.iter().map(|(key, change)| (*key, change.clone())).collect()
    }

    /// Removes committed entries, unless they have changed again.
    pub(crate) fn committed(&mut self, changes: &[(Key, Change)]) {
        for (key, committed) in changes {
            if let Entry::Occupied(mut slot) = self.changes.entry(*key) {
                if slot.get().version == committed.version {
                    slot.remove();
                } else {
                    slot.get_mut().replaces = true;
                }
            }
        }
        self.count();
    }

    /// After a commit that failed at an unknown point: the index may have these, so the next commit must replace them.
    pub(crate) fn maybe_committed(&mut self, changes: &[(Key, Change)]) {
        for (key, _) in changes {
            self.changes.entry(*key).and_modify(|change| change.replaces = true);
        }
        self.count();
    }

    fn count(&mut self) {
        self.replacing = self.changes.values().filter(|change| change.replaces).count();
    }

    /// Forgets the messages of a shard.
    pub(crate) fn forget(&mut self, shard: ShardId, bits: ShardBits) {
        self.changes.retain(|(room, _), _| bits.shard_of(*room) != shard);
        self.count();
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::{RoomId, Seq};

    use super::*;

    #[test]
    fn changes_during_commit_stay_in_tail() {
        let (one, other) = ((RoomId::from_raw(1), Seq(1)), (RoomId::from_raw(1), Seq(2)));
        let mut tail = Tail::default();
        tail.put(one, None, false);
        tail.put(other, None, false);
        let committing = tail.changes();
        tail.put(other, None, false);
        tail.committed(&committing);
        assert!(!tail.hides(one) && tail.hides(other), "the commit has put an older state into the index");
        assert!(tail.hides_any() && tail.changes()[0].1.replaces);
        tail.forget(ShardBits::new(0).shard_of(other.0), ShardBits::new(0));
        assert!(tail.len() == 0 && !tail.hides_any());
    }
}
