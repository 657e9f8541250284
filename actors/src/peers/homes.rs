//! Maps users to home nodes, and tracks which nodes have sessions of the users homed here.
//!
//! A user's *home* is the node that owns the shard of the user's id. It routes updates only to nodes that have the
//! user: the sender sends one message per home, and the home one per destination node ([`super::notifier`]).
//!
//! # Invariants
//!
//! * While links and the map are stable, an update reaches each device known to the home ([`super::reports`]) exactly
//!   once.
//! * A report from an older epoch may be stale, since an interim home may have received its withdrawal. It counts only
//!   until every node has had time to report again.
//! * Uncertain routing falls back to broadcast: for a while after a home or its link is new, when a home is
//!   unreachable, and when a node is mistaken for the home.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    hash::Hash,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use hubbub_protocol::{
    ids::{Epoch, NodeId, RoomId, UserId},
    ports::Ownership,
    shard::ShardId,
};
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::{Peers, outbox::Outbox, wire::UserUpdate};
use crate::{env::Env, user::presence::NodePresence};

/// A node's state for one user, as needed for routing.
#[derive(Debug, Clone, Copy)]
struct Reach {
    devices: bool,
    sessions: bool,
    /// The epoch of the home's shard, as the reporting node knew it.
    epoch: Epoch,
}

/// Unsettled entries, each with a generation number that changes when it is added again.
type Fresh<T> = Mutex<HashMap<T, u64>>;

/// Newly acquired shards, each with its generation number.
pub(crate) type NewShards = Vec<(ShardId, u64)>;

#[derive(Debug)]
pub struct Homes {
    env: Arc<Env>,
    pub(super) peers: Peers,
    /// For each user homed here, the nodes with a session.
    reached: Mutex<HashMap<UserId, BTreeMap<NodeId, Reach>>>,
    /// This node's shards, with their epochs.
    shards: Mutex<HashMap<ShardId, Epoch>>,
    /// Recently acquired shards, for which some nodes may not have reported yet.
    new_shards: Fresh<ShardId>,
    /// Nodes whose link is new: they have not reported yet either.
    new_nodes: Fresh<NodeId>,
    /// The next generation number; 0 is used at startup.
    next: AtomicU64,
    /// Reports that are on their way.
    pub(super) outbox: Outbox,
}

impl Homes {
    pub(crate) fn new(env: Arc<Env>, peers: Peers) -> Self {
        let placement = &env.ports.placement;
        let all = (0..placement.shard_bits().count()).map(ShardId).map(|shard| (shard, placement.ownership(shard)));
        let ours = all.filter(|(_, place)| place.owner == env.this_node());
        let ours = ours.map(|(shard, place)| (shard, place.epoch)).collect();
        Self {
            env,
            peers,
            reached: Mutex::default(),
            shards: Mutex::new(ours),
            new_shards: Mutex::default(),
            new_nodes: Mutex::default(),
            next: AtomicU64::new(1),
            outbox: Outbox::default(),
        }
    }

    /// The shard of a user's id.
    pub(crate) fn shard_of(&self, user: UserId) -> ShardId {
        self.env.shard_of(RoomId::from_raw(user.raw()))
    }

    /// The ownership of the user's shard, as far as this node knows.
    pub(crate) fn ownership_of(&self, user: UserId) -> Ownership {
        self.env.ports.placement.ownership(self.shard_of(user))
    }

    /// The user's home.
    pub(crate) fn home_of(&self, user: UserId) -> NodeId {
        self.ownership_of(user).owner
    }

    /// Whether this node is the user's home.
    pub(crate) fn is_local(&self, user: UserId) -> bool {
        self.home_of(user) == self.env.this_node()
    }

    /// Whether every node has had time to report on this user. A newly assigned shard is unsettled even before
    /// [`Self::map_changed`] is called.
    pub(crate) fn is_settled(&self, user: UserId) -> bool {
        let shard = self.shard_of(user);
        self.shards.lock().contains_key(&shard) && !self.new_shards.lock().contains_key(&shard)
    }

    /// Records a node's report on a user.
    pub(super) fn node_reported(&self, user: UserId, node: NodeId, has: &NodePresence, epoch: Epoch) {
        let mut reached = self.reached.lock();
        if has.sessions || has.devices {
            let reach = Reach { devices: has.devices, sessions: has.sessions, epoch };
            reached.entry(user).or_default().insert(node, reach);
        } else if let Some(nodes) = reached.get_mut(&user) {
            nodes.remove(&node);
            if nodes.is_empty() {
                reached.remove(&user);
            }
        }
    }

