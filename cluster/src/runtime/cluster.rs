//! [`Cluster`]: the handle by which the rest of a node uses the cluster.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64},
    },
    time::Duration,
};

use hubbub_protocol::{
    ids::{Epoch, NodeId},
    peer::BoxFuture,
    ports::{Ownership, Placement, ShardHost},
    shard::{ShardBits, ShardId},
};
use parking_lot::Mutex;
use tokio::{
    sync::{Notify, watch},
    time::Instant,
};
use tokio_util::sync::CancellationToken;

use super::{
    ClusterStatus, Map, OperationError, Report, StopReason,
    core::Core,
    incarnation,
    lease::Lease,
    liveness::Liveness,
    map,
    propose::ProposeFailure,
    raft_wire::Wire,
    reachability::Reachability,
    shared_map::SharedMap,
    start::{Bootstrap, BootstrapError, Start, StartError},
};
use crate::{
    balance,
    control::{Answer, Command, Control},
    raft::{self, Peer, RaftNode, ReadError},
};

/// A running member. Dropping it ends its tasks; [`Cluster::shut_down`] ends Raft cleanly first.
pub struct Cluster {
    pub(super) core: Arc<Core>,
}

impl std::fmt::Debug for Cluster {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Cluster({:?})", self.core)
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.core.stop.cancel();
    }
}

impl Cluster {
    /// Opens the node's log and starts participating. Returns immediately; see [`Cluster::ready`].
    ///
    /// # Errors
    /// [`StartError`]: the member's state on disk is missing or unusable.
    pub async fn start(start: Start) -> Result<Arc<Self>, StartError> {
        if incarnation::exists(&start.directory) {
            raft::check_journal_exists(&start.directory).map_err(|error| raft::StartError::Log(error.into()))?;
        }
        let raft = RaftNode::start(raft::Start {
            node: start.node,
            election_slot: start.election_slot,
            directory: start.directory.clone(),
            timing: start.raft,
            wire: Arc::new(Wire(start.transport.clone())),
        });
        let raft = Arc::new(raft.await?);
        // Only now, so that a node which has counted a start has a journal.
        let directory = start.directory.clone();
        let counted = tokio::task::spawn_blocking(move || incarnation::next(&directory, 0)).await;
        let counted = counted.unwrap_or_else(|panicked| Err(std::io::Error::other(panicked)));
        let incarnation =
            counted.map_err(|source| StartError::Incarnation { directory: start.directory.clone(), source })?;
        let core = Arc::new(Core {
            me: start.node,
            directory: start.directory,
            addresses: start.addresses,
            versions: start.versions,
            timing: start.timing,
            transport: start.transport,
            raft,
            incarnation: AtomicU64::new(incarnation),
            superseded: AtomicBool::new(false),
            stepped_down: AtomicBool::new(false),
            group_from_leader: Mutex::default(),
            shared_map: SharedMap::new(start.node),
            reachability: Reachability::new(),
            lease: Lease::new(),
            epochs: super::epochs::Epochs::default(),
            request_ids: super::request_ids::RequestIds::default(),
            acks: super::core::Acks::default(),
            liveness: Mutex::new(Liveness::new(Instant::now())),
            handovers: super::core::Handovers::default(),
            removals: super::core::Removals::default(),
            report: Mutex::new(Report { storage_ok: true, load: super::Load::default() }),
            own_costs: Mutex::default(),
            cost_reports: super::cost_reports::CostReports::default(),
            gossip: Mutex::default(),
            newer_map: Mutex::default(),
            map_requested: Notify::new(),
            heartbeat_now: Notify::new(),
            stop_reason: watch::Sender::new(None),
            stop: CancellationToken::new(),
        });
        start.inbox.set_core(&core);
        core.spawn(core.clone().follow_facts());
        core.spawn(core.clone().fetch_maps());
        core.spawn(core.clone().push_maps());
        core.spawn(core.clone().keep_links(start.seeds.into_iter().collect()));
        core.spawn(core.clone().send_heartbeats());
        core.spawn(core.clone().ping());
        core.spawn(core.clone().confirm_heartbeats());
        core.spawn(core.clone().lead());
        core.spawn(core.clone().succeed_silent_leaders(start.raft));
        core.spawn(core.clone().renew_epochs());
        core.spawn(core.clone().release_moving_shards());
        core.spawn(core.clone().finish_moves());
        core.spawn(core.clone().detect_stop());
        Ok(Arc::new(Self { core }))
    }

