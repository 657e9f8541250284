//! The state that all tasks of a running member share.

use std::{
    collections::BTreeMap,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
};

use hubbub_protocol::{
    ids::{Epoch, NodeId},
    peer::Envelope,
    shard::ShardId,
};
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot, watch};
use tokio_util::sync::CancellationToken;

use super::{
    RuntimeTiming,
    epochs::Epochs,
    lease::Lease,
    liveness::Liveness,
    reachability::Reachability,
    request_ids::RequestIds,
    shared_map::SharedMap,
    wire::{Group, LeaderInfo, Load, Ping},
};
use crate::{
    balance::Cost,
    control::VersionRange,
    raft::{RaftNode, RaftStatus},
    transport::Transport,
};

/// This node's state, as the node crate reports it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Report {
    /// Whether its stores accept writes.
    pub storage_ok: bool,
    /// How busy it is.
    pub load: Load,
}

/// The state shared by all tasks of a running member.
pub(super) struct Core {
    pub(super) me: NodeId,
    pub(super) directory: PathBuf,
    pub(super) addresses: Vec<String>,
    pub(super) versions: VersionRange,
    pub(super) timing: RuntimeTiming,
    pub(super) transport: Arc<dyn Transport>,
    pub(super) raft: Arc<RaftNode>,
    pub(super) incarnation: AtomicU64,
    /// Another process runs under our number, or we were removed.
    pub(super) superseded: AtomicBool,
    /// This node was the leader and is handing over the leadership.
    pub(super) stepped_down: AtomicBool,
    /// The Raft group, as last reported by the leader.
    pub(super) group_from_leader: Mutex<Group>,
    pub(super) shared_map: SharedMap,
    pub(super) reachability: Reachability,
    pub(super) lease: Lease,
    pub(super) epochs: Epochs,
    pub(super) request_ids: RequestIds,
    pub(super) acks: Acks,
    pub(super) liveness: Mutex<Liveness>,
    pub(super) handovers: Handovers,
    pub(super) removals: Removals,
    pub(super) report: Mutex<Report>,
    /// What this node's most expensive shards cost.
    pub(super) own_costs: Mutex<Vec<(ShardId, Cost)>>,
    /// The shard costs that members reported while this node is the leader.
    pub(super) cost_reports: super::cost_reports::CostReports,
    /// The newest leader reported by peers.
    pub(super) gossip: Mutex<LeaderInfo>,
    /// A peer that knows a newer map.
    pub(super) newer_map: Mutex<Option<(NodeId, u64)>>,
    pub(super) map_requested: Notify,
    /// Sends a heartbeat now rather than at the next interval.
    pub(super) heartbeat_now: Notify,
    /// Why this member must stop.
    pub(super) stop_reason: watch::Sender<Option<StopReason>>,
    pub(super) stop: CancellationToken,
}

impl std::fmt::Debug for Core {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "node {} at map {}", self.me, self.shared_map.version())
    }
}

impl Core {
    pub(super) fn incarnation(&self) -> u64 {
        self.incarnation.load(Ordering::Relaxed)
    }

    /// The leader according to this node's Raft, or according to peers that report a later term. Only Raft can
    /// establish that this node itself is the leader.
    pub(super) fn leader_info(&self) -> LeaderInfo {
        let mut ours = self.raft.leader_info();
        if ours.leader == Some(self.me) && self.stepped_down.load(Ordering::Relaxed) {
            ours.leader = None;
        }
        let theirs = *self.gossip.lock();
        let newer = theirs.term > ours.term || (theirs.term == ours.term && ours.leader.is_none());
        if newer && theirs.leader.is_some_and(|leader| leader != self.me) { theirs } else { ours }
    }

    /// Whether this node leads, as far as it knows. Only a confirmed read gives certainty.
    pub(super) fn is_leader(&self) -> bool {
        self.leader_info().leader == Some(self.me)
    }

    /// The Raft group: from our own log if we are part of it, otherwise as last reported by the leader.
    pub(super) fn group(&self) -> Group {
        let RaftStatus { voters, learners, .. } = self.raft.status();
        let takes_part = voters.contains(&self.me) || learners.contains(&self.me);
        if takes_part { Group { voters, learners } } else { self.group_from_leader.lock().clone() }
    }

    /// Records the leader reported by a peer.
    pub(super) fn learn_leader(&self, leader_info: LeaderInfo) {
        let mut gossip = self.gossip.lock();
        if leader_info.leader.is_some() && leader_info.term > gossip.term {
            *gossip = leader_info;
            self.heartbeat_now.notify_one();
        }
    }

    pub(super) fn handle_ping(&self, from: NodeId, ping: Ping) {
        self.learn_leader(ping.leader_info);
        if ping.map_version > self.shared_map.version() {
            self.request_map(from, ping.map_version);
        }
    }

    /// Fetches the map of `version` from `from`.
    pub(super) fn request_map(&self, from: NodeId, version: u64) {
        let mut newer = self.newer_map.lock();
        if newer.is_none_or(|(_, known)| known < version) {
            *newer = Some((from, version));
            self.map_requested.notify_one();
        }
    }

    /// Pings all peers.
    pub(super) fn ping_all(&self) {
        let map_version = self.shared_map.version();
        let Ok(envelope) = Envelope::pack(map_version, &Ping { leader_info: self.leader_info(), map_version })
        else {
            return;
        };
        let map = self.shared_map.current();
        // Include nodes that are down, so that one that comes back learns who the leader is.
        for node in map.members.keys().filter(|node| **node != self.me) {
            // A peer without a link gets no ping, and will report that.
            let _ = self.transport.send_datagram(*node, envelope.clone());
        }
    }
}

/// Heartbeats awaiting confirmation.
#[derive(Debug, Default)]
pub(super) struct Acks(pub(super) Mutex<Vec<oneshot::Sender<bool>>>);

/// Released shards whose moves can be finished.
#[derive(Debug, Default)]
pub(super) struct Handovers {
    pub(super) ready: Mutex<Vec<(ShardId, Epoch)>>,
    pub(super) more: Notify,
}

/// Nodes whose removal this node has started, and whether it has finished.
pub(super) type Removals = Mutex<BTreeMap<NodeId, bool>>;

/// Why a member must stop.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StopReason {
    /// Removed permanently.
    #[error("the cluster has removed this node, number {0}")]
    Removed(NodeId),
    /// Its log or snapshot cannot be written, or contains data that only a later release understands. Restarting
    /// the process may help.
    #[error("this node cannot take part in the cluster's decisions any more: {0}")]
    RaftStopped(String),
}
