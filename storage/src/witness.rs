//! Notices when a store has lost events, or entries of the security log, that this process knows were committed.
//!
//! A failover to a standby that was behind, a restore or a reverted disk shortens logs, and later events would reuse
//! their seqs. The fence refuses the first append to a shortened shard, and its owner then activates it again. So a
//! [`Witness::check`] before each activation keeps a seq from being given out twice.
//!
//! # Invariants
//!
//! * A witness holds only what was committed, and is compared only with what is read afterwards from a primary.
//! * Once a witness has seen a rollback, every check fails until the process ends.

use std::collections::{BTreeMap, VecDeque};

use hubbub_protocol::{
    ids::{RoomId, Seq, ShardSeq},
    shard::ShardId,
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::SetOnce;

use crate::security_log::SecurityEntry;

/// Maximum remote commits kept between checks. A store loses its newest commits first.
const REMOTE_COMMITS_MAX: usize = 256;
/// Maximum entries kept for [`Witness::take_logged`], which is called every second. The oldest are dropped.
const LOGGED_MAX: usize = 1_000;

/// The query for [`Position::security`], given [`Seen::security_seq`].
pub(crate) const SECURITY: &str = "SELECT seq, hash FROM security_log WHERE seq = (SELECT max(seq) FROM security_log) \
     UNION ALL SELECT seq, hash FROM security_log WHERE seq = $1";

/// Identifies one unbroken history of a database. All zero for the embedded store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Lineage {
    /// PostgreSQL's timeline, which each promotion and point-in-time recovery changes.
    pub timeline: u32,
    /// The ids of the database and of a table, which restoring a dump changes.
    pub objects: (u32, u32),
}

/// The current position of a store's logs.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Position {
    /// The history that they are part of.
    pub lineage: Lineage,
    /// When the database's server started, in Unix milliseconds; 0 for the embedded store.
    pub started: i64,
    /// Whether commits wait for a standby.
    pub is_synchronous: bool,
    /// The head of each shard that was ever activated.
    pub shards: BTreeMap<ShardId, ShardSeq>,
    /// The heads of the rooms that were asked for.
    pub rooms: BTreeMap<RoomId, Seq>,
    /// The hashes of the security log's newest entry, and of the one that was asked for.
    pub security: BTreeMap<u64, String>,
}

impl Position {
    /// The number of the security log's newest entry.
    #[must_use]
    pub fn security_seq(&self) -> u64 {
        self.security.last_key_value().map_or(0, |(seq, _)| *seq)
    }
}

/// The commits that a process knows of.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Seen {
    shards: BTreeMap<ShardId, ShardSeq>,
    /// Commits of other nodes since `shards` was last read from the store, oldest first.
    heard: VecDeque<(ShardId, RoomId, Seq)>,
    /// The number and hash of the security log's newest entry. The hash covers all entries before it.
    #[serde(default)]
    security: Option<(u64, String)>,
    /// The lineage and start of the server that had that entry.
    #[serde(skip)]
    server: Option<(Lineage, i64)>,
}

impl Seen {
    /// The rooms whose heads [`Seen::lost`] needs.
    #[must_use]
    pub fn rooms(&self) -> Vec<RoomId> {
        self.room_heads().into_keys().collect()
    }

    fn room_heads(&self) -> BTreeMap<RoomId, (ShardId, Seq)> {
        self.heard.iter().map(|(shard, room, seq)| (*room, (*shard, *seq))).collect()
    }

    /// How many events `stored` lacks, at least. Rooms that it does not list are not compared.
    #[must_use]
    pub fn lost(&self, stored: &Position) -> u64 {
        let mut lost = BTreeMap::<ShardId, u64>::new();
        for (room, (shard, seq)) in self.room_heads() {
            let missing = stored.rooms.get(&room).map_or(0, |head| seq.0.saturating_sub(head.0));
            *lost.entry(shard).or_default() += missing;
        }
        for (shard, head) in &self.shards {
            let missing = head.0.saturating_sub(stored.shards.get(shard).map_or(0, |head| head.0));
            lost.entry(*shard).and_modify(|lost| *lost = missing.max(*lost)).or_insert(missing);
        }
        lost.values().sum()
    }