    /// Founds a cluster with this node, which must be pristine, as its only member.
    ///
    /// # Errors
    /// [`BootstrapError`].
    pub async fn bootstrap(&self, founding: Bootstrap) -> Result<(), BootstrapError> {
        let Bootstrap { cluster, shard_bits, version, ca, founder } = founding;
        let peer = Peer { addresses: founder.addresses.clone() };
        self.core.raft.bootstrap(self.core.me, peer).await?;
        match self.propose(Command::Bootstrap { cluster, shard_bits, version, ca, founder }).await? {
            Answer::Refused(refusal) => Err(refusal.into()),
            _ => Ok(()),
        }
    }

    /// Waits until the cluster has registered this start and this node has the map; `false` if that takes longer
    /// than `within`.
    pub async fn ready(&self, within: Duration) -> bool {
        let (me, incarnation) = (self.core.me, self.core.clone());
        let mut versions = self.core.shared_map.versions();
        let ready = versions.wait_for(|_| {
            let number = incarnation.incarnation();
            self.core.shared_map.read(|map| map.members.get(&me).is_some_and(|member| member.incarnation == number))
        });
        tokio::time::timeout(within, ready).await.is_ok_and(|waited| waited.is_ok())
    }

    /// Proposes `command`, locally or through the leader, retrying until it is answered or times out (5 s by
    /// default). A refusal counts as an answer.
    ///
    /// # Errors
    /// [`ProposeFailure`].
    pub async fn propose(&self, command: Command) -> Result<Answer, ProposeFailure> {
        self.core.propose(command).await
    }

    /// Notifies `shard_host` of the present map and of every change, and has it release shards that move away.
    pub fn set_shard_host(&self, shard_host: Arc<dyn ShardHost>) {
        self.core.shared_map.set_shard_host(shard_host);
    }

    /// Reports this node's state to the leader: with the next heartbeat, or at once if `storage_ok` has changed.
    pub fn report(&self, report: Report) {
        let old = std::mem::replace(&mut *self.core.report.lock(), report);
        if old.storage_ok != report.storage_ok {
            self.core.heartbeat_now.notify_one();
        }
    }

    /// Reports what this node's shards cost, in microseconds of work per second, with the next heartbeat.
    pub fn report_costs(&self, costs: Vec<(ShardId, balance::Cost)>) {
        self.core.report_costs(costs);
    }

    /// The map as this node knows it.
    #[must_use]
    pub fn map(&self) -> Arc<Map> {
        self.core.shared_map.current()
    }

    /// Watches the map's version.
    #[must_use]
    pub fn map_changes(&self) -> watch::Receiver<u64> {
        self.core.shared_map.versions()
    }

    /// Reads the local state machine. It is complete, including tokens and sealed keys, if this node takes part in
    /// Raft, and empty otherwise. `look` must be short.
    pub fn facts<T>(&self, look: impl FnOnce(&Control) -> T) -> T {
        self.core.raft.facts().read(look)
    }

    /// Returns once [`facts`](Self::facts) include everything acknowledged anywhere before the call. Only on the
    /// leader.
    ///
    /// # Errors
    /// [`ReadError`].
    pub async fn confirm(&self) -> Result<(), ReadError> {
        self.core.raft.confirm().await
    }

    /// Who leads, as far as this node knows.
    #[must_use]
    pub fn leader(&self) -> Option<NodeId> {
        self.core.leader_info().leader
    }

    /// Whether this node leads, as far as it knows.
    #[must_use]
    pub fn is_leader(&self) -> bool {
        self.core.is_leader()
    }

