//! This node's copy of the [`Map`], shared by all its tasks, and notifications when it changes.
//!
//! # Invariants
//!
//! * Maps come from the node's own state machine and from peers; only a newer version is accepted, so the order in which
//!   they come does not matter.
//! * The [`ShardHost`] is notified of changes in the order of versions, after readers can see them. It is not told of an epoch
//!   that it has just asked for: that is the reply to its request.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};

use hubbub_protocol::{
    ids::{Epoch, NodeId},
    ports::ShardHost,
    shard::ShardId,
};
use parking_lot::{Mutex, RwLock};
use tokio::sync::watch;

use super::map::{ChangeIndex, Cursor, Map, MapDelta};
use crate::control::{EpochRenewal, ShardState};

/// Renewals of one shard that may be in flight: one proposal at a time, and a few that failed.
const EXPECTED_MAX: usize = 8;

#[derive(Debug)]
struct Current {
    map: Arc<Map>,
    others: Arc<[NodeId]>,
}

pub(super) struct SharedMap {
    me: NodeId,
    current: RwLock<Current>,
    /// Locked while the map is replaced and the shard host is notified.
    update: Mutex<Update>,
    versions: watch::Sender<u64>,
}

#[derive(Default)]
struct Update {
    changes: ChangeIndex,
    shard_host: Option<Arc<dyn ShardHost>>,
    /// Epochs that this node has requested and not seen yet, the newest [`EXPECTED_MAX`] for each shard.
    expected: BTreeMap<ShardId, VecDeque<Epoch>>,
}

impl Update {
    /// Whether the only change of this shard is an epoch that `me` has requested.
    fn is_expected(&mut self, me: NodeId, shard: ShardId, old: &Map, new: &Map) -> bool {
        let ours = |map: &Map| map.shard(shard).is_some_and(|at| at.owner == me && at.state == ShardState::Stable);
        let epoch = new.shard(shard).map(|place| place.epoch);
        let (Some(epoch), Some(expected)) = (epoch, self.expected.get_mut(&shard)) else { return false };
        let is_expected = expected.contains(&epoch);
        expected.retain(|expected| *expected > epoch);
        is_expected && ours(old) && ours(new)
    }
}

/// The result of applying a delta that the leader pushed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DeltaResult {
    /// The map is at its version now.
    Applied,
    /// It contained nothing new.
    Known,
    /// Changes before it are missing: fetch them.
    Gap,
}

impl SharedMap {
    pub(super) fn new(me: NodeId) -> Self {
        let current = Current { map: Arc::default(), others: Arc::from([]) };
        Self { me, current: RwLock::new(current), update: Mutex::default(), versions: watch::Sender::new(0) }
    }

    pub(super) fn current(&self) -> Arc<Map> {
        self.current.read().map.clone()
    }

    /// Reads without a copy. `look` must be short.
    pub(super) fn read<T>(&self, look: impl FnOnce(&Map) -> T) -> T {
        look(&self.current.read().map)
    }

    pub(super) fn version(&self) -> u64 {
        self.current.read().map.version
    }

    pub(super) fn others(&self) -> Arc<[NodeId]> {
        self.current.read().others.clone()
    }

    /// Receives each new version.
    pub(super) fn versions(&self) -> watch::Receiver<u64> {
        self.versions.subscribe()
    }

    /// Tells `shard_host` of later changes, and at once of all shards: any may have changed since it first read the map.
    pub(super) fn set_shard_host(&self, shard_host: Arc<dyn ShardHost>) {
        let mut update = self.update.lock();
        shard_host.map_changed(&self.current().each_shard().map(|(shard, _)| shard).collect::<Vec<_>>());
        update.shard_host = Some(shard_host);
    }

    pub(super) fn shard_host(&self) -> Option<Arc<dyn ShardHost>> {
        self.update.lock().shard_host.clone()
    }

    /// This node is about to ask for `renewals`.
    pub(super) fn expect_renewals(&self, renewals: &[EpochRenewal]) {
        let mut update = self.update.lock();
        for renewal in renewals {
            let expected = update.expected.entry(renewal.shard).or_default();
            expected.push_back(renewal.next_epoch());
            if expected.len() > EXPECTED_MAX {
                expected.pop_front();
            }
        }
    }

    /// Replaces the map if `map` is newer.
    pub(super) fn replace_if_newer(&self, map: Map) {
        self.replace(|old| (map.version > old.version).then_some(map));
    }

    /// Applies a delta that the leader pushed.
    pub(super) fn apply_delta(&self, delta: MapDelta) -> DeltaResult {
        let mut result = DeltaResult::Known;
        self.replace(|old| {
            if delta.to <= old.version {
                return None;
            }
            if delta.from > old.version || delta.next.is_some() {
                result = DeltaResult::Gap;
                return None;
            }
            result = DeltaResult::Applied;
            let version = delta.to;
            let mut map = Map { version, ..old.clone() };
            map.take(delta);
            Some(map)
        });
        result
    }

    /// Applies all parts of a reply. The result has the version of the first part: later ones may be newer.
    pub(super) fn apply_deltas(&self, deltas: Vec<MapDelta>) {
        let Some((from, to)) = deltas.first().map(|first| (first.from, first.to)) else { return };
        self.replace(|old| {
            if to <= old.version || from > old.version {
                return None;
            }
            let mut map = Map { version: to, ..old.clone() };
            deltas.into_iter().for_each(|delta| map.take(delta));
            Some(map)
        });
    }

    /// What changed after `from`, from `at` on.
    pub(super) fn delta(&self, from: u64, at: Cursor) -> MapDelta {
        let update = self.update.lock();
        let map = self.current();
        update.changes.delta(&map, from, at)
    }

    fn replace(&self, change: impl FnOnce(&Map) -> Option<Map>) {
        let mut update = self.update.lock();
        let old = self.current();
        let Some(mut map) = change(&old) else { return };
        for (new, old) in map.shards.iter_mut().zip(&old.shards) {
            // Parts of a reply may be newer than its version.
            if old.epoch > new.epoch {
                *new = *old;
            }
        }
        update.changes.note(&old, &map);
        let (version, others, map) = (map.version, map.others(self.me), Arc::new(map));
        *self.current.write() = Current { map: map.clone(), others };
        self.versions.send_replace(version);
        let mut changed: Vec<ShardId> = map.changed_since(&old);
        changed.retain(|shard| !update.is_expected(self.me, *shard, &old, &map));
        if let Some(shard_host) = update.shard_host.as_ref().filter(|_| !changed.is_empty()) {
            shard_host.map_changed(&changed);
        }
    }
}
