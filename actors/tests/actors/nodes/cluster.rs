//! An in-process cluster over one store, whose links and shard map the test controls.

mod bus;
mod seen;

use std::{
    collections::{HashMap, HashSet},
    sync::{Arc, OnceLock},
    time::Duration,
};

use hubbub_actors::{HubConfig, peers::HubInbox};
use hubbub_protocol::{
    ids::{Epoch, NodeId, RoomId},
    peer::{LinkState, PeerInbox},
    ports::{Ownership, ShardHost},
    shard::{ShardBits, ShardId},
};
use hubbub_storage::MemStore;
use parking_lot::{Mutex, RwLock};

use self::{bus::Bus, seen::Seen};
use super::dice::Dice;
use crate::support::{TickingClock, World};

const BITS: ShardBits = ShardBits::new(4);
/// Maximum simulated message latency.
const LAG_MAX_MS: u64 = 8;
/// Maximum simulated store latency.
const STORE_MAX_MS: u64 = 6;
/// How long an isolated node's request for an epoch takes to fail.
const EPOCH_TIMEOUT: Duration = Duration::from_secs(2);

/// The shard map and link states, shared by all nodes.
#[derive(Debug, Default)]
struct Shared {
    map: RwLock<HashMap<ShardId, Ownership>>,
    version: Mutex<u64>,
    given: Mutex<HashSet<(ShardId, Epoch)>>,
    inboxes: RwLock<HashMap<NodeId, HubInbox>>,
    residents: RwLock<HashMap<NodeId, hubbub_actors::Hub>>,
    nodes: OnceLock<Vec<NodeId>>,
    down: RwLock<HashSet<NodeId>>,
    cut: RwLock<HashSet<(NodeId, NodeId)>>,
    full: RwLock<HashSet<NodeId>>,
    /// Dead nodes whose links still appear up; messages to them are dropped.
    blackholed: RwLock<HashSet<NodeId>>,
    /// Nodes of the previous release, which reject newer kinds of requests.
    older: RwLock<HashSet<NodeId>>,
    /// The map as nodes that are isolated last saw it.
    frozen: RwLock<HashMap<NodeId, HashMap<ShardId, Ownership>>>,
    /// The source of random message latency; no latency if unset.
    lag: OnceLock<Mutex<Dice>>,
    /// Extra latency for responses.
    slow: RwLock<Duration>,
    /// How much longer messages and requests take from one node to another.
    slow_links: RwLock<HashMap<(NodeId, NodeId), Duration>>,
    /// Maximum extra store latency.
    slow_store: RwLock<Duration>,
    /// What was put on a stream: sender, receiver, kind.
    sent: Mutex<Vec<(NodeId, NodeId, u16)>>,
}

impl Shared {
    fn place(&self, shard: ShardId) -> Ownership {
        self.map.read()[&shard]
    }

    /// A shard's ownership as one node sees it.
    fn seen(&self, by: NodeId, shard: ShardId) -> Ownership {
        let frozen = self.frozen.read();
        frozen.get(&by).map_or_else(|| self.place(shard), |map| map[&shard])
    }

    fn lag(&self, from: NodeId, to: NodeId) -> Duration {
        let slow = self.slow_links.read().get(&(from, to)).copied().unwrap_or_default();
        slow + self.lag.get().map_or(Duration::ZERO, |dice| dice.lock().ms(0, LAG_MAX_MS))
    }

    fn reaches(&self, from: NodeId, to: NodeId) -> bool {
        !self.cut.read().contains(&(from, to))
            && !self.down.read().contains(&to)
            && !self.down.read().contains(&from)
    }

    /// Changes the ownership of `shards` and notifies every node.
    fn redraw(&self, shards: &[ShardId], change: impl Fn(Ownership) -> Ownership) {
        {
            let mut map = self.map.write();
            for shard in shards {
                let place = map[shard];
                map.insert(*shard, change(place));
            }
            *self.version.lock() += 1;
        }
        for (node, resident) in &*self.residents.read() {
            if !self.down.read().contains(node) {
                resident.map_changed(shards);
            }
        }
    }
}

/// The nodes, numbered from 1.
pub(crate) struct Nodes {
    shared: Arc<Shared>,
    pub(crate) worlds: Vec<World>,
    pub(crate) store: Arc<MemStore>,
}