    /// The other nodes that need this update for a user homed here.
    fn nodes_for(&self, user: UserId, update: &UserUpdate) -> Vec<NodeId> {
        let wants = |reach: &Reach| match update {
            // A disconnected session resumes with the markers that its node has.
            UserUpdate::Push { push, .. } => reach.devices || reach.sessions && is_read(push),
            UserUpdate::Mention { .. } => reach.sessions,
        };
        let reached = self.reached.lock();
        let nodes = reached.get(&user).into_iter().flatten();
        nodes.filter(|(_, reach)| wants(reach)).map(|(node, _)| *node).collect()
    }

    /// The other nodes to send an update to, each with those of `users` whom it concerns.
    pub(super) fn route(&self, users: &[UserId], update: &UserUpdate) -> BTreeMap<NodeId, Vec<UserId>> {
        let others = self.peers.live();
        let new_nodes: Vec<NodeId> = self.new_nodes.lock().keys().copied().collect();
        let mut of_node: BTreeMap<NodeId, Vec<UserId>> = BTreeMap::new();
        for user in users {
            // A sender that mistakes this node for the home has not notified any other node.
            let nodes: HashSet<NodeId> = if self.is_local(*user) && self.is_settled(*user) {
                self.nodes_for(*user, update).into_iter().chain(new_nodes.iter().copied()).collect()
            } else {
                others.iter().copied().collect()
            };
            let nodes = nodes.into_iter().filter(|node| *node != self.env.this_node());
            nodes.for_each(|node| of_node.entry(node).or_default().push(*user));
        }
        of_node
    }

    fn number(&self) -> u64 {
        self.next.fetch_add(1, Ordering::Relaxed)
    }

    /// Returns this node's shards at startup. In a cluster they all start unsettled.
    pub(crate) fn start(&self) -> NewShards {
        if self.peers.live().is_empty() {
            return NewShards::new();
        }
        let ours: NewShards = self.shards.lock().keys().map(|shard| (*shard, 0)).collect();
        self.new_shards.lock().extend(ours.iter().copied());
        ours
    }

    /// Updates shard ownership. Returns the shards that were acquired or have a new epoch.
    pub(crate) fn map_changed(&self, shards: &[ShardId]) -> NewShards {
        let (placement, me) = (&self.env.ports.placement, self.env.this_node());
        let (mut got, mut lost) = (NewShards::new(), HashSet::new());
        let mut ours = self.shards.lock();
        for shard in shards {
            let place = placement.ownership(*shard);
            if place.owner != me {
                ours.remove(shard);
                self.new_shards.lock().remove(shard);
                lost.insert(*shard);
            } else if ours.insert(*shard, place.epoch) != Some(place.epoch) {
                got.push((*shard, self.number()));
            }
        }
        self.new_shards.lock().extend(got.iter().copied());
        drop(ours);
        self.reached.lock().retain(|user, _| !lost.contains(&self.shard_of(*user)));
        got
    }

    /// Marks these shards as settled and returns them, except those acquired again since.
    pub(crate) fn settle(&self, got: &NewShards) -> HashSet<ShardId> {
        let settled = take_old(&self.new_shards, got);
        self.reached.lock().retain(|user, nodes| {
            if settled.contains(&self.shard_of(*user)) {
                let epoch = self.ownership_of(*user).epoch;
                nodes.retain(|_, reach| reach.epoch >= epoch);
            }
            !nodes.is_empty()
        });
        settled
    }

    /// Records a new link to a node, and returns its generation number.
    pub(crate) fn node_found(&self, node: NodeId) -> u64 {
        let link = self.number();
        self.new_nodes.lock().insert(node, link);
        link
    }

    /// The node has had the time to report over that link.
    pub(crate) fn node_settled(&self, node: NodeId, link: u64) {
        take_old(&self.new_nodes, &[(node, link)]);
    }

    /// Drops a node's reports after its link breaks.
    pub(crate) fn node_lost(&self, node: NodeId) {
        self.new_nodes.lock().remove(&node);
        self.outbox.forget(node);
        self.reached.lock().retain(|_, nodes| {
            nodes.remove(&node);
            !nodes.is_empty()
        });
    }

    /// Signals `known` once `home` acknowledges the user's reports; drops it if `home` is unreachable.
    pub(crate) fn notify_when_acked(&self, home: NodeId, user: UserId, known: oneshot::Sender<()>) {
        self.outbox.notify_when_acked(home, user, known);
    }
}

/// Removes and returns the entries whose generation is unchanged.
fn take_old<T: Copy + Eq + Hash>(fresh: &Fresh<T>, old: &[(T, u64)]) -> HashSet<T> {
    let mut fresh = fresh.lock();
    let old = old.iter().filter(|(thing, number)| fresh.get(thing) == Some(number));
    let old: HashSet<T> = old.map(|(thing, _)| *thing).collect();
    fresh.retain(|thing, _| !old.contains(thing));
    old
}

/// Whether a push carries a read marker.
pub(super) fn is_read(push: &[u8]) -> bool {
    push.starts_with(br#"{"ev":"read""#)
}
