//! The head and the newest messages of every room in use, in memory on every node.
//!
//! A room's owner notes each commit here, and sends it to the other nodes. The store is read once for a room, and again
//! after a deletion, which may uncover an older message.
//!
//! # Invariants
//!
//! * What [`Heads::heads`] and [`Heads::activity`] return includes every commit that was answered before the call.
//! * The `recent` values lag by at most one batch of commits, or 2 s while the room's owner is unreachable.

mod exchange;
mod journal;
pub(crate) mod table;

use std::{collections::BTreeSet, sync::Arc};

use futures_util::FutureExt as _;
use hubbub_protocol::{
    error::Refusal,
    ids::{NodeId, RoomId, Seq},
    shard::ShardId,
};
use hubbub_storage::{BatchLoadError, BatchLoader, NewestMessage};

use self::{
    exchange::Exchange,
    table::{Activity, Commit},
};
use crate::{
    answer::OrUnavailable as _,
    badge_changes::BadgeChanges,
    env::Env,
    peers::{
        Peers,
        wire::{Commits, GetCommits},
    },
};

#[derive(Debug)]
pub struct Heads {
    exchange: Arc<Exchange>,
    changes: Arc<BadgeChanges>,
    /// Whether an owner's commits have all arrived.
    caught_up: BatchLoader<NodeId, bool>,
    stored_heads: BatchLoader<RoomId, Seq>,
    stored_newest: BatchLoader<RoomId, NewestMessage>,
}

impl Heads {
    pub(crate) fn new(env: &Env, peers: Peers, changes: Arc<BadgeChanges>) -> Self {
        let exchange = Arc::new(Exchange::new(env, peers, changes.clone()));
        let (asking, of_heads, of_newest) = (exchange.clone(), env.store.clone(), env.store.clone());
        Self {
            exchange,
            changes,
            caught_up: BatchLoader::new(move |nodes| {
                let exchange = asking.clone();
                async move { Ok(exchange.request_all(nodes).await) }.boxed()
            }),
            stored_heads: BatchLoader::new(move |rooms: Vec<RoomId>| {
                let store = of_heads.clone();
                async move { Ok(rooms.iter().copied().zip(store.heads(&rooms).await?).collect()) }.boxed()
            }),
            stored_newest: BatchLoader::new(move |rooms: Vec<RoomId>| {
                let store = of_newest.clone();
                async move { Ok(rooms.iter().copied().zip(store.newest(&rooms).await?).collect()) }.boxed()
            }),
        }
    }

    /// Exchanges commits with the other nodes, forever.
    pub(crate) async fn run(self: Arc<Self>) {
        tokio::join!(self.exchange.send_commits(), self.exchange.follow_owners());
    }

    /// Records a commit of a room that this node owns.
    pub(crate) fn committed(&self, commit: Commit) {
        self.exchange.committed(commit);
    }

    /// Records the head at which a room's actor was loaded, since its predecessor may have unreported commits.
    pub(crate) fn loaded(&self, room: RoomId, head: Seq) {
        self.committed(Commit::new(room, (head, head), NewestMessage::default(), false));
    }

    pub(crate) fn map_changed(&self, shards: &[ShardId]) {
        self.exchange.map_changed(shards);
    }

    pub(crate) fn link_changed(&self, node: NodeId) {
        self.exchange.link_changed(node);
    }

    pub(crate) fn answer(&self, node: NodeId, question: &GetCommits) -> Commits {
        self.exchange.answer(node, question)
    }

    pub(crate) fn take(&self, node: NodeId, commits: &Commits) {
        self.exchange.take(node, commits, false);
    }

    /// Reads a head from the store.
    pub(crate) async fn stored(&self, room: RoomId) -> Result<Seq, BatchLoadError> {
        Ok(self.stored_heads.get(room).await?.unwrap_or_default())
    }

    /// A room's cached activity.
    pub(crate) fn known(&self, room: RoomId) -> Option<Activity> {
        self.exchange.table.read().activity(room)
    }

    /// A room's cached head, which may be known even if its newest message is not.
    pub(crate) fn known_head(&self, room: RoomId) -> Option<Seq> {
        self.exchange.table.read().head(room)
    }

    /// The heads of rooms, in the order given.
    pub(crate) async fn heads(&self, rooms: &[RoomId]) -> Result<Vec<Seq>, Refusal> {
        self.heads_except(rooms, &self.silent_owners(rooms).await).await
    }