    /// The entry whose hash [`Seen::lost_entries`] needs.
    pub(crate) fn security_seq(&self) -> u64 {
        self.security.as_ref().map_or(0, |(seq, _)| *seq)
    }

    /// How many entries of the security log `stored` lacks, at least. One that was pruned is not lost.
    #[must_use]
    pub fn lost_entries(&self, stored: &Position) -> u64 {
        let Some((seq, hash)) = &self.security else { return 0 };
        match stored.security.get(seq) {
            Some(found) => u64::from(found != hash),
            None => seq.saturating_sub(stored.security_seq()),
        }
    }

    fn raise_security(&mut self, seq: u64, hash: &str) {
        if seq > self.security_seq() {
            self.security = Some((seq, hash.to_owned()));
        }
    }

    fn raise(&mut self, shard: ShardId, head: ShardSeq) {
        self.shards.entry(shard).and_modify(|known| *known = head.max(*known)).or_insert(head);
    }
}

/// The error for a store that has gone back in time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the store has gone back in time, and the node restarts")]
pub struct RolledBack;

#[derive(Debug, Default)]
pub struct Witness {
    seen: Mutex<Seen>,
    logged: Mutex<Vec<SecurityEntry>>,
    /// The number of lost events, once there has been a rollback.
    lost: SetOnce<u64>,
}

impl Witness {
    /// Records a commit of this process.
    pub fn committed(&self, shard: ShardId, head: ShardSeq) {
        self.seen.lock().raise(shard, head);
    }

    /// Records a commit that another node has reported.
    pub fn heard(&self, shard: ShardId, room: RoomId, head: Seq) {
        let heard = &mut self.seen.lock().heard;
        if heard.len() >= REMOTE_COMMITS_MAX {
            heard.pop_front();
        }
        heard.push_back((shard, room, head));
    }

    /// Records entries that this process has added to the security log.
    pub fn logged(&self, entries: Vec<SecurityEntry>) {
        if let Some(last) = entries.last() {
            self.seen.lock().raise_security(last.seq, &last.hash);
        }
        let mut logged = self.logged.lock();
        logged.extend(entries);
        let excess = logged.len().saturating_sub(LOGGED_MAX);
        logged.drain(..excess);
    }

    /// The entries recorded since the last call.
    #[must_use]
    pub fn take_logged(&self) -> Vec<SecurityEntry> {
        std::mem::take(&mut *self.logged.lock())
    }

    /// The commits seen so far.
    #[must_use]
    pub fn seen(&self) -> Seen {
        self.seen.lock().clone()
    }

    /// Compares `seen` with a position that was read after it, and keeps that position.
    ///
    /// # Errors
    /// [`RolledBack`], now or earlier.
    pub fn check(&self, seen: &Seen, stored: &Position) -> Result<(), RolledBack> {
        let lost = seen.lost(stored);
        // Entries that disappear from a running server were deleted. `audit verify` reports that, and needs the node.
        let server = Some((stored.lineage, stored.started));
        if lost > 0 || (seen.lost_entries(stored) > 0 && seen.server != server) {
            self.report_rollback(lost);
        }
        self.ensure_intact()?;
        let mut now = self.seen.lock();
        stored.shards.iter().for_each(|(shard, head)| now.raise(*shard, *head));
        if now.security == seen.security {
            now.server = server;
        }
        stored.security.iter().for_each(|(seq, hash)| now.raise_security(*seq, hash));
        now.heard.retain(|(_, room, seq)| stored.rooms.get(room).is_none_or(|head| head < seq));
        Ok(())
    }

    /// Records a rollback in which at least `lost` events were lost.
    pub fn report_rollback(&self, lost: u64) {
        // The first report counts.
        let _ = self.lost.set(lost);
    }

