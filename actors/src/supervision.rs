//! State shared between a node's supervisors and its other components.

use std::{collections::HashMap, sync::OnceLock};

use hubbub_protocol::{
    ids::{RoomId, Seq},
    shard::ShardId,
    time::Timestamp,
};
use parking_lot::Mutex;
use ractor::ActorCell;

use crate::relay::Follower;

/// How long a room stays quarantined, in milliseconds.
const QUARANTINE_MS: u64 = 60_000;

/// The followers of a failed relay, and their position.
#[derive(Debug)]
pub struct Orphans {
    pub room: RoomId,
    /// The last seq that all of them have.
    pub head: Seq,
    pub followers: Vec<Box<Follower>>,
}

/// The supervisors that new actors link to, with quarantined rooms and orphaned followers.
#[derive(Debug, Default)]
pub struct Supervisors {
    shards: OnceLock<Vec<ActorCell>>,
    people: OnceLock<ActorCell>,
    /// Repeatedly failing rooms, with the start of their quarantine.
    quarantine: Mutex<HashMap<RoomId, Timestamp>>,
    /// Followers waiting for their relay's successor.
    orphans: Mutex<Vec<Orphans>>,
}

const UNSET: &str = "the hub starts its supervisors first";

impl Supervisors {
    /// Registers the shard supervisors and the supervisor of users and sessions.
    pub(crate) fn set(&self, shards: Vec<ActorCell>, people: ActorCell) {
        // There is one hub, which starts once.
        let _ = (self.shards.set(shards), self.people.set(people));
    }

    /// The supervisors of rooms and relays, by shard.
    pub(crate) fn shards(&self) -> &[ActorCell] {
        self.shards.get().expect(UNSET)
    }

    pub(crate) fn of_shard(&self, shard: ShardId) -> ActorCell {
        self.shards()[usize::try_from(shard.0).unwrap_or(0)].clone()
    }

    /// The supervisor of users and sessions.
    pub(crate) fn people(&self) -> ActorCell {
        self.people.get().expect(UNSET).clone()
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &ActorCell> {
        self.shards().iter().chain(self.people.get())
    }

    /// Quarantines a room for [`QUARANTINE_MS`].
    pub(crate) fn quarantine(&self, room: RoomId, now: Timestamp) {
        self.quarantine.lock().insert(room, now);
    }

    pub(crate) fn is_quarantined(&self, room: RoomId, now: impl FnOnce() -> Timestamp) -> bool {
        let mut quarantine = self.quarantine.lock();
        if quarantine.is_empty() {
            return false;
        }
        let now = now();
        quarantine.retain(|_, since| since.age_at(now) < QUARANTINE_MS);
        quarantine.contains_key(&room)
    }

    /// Keeps the followers of a relay that died.
    pub(crate) fn keep_orphans(&self, orphans: Orphans) {
        self.orphans.lock().push(orphans);
    }

    /// The followers of a room's relays that died.
    pub(crate) fn take_orphans(&self, room: RoomId) -> Vec<Orphans> {
        let mut all = self.orphans.lock();
        let (theirs, others) = std::mem::take(&mut *all).into_iter().partition(|orphans| orphans.room == room);
        *all = others;
        theirs
    }
}
