//! Clusters of several members in one process: an in-memory network, Raft logs on a real disk, and actors that only
//! record calls.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use hubbub_cluster::{
    control::{
        Answer, Command, MemberState, NewMember, Role, Token, TokenId, VersionRange, ca_facts::CaFacts,
        member::FOUNDER,
    },
    raft::Timing,
    runtime::{Bootstrap, Cluster, Map, RuntimeInbox, RuntimeTiming, Start},
    transport::{MemoryNetwork, MemoryTransport, Transport},
};
use hubbub_protocol::{
    ids::{Epoch, NodeId},
    peer::{BoxFuture, Envelope, LinkState, PeerInbox, Rejection, Stream},
    ports::{Ownership, Placement, ShardHost},
    shard::ShardId,
};
use parking_lot::Mutex;

/// Longer than anything here takes on a busy machine.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(30);
/// 32 shards.
pub(crate) const SHARD_BITS: u8 = 5;
const VERSIONS: VersionRange = VersionRange { min: 1, max: 1 };
const TOKEN: TokenId = TokenId(1);

/// Shorter than in production, but long enough for a busy machine.
pub(crate) const RAFT: Timing = Timing {
    heartbeat_ms: 60,
    election_ms_min: 400,
    election_step_ms: 120,
    snapshot_every_entries: 200,
    kept_entries: 50,
};

/// The notifications that a node's actors have received.
#[derive(Debug, Default)]
pub(crate) struct Actors {
    cluster: Mutex<Option<std::sync::Weak<Cluster>>>,
    /// Every ownership change, as it was reported at the time.
    pub(crate) notifications: Mutex<Vec<(ShardId, Ownership)>>,
    pub(crate) released: Mutex<Vec<ShardId>>,
    pub(crate) links: Mutex<BTreeSet<NodeId>>,
    /// How long a release takes, in milliseconds.
    pub(crate) release_ms: AtomicU64,
}

impl ShardHost for Actors {
    fn map_changed(&self, shards: &[ShardId]) {
        let cluster = self.cluster.lock().as_ref().and_then(std::sync::Weak::upgrade);
        if let Some(cluster) = cluster {
            self.notifications.lock().extend(shards.iter().map(|shard| (*shard, cluster.ownership(*shard))));
        }
    }

    fn release(&self, shards: Vec<ShardId>) -> BoxFuture<()> {
        self.released.lock().extend(shards);
        let wait = Duration::from_millis(self.release_ms.load(Ordering::Relaxed));
        Box::pin(tokio::time::sleep(wait))
    }
}

impl PeerInbox for Actors {
    fn handle_message(&self, _: NodeId, _: Stream, _: Envelope) -> BoxFuture<()> {
        Box::pin(std::future::ready(()))
    }

    fn handle_request(&self, _: NodeId, _: Stream, envelope: Envelope) -> BoxFuture<Result<Envelope, Rejection>> {
        Box::pin(std::future::ready(Ok(envelope)))
    }

    fn handle_datagram(&self, _: NodeId, _: Envelope) {}

    fn link_changed(&self, node: NodeId, change: LinkState) {
        match change {
            LinkState::Up => self.links.lock().insert(node),
            LinkState::Down => self.links.lock().remove(&node),
        };
    }
}

/// A running member.
pub(crate) struct Node {
    pub(crate) cluster: Arc<Cluster>,
    pub(crate) actors: Arc<Actors>,
    pub(crate) transport: Arc<MemoryTransport>,
}

/// All members.
pub(crate) struct World {
    pub(crate) network: MemoryNetwork,
    directory: tempfile::TempDir,
    pub(crate) nodes: BTreeMap<NodeId, Node>,
    slots: BTreeMap<NodeId, u8>,
    pub(crate) timing: RuntimeTiming,
    raft: Timing,
}

pub(crate) fn member(number: u8, role: Role) -> NewMember {
    NewMember {
        name: format!("node-{number}"),
        addresses: vec![format!("127.0.0.1:{}", 7_000 + u16::from(number))],
        zone: String::new(),
        region: String::new(),
        capacity: 1,
        role,
        versions: VERSIONS,
        key_sha256: [number; 32],
        data_dir: u128::from(number),
    }
}

