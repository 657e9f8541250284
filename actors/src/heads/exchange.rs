//! Exchanges commits between nodes.
//!
//! A node subscribes to each shard owner once, and then receives its commits in small batches. Callers that need an
//! up-to-date head share one further request.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
    time::Duration,
};

use futures_util::future::join_all;
use hubbub_protocol::{
    ids::{NodeId, RoomId},
    peer::{Class, SendError, Stream},
    ports::Placement,
    shard::ShardId,
};
use hubbub_storage::Store;
use parking_lot::{Mutex, RwLock};
use tokio::{
    sync::Notify,
    time::{Instant, sleep, sleep_until, timeout},
};

use super::{
    journal::{Journal, Position},
    table::{Commit, Table},
};
use crate::{
    badge_changes::BadgeChanges,
    env::Env,
    peers::{
        Peers,
        wire::{Commits, GetCommits},
    },
};

const STREAM: Stream = Class::Deliver.stream_for(0);
/// Minimum interval between batches of commits.
const SEND_INTERVAL: Duration = Duration::from_millis(50);
/// How long an owner may take to answer, before the store is read instead.
const REPLY_TIMEOUT: Duration = Duration::from_millis(500);
/// Backoff range for reaching an owner. The maximum also bounds how stale the heads of its rooms get.
const RETRY_MIN: Duration = Duration::from_millis(100);
const RETRY_MAX: Duration = Duration::from_secs(2);
/// Rate limit for requests to owners: the sustained interval and the burst size.
const REQUEST_INTERVAL: Duration = Duration::from_millis(25);
const REQUEST_BURST: u32 = 20;

#[derive(Debug)]
pub(super) struct Exchange {
    pub(super) table: RwLock<Table>,
    placement: Arc<dyn Placement>,
    store: Arc<dyn Store>,
    peers: Peers,
    changes: Arc<BadgeChanges>,
    journal: Mutex<Journal>,
    has_unsent: Notify,
    /// The owners whose commits arrive here without a gap. Locked before `table`.
    positions: Mutex<HashMap<NodeId, Position>>,
    owners_changed: Notify,
    next_round: Mutex<Option<Instant>>,
}

impl Exchange {
    pub(super) fn new(env: &Env, peers: Peers, changes: Arc<BadgeChanges>) -> Self {
        Self {
            table: RwLock::default(),
            placement: env.ports.placement.clone(),
            store: env.store.clone(),
            peers,
            changes,
            journal: Mutex::new(Journal::new(rand::random())),
            has_unsent: Notify::new(),
            positions: Mutex::default(),
            owners_changed: Notify::new(),
            next_round: Mutex::default(),
        }
    }

    fn shard_of(&self, room: RoomId) -> ShardId {
        self.placement.shard_bits().shard_of(room)
    }

    fn owner_of_shard(&self, shard: ShardId) -> Option<NodeId> {
        Some(self.placement.ownership(shard).owner).filter(|owner| *owner != self.placement.this_node())
    }

    /// The owner of a room, unless it is this node.
    pub(super) fn owner_of(&self, room: RoomId) -> Option<NodeId> {
        self.owner_of_shard(self.shard_of(room))
    }

    pub(super) fn is_reachable(&self, node: NodeId) -> bool {
        self.positions.lock().contains_key(&node)
    }

    pub(super) fn committed(&self, commit: Commit) {
        self.table.write().commit(commit);
        self.changes.rooms([commit.room]);
        if self.journal.lock().push(commit) {
            self.has_unsent.notify_one();
        }
    }

    fn forget(&self, is_gone: impl Fn(RoomId) -> bool) {
        self.table.write().forget(is_gone);
        self.changes.any_room();
    }

    /// These shards have new owners, and the last commits of the old ones may never arrive.
    pub(super) fn map_changed(&self, shards: &[ShardId]) {
        let shards: BTreeSet<ShardId> = shards.iter().copied().collect();
        self.forget(|room| shards.contains(&self.shard_of(room)));
        self.owners_changed.notify_one();
    }

    pub(super) fn link_changed(&self, node: NodeId) {
        self.positions.lock().remove(&node);
        self.owners_changed.notify_one();
    }

    pub(super) fn answer(&self, node: NodeId, question: &GetCommits) -> Commits {
        self.journal.lock().answer(node, question.position)
    }