impl Nodes {
    /// `count` nodes; every shard is the first one's.
    pub(crate) async fn new(count: u16) -> Self {
        Self::with(count, HubConfig::default()).await
    }

    pub(crate) async fn with(count: u16, config: HubConfig) -> Self {
        let (shared, store) = (Arc::new(Shared::default()), Arc::new(MemStore::new()));
        let place = Ownership { owner: NodeId(1), epoch: Epoch(1), moving: false };
        *shared.map.write() = (0..BITS.count()).map(|shard| (ShardId(shard), place)).collect();
        let clock = TickingClock::new();
        let mut worlds = Vec::new();
        for number in 1..=count {
            let me = NodeId(number.into());
            let bus = Bus::new(me, shared.clone());
            let seen = Arc::new(Seen { me, shared: shared.clone() });
            let bus = Arc::new(bus);
            let world = World::beside(store.clone(), clock.clone(), number, seen, bus, config.clone()).await;
            shared.inboxes.write().insert(me, world.hub.inbox());
            shared.residents.write().insert(me, world.hub.clone());
            worlds.push(world);
        }
        // A node starts before it knows its peers.
        let _ = shared.nodes.set((1..=u64::from(count)).map(NodeId).collect());
        Self { shared, worlds, store }
    }

    /// The node of this number.
    pub(crate) fn node(&self, number: usize) -> &World {
        &self.worlds[number - 1]
    }

    /// Senders and receivers of what was put on a stream since the last call, of these kinds.
    pub(crate) fn sent(&self, kinds: &[u16]) -> Vec<(u64, u64)> {
        let sent = std::mem::take(&mut *self.shared.sent.lock());
        let sent = sent.into_iter().filter(|(_, _, kind)| kinds.contains(kind));
        sent.map(|(from, to, _)| (from.0, to.0)).collect()
    }

    /// Who orders the room.
    pub(crate) fn owner(&self, room: RoomId) -> NodeId {
        self.shared.place(BITS.shard_of(room)).owner
    }

    /// Whether two rooms are ordered together.
    pub(crate) fn share_a_shard(&self, one: RoomId, other: RoomId) -> bool {
        BITS.shard_of(one) == BITS.shard_of(other)
    }

    /// Moves the room's shard gracefully: its owner releases it first.
    pub(crate) async fn hand_over(&self, room: RoomId, to: u64) {
        let shard = BITS.shard_of(room);
        self.shared.redraw(&[shard], |place| Ownership { moving: true, ..place });
        let owner = self.shared.residents.read()[&self.owner(room)].clone();
        owner.release(vec![shard]).await;
        self.give(room, to);
    }

    /// Reassigns the room's shard without its owner releasing it.
    pub(crate) fn give(&self, room: RoomId, to: u64) {
        let given = |place: Ownership| Ownership { owner: NodeId(to), epoch: place.epoch.next(), moving: false };
        self.shared.redraw(&[BITS.shard_of(room)], given);
    }

    /// The same, but the actors of `later` are told of it only by [`Nodes::hears`].
    pub(crate) fn give_unheard(&self, room: RoomId, to: u64, later: u64) {
        let hub = self.shared.residents.write().remove(&NodeId(later));
        self.give(room, to);
        self.shared.residents.write().extend(hub.map(|hub| (NodeId(later), hub)));
    }

    /// The actors of a node are told that the room's shard has moved.
    pub(crate) fn hears(&self, room: RoomId, number: u64) {
        self.shared.residents.read()[&NodeId(number)].map_changed(&[BITS.shard_of(room)]);
    }

    /// Kills a node; all peers notice.
    pub(crate) fn kill(&self, number: u64) {
        self.shared.down.write().insert(NodeId(number));
        for (node, inbox) in &*self.shared.inboxes.read() {
            if *node != NodeId(number) {
                inbox.link_changed(NodeId(number), LinkState::Down);
            }
        }
    }

    /// Stalls a node unnoticed, so that it misses changes of the map.
    pub(crate) fn hold_up(&self, number: u64, held: bool) {
        let mut down = self.shared.down.write();
        if held {
            down.insert(NodeId(number))
        } else {
            down.remove(&NodeId(number))
        };
    }