/// Waits until `look` returns a value; on timeout, fails with `what`.
pub(crate) async fn until<T>(what: &str, mut look: impl AsyncFnMut() -> Option<T>) -> T {
    let seen = tokio::time::timeout(TIMEOUT, async {
        loop {
            if let Some(seen) = look().await {
                return seen;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    });
    seen.await.unwrap_or_else(|_| panic!("waited in vain until {what}"))
}

impl World {
    fn path(&self, node: NodeId) -> PathBuf {
        self.directory.path().join(format!("node-{node}"))
    }

    /// Starts the process of `node`.
    pub(crate) async fn start(&mut self, node: NodeId) {
        let directory = self.path(node);
        std::fs::create_dir_all(&directory).unwrap();
        let inbox = RuntimeInbox::new();
        let transport = Arc::new(self.network.join(node, inbox.clone()));
        let seeds = self.nodes.keys().map(|seed| (*seed, vec!["127.0.0.1:1".into()])).collect();
        let cluster = Cluster::start(Start {
            node,
            election_slot: self.slots.get(&node).copied().unwrap_or(0),
            directory,
            addresses: vec![format!("127.0.0.1:{}", 7_000 + node.0)],
            versions: VERSIONS,
            seeds,
            raft: self.raft,
            timing: self.timing.clone(),
            transport: transport.clone(),
            inbox: inbox.clone(),
        });
        let cluster = cluster.await.unwrap();
        let actors = Arc::new(Actors::default());
        *actors.cluster.lock() = Some(Arc::downgrade(&cluster));
        inbox.set_actors_inbox(actors.clone());
        cluster.set_shard_host(actors.clone());
        self.nodes.insert(node, Node { cluster, actors, transport });
    }

    /// Stops the process of `node` without warning.
    pub(crate) async fn kill(&mut self, node: NodeId) {
        let Node { cluster, transport, .. } = self.nodes.remove(&node).unwrap();
        transport.close().await;
        cluster.shut_down().await;
    }

    /// A bootstrapped cluster with one member.
    pub(crate) async fn of_one() -> Self {
        Self::of_one_with(RuntimeTiming::for_tests(), RAFT).await
    }

    pub(crate) async fn of_one_with(timing: RuntimeTiming, raft: Timing) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let network = MemoryNetwork::new(1);
        let mut world = Self { network, directory, nodes: BTreeMap::new(), slots: BTreeMap::new(), timing, raft };
        world.start(FOUNDER).await;
        let ca = CaFacts { roots: vec![vec![1]], sealed_key: vec![2] };
        let founder = member(1, Role::Voter);
        let founding = Bootstrap { cluster: 7, shard_bits: SHARD_BITS, version: 1, ca, founder };
        world.node(FOUNDER).bootstrap(founding).await.unwrap();
        let token = Token { secret_sha256: [1; 32], role: Role::Voter, uses_left: 100, expires_ms: u64::MAX };
        let made = world.node(FOUNDER).propose(Command::CreateToken { id: TOKEN, token, now_ms: 0 }).await;
        assert_eq!(made, Ok(Answer::Done));
        world
    }

    /// Joins and starts a member with `role`.
    pub(crate) async fn join(&mut self, number: u8, role: Role) -> NodeId {
        let command = Command::Join { token: TOKEN, node: member(number, role), now_ms: 0 };
        let any = self.nodes.values().next().unwrap().cluster.clone();
        let Ok(Answer::Joined { node, election_slot }) = any.propose(command).await else {
            panic!("node {number} does not join")
        };
        self.slots.insert(node, election_slot);
        self.start(node).await;
        node
    }

    /// `size` members eligible to vote, all up, each with its share of the shards.
    pub(crate) async fn of(size: u8) -> Self {
        Self::of_with(size, RuntimeTiming::for_tests()).await
    }

    /// Like [`World::of`], with custom timing.
    pub(crate) async fn of_with(size: u8, timing: RuntimeTiming) -> Self {
        let mut world = Self::of_one_with(timing, RAFT).await;
        for number in 2..=size {
            world.join(number, Role::Voter).await;
        }
        world.settled(hubbub_cluster::autopilot::voters_for(size.into())).await;
        world
    }

    pub(crate) fn node(&self, node: NodeId) -> Arc<Cluster> {
        self.nodes[&node].cluster.clone()
    }

    pub(crate) fn ids(&self) -> Vec<NodeId> {
        self.nodes.keys().copied().collect()
    }

    /// Waits until all running nodes are up in every map and have their share of the shards, and there are `voters`
    /// voters.
    pub(crate) async fn settled(&self, voters: usize) {
        until("the cluster has settled", async || {
            let leader = self.nodes.values().find(|node| node.cluster.is_leader())?;
            let map = leader.cluster.map();
            let share = map.shards.len() / self.nodes.len();
            let same = self.nodes.values().all(|node| *node.cluster.map() == *map);
            let up = |node: &NodeId| {
                let state = map.members.get(node).map(|member| member.state);
                state == Some(MemberState::Up) && map.shards_of(*node) >= share
            };
            let moving = self.moving(&map);
            // A follower learns the voters later than the leader, with the next append.
            let know_voters = self.nodes.values().all(|node| {
                let status = node.cluster.status();
                status.voters.len() == voters && !status.voters_changing
            });
            (same && self.nodes.keys().all(up) && moving == 0 && know_voters).then_some(())
        })
        .await;
    }

    pub(crate) fn moving(&self, map: &Map) -> usize {
        map.shards.iter().filter(|place| place.state != hubbub_cluster::control::ShardState::Stable).count()
    }

    /// The leader that all nodes agree on, including itself.
    pub(crate) async fn leader(&self) -> NodeId {
        until("all know one leader", async || {
            let leader = self.nodes.iter().find(|(_, node)| node.cluster.is_leader())?;
            let all = self.nodes.values().all(|node| node.cluster.leader() == Some(*leader.0));
            all.then_some(*leader.0)
        })
        .await
    }

    pub(crate) async fn follower(&self) -> NodeId {
        let leader = self.leader().await;
        self.ids().into_iter().find(|node| *node != leader).unwrap()
    }

    /// The shards that `node` owns, according to `by`.
    pub(crate) fn shards_of(&self, by: NodeId, node: NodeId) -> BTreeMap<ShardId, Epoch> {
        let map = self.node(by).map();
        let ours = map.each_shard().filter(|(_, place)| place.owner == node);
        ours.map(|(shard, place)| (shard, place.epoch)).collect()
    }

    /// Waits until `by` sees all shards of `lost` on other nodes, and asserts that their epochs are higher than in
    /// `before`.
    pub(crate) async fn until_taken(&self, by: NodeId, lost: NodeId, before: &BTreeMap<ShardId, Epoch>) {
        let map = until("others have its shards", async || {
            let map = self.node(by).map();
            (!before.is_empty() && map.shards_of(lost) == 0).then_some(map)
        })
        .await;
        for (shard, epoch) in before {
            let place = map.shard(*shard).unwrap();
            assert!(place.epoch > *epoch, "shard {shard} is with {} at epoch {}", place.owner, place.epoch);
        }
    }

    pub(crate) async fn end(self) {
        for node in self.nodes.values() {
            node.transport.close().await;
            node.cluster.shut_down().await;
        }
    }
}