    /// Checks that no rollback has been seen.
    ///
    /// # Errors
    /// [`RolledBack`].
    pub fn ensure_intact(&self) -> Result<(), RolledBack> {
        if self.lost.initialized() { Err(RolledBack) } else { Ok(()) }
    }

    /// The number of lost events, if a rollback has been seen.
    #[must_use]
    pub fn lost(&self) -> Option<u64> {
        self.lost.get().copied()
    }

    /// Returns once a rollback has been seen.
    pub async fn rolled_back(&self) {
        self.lost.wait().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OWN: ShardId = ShardId(1);
    const OTHER: ShardId = ShardId(2);
    const ROOM: RoomId = RoomId::from_raw(7);

    fn position(own: u64, other: u64, room: u64) -> Position {
        let shards = [(OWN, ShardSeq(own)), (OTHER, ShardSeq(other))].into();
        Position { shards, rooms: [(ROOM, Seq(room))].into(), ..Position::default() }
    }

    #[test]
    fn local_and_remote_commits_are_counted_once() {
        let witness = Witness::default();
        witness.check(&witness.seen(), &position(0, 20, 4)).expect("nothing was seen yet");
        witness.committed(OWN, ShardSeq(10));
        witness.heard(OTHER, ROOM, Seq(5));
        witness.heard(OTHER, ROOM, Seq(6));
        let seen = witness.seen();
        assert_eq!(seen.rooms(), [ROOM]);
        assert_eq!(seen.lost(&position(10, 22, 6)), 0);
        assert_eq!(seen.lost(&position(7, 20, 4)), 3 + 2);
        assert_eq!(seen.lost(&position(10, 19, 3)), 3);
        assert_eq!(seen.lost(&Position::default()), 10 + 20);
    }

    #[test]
    fn security_log_may_grow_and_be_pruned_but_not_shrink_or_fork() {
        let with = |entries: &[(u64, &str)]| Position {
            security: entries.iter().map(|(seq, hash)| (*seq, (*hash).to_owned())).collect(),
            ..Position::default()
        };
        let witness = Witness::default();
        witness.logged(vec![SecurityEntry { seq: 5, body: String::new(), hash: "e".to_owned() }]);
        let seen = witness.seen();
        assert_eq!(seen.lost_entries(&with(&[(5, "e"), (9, "i")])), 0);
        assert_eq!(seen.lost_entries(&with(&[(9, "i")])), 0);
        assert_eq!(seen.lost_entries(&with(&[(2, "b")])), 3);
        assert_eq!(witness.check(&seen, &with(&[(5, "e")])), Ok(()));
        assert_eq!(witness.check(&witness.seen(), &with(&[(2, "b")])), Ok(()), "deleted, not rolled back");
        let restarted = Position { started: 1, ..with(&[(5, "other"), (9, "i")]) };
        assert_eq!(witness.check(&witness.seen(), &restarted), Err(RolledBack));
    }

    #[test]
    fn rollback_is_remembered_after_log_regrows() {
        let witness = Witness::default();
        witness.committed(OWN, ShardSeq(10));
        assert_eq!(witness.check(&witness.seen(), &position(7, 0, 0)), Err(RolledBack));
        assert_eq!(witness.check(&witness.seen(), &position(12, 0, 0)), Err(RolledBack));
        assert_eq!(witness.lost(), Some(3));
    }

    #[test]
    fn commit_during_check_is_deferred_to_next_check() {
        let witness = Witness::default();
        witness.heard(OTHER, ROOM, Seq(5));
        let before = witness.seen();
        witness.heard(OTHER, ROOM, Seq(6));
        witness.committed(OWN, ShardSeq(1));
        assert_eq!(witness.check(&before, &position(0, 5, 5)), Ok(()));
        assert_eq!(witness.seen().lost(&position(0, 5, 5)), 2);
    }
}