    /// Cuts the link of two nodes, or mends it.
    pub(crate) fn cut(&self, one: u64, other: u64, cut: bool) {
        let change = if cut { LinkState::Down } else { LinkState::Up };
        for (from, to) in [(NodeId(one), NodeId(other)), (NodeId(other), NodeId(one))] {
            if cut {
                self.shared.cut.write().insert((from, to));
            } else {
                self.shared.cut.write().remove(&(from, to));
            }
        }
        for (at, of) in [(NodeId(one), NodeId(other)), (NodeId(other), NodeId(one))] {
            self.shared.inboxes.read()[&at].link_changed(of, change);
        }
    }

    /// Adds random latency to messages and the store.
    pub(crate) fn lag(&self, mut dice: Dice) {
        let (of_store, shared) = (Mutex::new(dice.fork()), self.shared.clone());
        self.store.faults().delay(move || {
            let late_ms = u64::try_from(shared.slow_store.read().as_millis()).expect("a few seconds");
            of_store.lock().ms(0, STORE_MAX_MS + late_ms)
        });
        let _ = self.shared.lag.set(Mutex::new(dice));
    }

    /// Adds latency to responses.
    pub(crate) fn slow_answers(&self, by: Duration) {
        *self.shared.slow.write() = by;
    }

    /// Adds latency to one direction of a link.
    pub(crate) fn slow_link(&self, from: u64, to: u64, by: Duration) {
        self.shared.slow_links.write().insert((NodeId(from), NodeId(to)), by);
    }

    /// Adds up to `by` of latency to store operations.
    pub(crate) fn slow_store(&self, by: Duration) {
        *self.shared.slow_store.write() = by;
    }

    /// Partitions a node from its peers and from map changes. It keeps its clients, the store and its shards. Peers see
    /// the links break immediately; the node itself only on [`Nodes::notices`].
    pub(crate) fn isolate(&self, number: u64) {
        let map = self.shared.map.read().clone();
        self.shared.frozen.write().insert(NodeId(number), map);
        self.kill(number);
    }

    /// An isolated node finds that its links are broken.
    pub(crate) fn notices(&self, number: u64) {
        self.links_of(number, |me, other| self.shared.inboxes.read()[&me].link_changed(other, LinkState::Down));
    }

    /// Gives the shards of a node to others.
    pub(crate) fn fail_over(&self, number: u64, mut to: impl FnMut() -> u64) {
        for shard in (0..BITS.count()).map(ShardId) {
            if self.shared.place(shard).owner == NodeId(number) {
                let owner = NodeId(to());
                self.shared.redraw(&[shard], |place| Ownership { owner, epoch: place.epoch.next(), moving: false });
            }
        }
    }

    /// Ends what [`Nodes::isolate`] began.
    pub(crate) fn rejoin(&self, number: u64) {
        self.shared.down.write().remove(&NodeId(number));
        self.shared.frozen.write().remove(&NodeId(number));
        let shards: Vec<ShardId> = (0..BITS.count()).map(ShardId).collect();
        self.shared.residents.read()[&NodeId(number)].map_changed(&shards);
        self.links_of(number, |me, other| {
            self.shared.inboxes.read()[&me].link_changed(other, LinkState::Up);
            self.shared.inboxes.read()[&other].link_changed(me, LinkState::Up);
        });
    }

    fn links_of(&self, number: u64, each: impl Fn(NodeId, NodeId)) {
        let nodes = self.shared.nodes.get().into_iter().flatten();
        nodes.filter(|node| node.0 != number).for_each(|other| each(NodeId(number), *other));
    }

    /// Kills a node without its peers noticing.
    pub(crate) fn swallow(&self, number: u64) {
        self.shared.blackholed.write().insert(NodeId(number));
    }

    /// From now on the node rejects the requests that the previous release does not know.
    pub(crate) fn downgrade(&self, number: u64) {
        self.shared.older.write().insert(NodeId(number));
    }

    /// Whether every stream to a node is full.
    pub(crate) fn fill(&self, number: u64, full: bool) {
        let mut nodes = self.shared.full.write();
        let _ = if full { nodes.insert(NodeId(number)) } else { nodes.remove(&NodeId(number)) };
    }
}