    /// The same without asking other nodes.
    pub(crate) async fn recent_heads(&self, rooms: &[RoomId]) -> Result<Vec<Seq>, Refusal> {
        self.heads_except(rooms, &BTreeSet::new()).await
    }

    /// `seq`, or the room's head if that is lower.
    pub(crate) async fn at_most_head(&self, room: RoomId, seq: Seq) -> Result<Seq, Refusal> {
        if self.known_head(room).is_some_and(|head| seq <= head) {
            return Ok(seq);
        }
        Ok(self.heads(&[room]).await?.first().map_or(Seq(0), |head| seq.min(*head)))
    }

    /// The heads and newest messages of rooms, in the order given.
    pub(crate) async fn activity(&self, rooms: &[RoomId]) -> Result<Vec<Activity>, Refusal> {
        self.activity_except(rooms, &self.silent_owners(rooms).await).await
    }

    /// The same without asking other nodes.
    pub(crate) async fn recent_activity(&self, rooms: &[RoomId]) -> Result<Vec<Activity>, Refusal> {
        self.activity_except(rooms, &BTreeSet::new()).await
    }

    /// Catches up with the owners of these rooms, and returns those with whom that failed.
    async fn silent_owners(&self, rooms: &[RoomId]) -> BTreeSet<NodeId> {
        let mut owners: BTreeSet<NodeId> = rooms.iter().filter_map(|room| self.exchange.owner_of(*room)).collect();
        let reachable: Vec<NodeId> =
            owners.iter().copied().filter(|owner| self.exchange.is_reachable(*owner)).collect();
        let answers = self.caught_up.get_all(reachable.iter().copied()).await.unwrap_or_default();
        for (owner, _) in reachable.iter().zip(answers).filter(|(_, is_current)| *is_current == Some(true)) {
            owners.remove(owner);
        }
        owners
    }

    fn is_trusted(&self, room: RoomId, silent: &BTreeSet<NodeId>) -> bool {
        silent.is_empty() || self.exchange.owner_of(room).is_none_or(|owner| !silent.contains(&owner))
    }

    async fn heads_except(&self, rooms: &[RoomId], silent: &BTreeSet<NodeId>) -> Result<Vec<Seq>, Refusal> {
        let known: Vec<Option<Seq>> = {
            let table = self.exchange.table.read();
            rooms.iter().map(|room| table.head(*room).filter(|_| self.is_trusted(*room, silent))).collect()
        };
        let mut read = self.read(rooms, &known, false).await?.into_iter().map(|activity| activity.head);
        Ok(known.into_iter().map(|known| known.or_else(|| read.next()).unwrap_or_default()).collect())
    }

    async fn activity_except(&self, rooms: &[RoomId], silent: &BTreeSet<NodeId>) -> Result<Vec<Activity>, Refusal> {
        let known: Vec<Option<Activity>> = {
            let table = self.exchange.table.read();
            rooms.iter().map(|room| table.activity(*room).filter(|_| self.is_trusted(*room, silent))).collect()
        };
        let mut read = self.read(rooms, &known, true).await?.into_iter();
        Ok(known.into_iter().map(|known| known.or_else(|| read.next()).unwrap_or_default()).collect())
    }

    /// Reads from the store, and keeps, those of `rooms` that are not `known`.
    async fn read<T: Sync>(
        &self,
        rooms: &[RoomId],
        known: &[Option<T>],
        with_newest: bool,
    ) -> Result<Vec<Activity>, Refusal> {
        let missing = rooms.iter().zip(known).filter(|(_, known)| known.is_none());
        let missing: Vec<RoomId> = missing.map(|(room, _)| *room).collect();
        if missing.is_empty() {
            return Ok(Vec::new());
        }
        let began = self.exchange.table.read().now();
        let heads = self.stored_heads.get_all(missing.iter().copied()).await.or_unavailable()?;
        let newest = match with_newest {
            true => self.stored_newest.get_all(missing.iter().copied()).await.or_unavailable()?,
            false => vec![None; missing.len()],
        };
        let mut table = self.exchange.table.write();
        let keep = |((room, head), newest): ((&RoomId, Option<Seq>), Option<NewestMessage>)| {
            let head = head.unwrap_or_default();
            table.read(began, *room, head, newest);
            Activity { head, newest: newest.unwrap_or_default() }
        };
        let read = missing.iter().zip(heads).zip(newest).map(keep).collect();
        drop(table);
        self.changes.rooms(missing);
        Ok(read)
    }
}