    /// The node part of the ids that this node generates; `None` before it has a map.
    #[must_use]
    pub fn id_slot(&self) -> Option<u16> {
        self.core.shared_map.read(|map| map.members.get(&self.core.me).map(|member| member.id_slot))
    }

    /// Whether no leader has confirmed this node for a full lease, or at all yet. The node keeps appending, since
    /// the fence ensures safety, but its view of presence and permissions may be stale.
    #[must_use]
    pub fn coasting(&self) -> bool {
        self.core.lease.has_expired()
    }

    /// The cluster and this node in it.
    #[must_use]
    pub fn status(&self) -> ClusterStatus {
        self.core.status()
    }

    /// Drains `node`, which keeps serving its shards until they are handed over; returns when all have moved.
    ///
    /// # Errors
    /// [`OperationError::StillGoing`] when that takes longer than `within`.
    pub async fn drain(&self, node: NodeId, within: Duration) -> Result<(), OperationError> {
        self.core.drain(node, within).await
    }

    /// Cancels a drain: the node serves again once it is healthy.
    ///
    /// # Errors
    /// [`OperationError`].
    pub async fn undrain(&self, node: NodeId) -> Result<(), OperationError> {
        self.core.undrain(node).await
    }

    /// Drains `node` unless it is down, removes it from the voters, and ends its membership permanently.
    ///
    /// # Errors
    /// [`OperationError::StillGoing`] when that takes longer than `within`: the removal continues unless cancelled
    /// with [`Cluster::undrain`].
    pub async fn remove(&self, node: NodeId, within: Duration) -> Result<(), OperationError> {
        self.core.remove(node, within).await
    }

    /// Moves `shard` to `to`, and returns when it is there.
    ///
    /// # Errors
    /// [`OperationError`]; [`NotMoving`](crate::control::Refusal::NotMoving) when `to` takes no shards.
    pub async fn move_shard(&self, shard: ShardId, to: NodeId, within: Duration) -> Result<(), OperationError> {
        self.core.move_shard(shard, to, within).await
    }

    /// Hands over every shard and then the leadership, before this process exits. Continue shutting down whatever
    /// the result; restarting the process brings the node back.
    ///
    /// # Errors
    /// [`OperationError`]: the handover is incomplete after `within`; other nodes take over the rest once this
    /// process is gone.
    pub async fn leave(&self, within: Duration) -> Result<(), OperationError> {
        self.core.leave(within).await
    }

    /// Begins to hand over the leadership, if this node has it and the other voters are a majority.
    pub fn step_down(&self) {
        self.core.step_down();
    }

    /// Returns the reason when this member has to stop. The caller then shuts it down.
    pub async fn ended(&self) -> StopReason {
        let mut stop_reason = self.core.stop_reason.subscribe();
        let stopped = stop_reason.wait_for(Option::is_some).await.ok().and_then(|stop_reason| stop_reason.clone());
        // The sender lives as long as `self`.
        match stopped {
            Some(stop_reason) => stop_reason,
            None => std::future::pending().await,
        }
    }

    /// Stops this member. Everything acknowledged is already on disk. The transport keeps running: close it next.
    pub async fn shut_down(&self) {
        self.core.stop.cancel();
        self.core.raft.shut_down().await;
    }
}

impl Placement for Cluster {
    fn this_node(&self) -> NodeId {
        self.core.me
    }

    fn shard_bits(&self) -> ShardBits {
        self.core.shared_map.read(Map::bits)
    }

    /// Before there is a map every shard belongs to node 0, at epoch 0.
    fn ownership(&self, shard: ShardId) -> Ownership {
        let nobody = Ownership { owner: NodeId(0), epoch: Epoch(0), moving: false };
        self.core.shared_map.read(|map| map.shard(shard).map_or(nobody, map::ownership))
    }

    fn map_version(&self) -> u64 {
        self.core.shared_map.version()
    }

    fn live_peers(&self) -> Arc<[NodeId]> {
        self.core.shared_map.others()
    }

    fn fresh_epoch(&self, shard: ShardId, stored: Epoch) -> BoxFuture<Option<Epoch>> {
        Box::pin(self.core.clone().fresh_epoch(shard, stored))
    }
}