    /// Applies commits from `node`. After a gap, a response resets the position; an unsolicited batch triggers a
    /// request.
    pub(super) fn take(&self, node: NodeId, Commits { journal, from, commits }: &Commits, is_answer: bool) {
        let mut positions = self.positions.lock();
        let next = match positions.get(&node) {
            Some((id, next)) if id == journal && next >= from => *next,
            _ if is_answer => {
                self.forget(|room| self.owner_of(room) == Some(node));
                *from
            }
            _ => {
                positions.remove(&node);
                return self.owners_changed.notify_one();
            }
        };
        let new = commits.get(usize::try_from(next - from).unwrap_or(usize::MAX)..).unwrap_or_default();
        positions.insert(node, (*journal, next.saturating_add(new.len() as u64)));
        if !new.is_empty() {
            let mut table = self.table.write();
            new.iter().for_each(|commit| table.commit(*commit));
            drop(table);
            if let Some(witness) = self.store.witness() {
                new.iter().for_each(|commit| witness.heard(self.shard_of(commit.room), commit.room, commit.head));
            }
            self.changes.rooms(new.iter().map(|commit| commit.room));
        }
    }

    /// Fetches what `node` has committed so far; returns whether the heads of its rooms are current then.
    async fn fetch_from(&self, node: NodeId) -> bool {
        let position = self.positions.lock().get(&node).copied();
        let Some(question) = self.peers.pack(&GetCommits { position }) else { return false };
        let reply = self.peers.bus().request(node, STREAM, question, REPLY_TIMEOUT).await.ok();
        let Some((map_version, commits)) = reply.and_then(|reply| Some((reply.map_version, reply.open().ok()?)))
        else {
            if self.positions.lock().remove(&node).is_some() {
                self.owners_changed.notify_one();
            }
            return false;
        };
        self.take(node, &commits, true);
        // With another map, the room may belong to a third node by now.
        map_version == self.peers.map_version()
    }

    /// [`Exchange::fetch_from`] for several nodes, at a limited rate.
    pub(super) async fn request_all(&self, nodes: Vec<NodeId>) -> Vec<(NodeId, bool)> {
        let now = Instant::now();
        let next = self.next_round.lock().map_or(now, |next| next.max(now)) + REQUEST_INTERVAL;
        *self.next_round.lock() = Some(next);
        let answers =
            join_all(nodes.into_iter().map(|node| async move { (node, self.fetch_from(node).await) })).await;
        if let Some(due) = next.checked_sub(REQUEST_INTERVAL * REQUEST_BURST).filter(|due| *due > now) {
            // Wait after the responses rather than before the requests, so that callers arriving meanwhile share one
            // round.
            sleep_until(due).await;
        }
        answers
    }

    /// Sends this node's commits to those who have asked for them.
    pub(super) async fn send_commits(&self) {
        loop {
            self.has_unsent.notified().await;
            let unsent = self.journal.lock().unsent();
            for (node, commits) in unsent {
                let Some(envelope) = self.peers.pack(&commits) else { continue };
                match self.peers.bus().send(node, STREAM, envelope) {
                    Err(SendError::Busy { .. }) => self.has_unsent.notify_one(),
                    // A node without a link asks again once it has one.
                    _ => self.journal.lock().sent(node, &commits),
                }
            }
            sleep(SEND_INTERVAL).await;
        }
    }

    /// Subscribes to every owner's commits. If an owner is unreachable or of an earlier release, its heads are
    /// invalidated repeatedly, so that they come from the store.
    pub(super) async fn follow_owners(&self) {
        let mut pause = RETRY_MIN;
        loop {
            let owners = (0..self.placement.shard_bits().count()).filter_map(|at| self.owner_of_shard(ShardId(at)));
            let mut unheard: BTreeSet<NodeId> = owners.filter(|owner| !self.is_reachable(*owner)).collect();
            join_all(unheard.iter().map(|node| self.fetch_from(*node))).await;
            unheard.retain(|node| !self.is_reachable(*node));
            if unheard.is_empty() {
                pause = RETRY_MIN;
                self.owners_changed.notified().await;
            } else {
                self.forget(|room| self.owner_of(room).is_some_and(|owner| unheard.contains(&owner)));
                let _ = timeout(pause, self.owners_changed.notified()).await;
                pause = RETRY_MAX.min(pause * 2);
            }
        }
    }
}
