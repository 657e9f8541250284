//! [`RaftNode`]: one member of the Raft group, as the rest of the crate uses it.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    sync::Arc,
    time::Duration,
};

use async_trait::async_trait;
use bytes::Bytes;
use hubbub_protocol::ids::NodeId;
use openraft::{
    ChangeMembers,
    error::{CheckIsLeaderError, ClientWriteError, Fatal, RaftError},
};
use serde::{Deserialize, Serialize};

use super::{
    errors::{ChangeError, ReadError, StartError, describe},
    machine::Facts,
    network::NetworkFactory,
    opening,
    proposer::{ProposeError, Proposer},
    receive::Listener,
    timing::Timing,
    types::{Peer, Types},
    wire::{RaftListener, RaftWire},
};
use crate::{
    autopilot::Change,
    control::{Answer, Request},
};

/// Timeout of a change of the voters: joint consensus takes two entries, and a learner has to catch up.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(30);
/// Timeout of a quorum check.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

/// What a node needs to take part.
pub struct Start {
    /// The number it was given when it joined.
    pub node: NodeId,
    /// The election slot assigned when it joined.
    pub election_slot: u8,
    /// Where its log and snapshot are; only this process uses it.
    pub directory: PathBuf,
    pub timing: Timing,
    /// How to reach the other nodes.
    pub wire: Arc<dyn RaftWire>,
}

impl std::fmt::Debug for Start {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Start(node {} in {})", self.node, self.directory.display())
    }
}

/// The leader as some node knows it. Of two values the one with the higher term counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct LeaderInfo {
    pub term: u64,
    /// Who leads in it, once that is known.
    pub leader: Option<NodeId>,
}

/// The state of Raft on this node, for `status`, metrics and the autopilot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RaftStatus {
    pub term: u64,
    /// Who leads, as far as this node knows.
    pub leader: Option<NodeId>,
    /// Who votes.
    pub voters: BTreeSet<NodeId>,
    /// During joint consensus the next voters: until it is over a majority of the old ones is needed too.
    pub next_voters: Option<BTreeSet<NodeId>>,
    /// Who follows without a vote.
    pub learners: BTreeSet<NodeId>,
    /// The last entry here.
    pub last_index: u64,
    /// The last entry that was applied here.
    pub applied_index: u64,
    /// The last entry that only the snapshot holds here, 0 for none.
    pub purged_index: u64,
    /// For each member, on the leader only: the last entry it is known to have.
    pub matched: BTreeMap<NodeId, u64>,
}

/// A running member of the Raft group. Cheap to share; [`RaftNode::shut_down`] ends it.
pub struct RaftNode {
    raft: Arc<openraft::Raft<Types>>,
    listener: Listener,
    facts: Facts,
    proposer: Proposer,
    changing: tokio::sync::Mutex<()>,
}

impl std::fmt::Debug for RaftNode {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "RaftNode({:?})", self.status())
    }
}

impl RaftNode {
    /// Opens the log and the snapshot, applies what is committed, and takes part.
    ///
    /// # Errors
    /// [`StartError`]: the disk does not hold what a member must have.
    pub async fn start(start: Start) -> Result<Self, StartError> {
        let directory = start.directory.clone();
        let opened = tokio::task::spawn_blocking(move || opening::open(&directory));
        let (log, machine) = opened.await.map_err(|panicked| StartError::Raft(panicked.to_string()))??;
        log.forget_leadership_of(start.node.0);
        let facts = machine.reader();
        let config = Arc::new(start.timing.config(start.election_slot));
        let network = NetworkFactory { wire: start.wire };
        let raft = openraft::Raft::new(start.node.0, config, network, log, machine).await;
        let raft = raft.map_err(|error| StartError::Raft(error.to_string()))?;
        let (listener, raft) = (Listener::new(raft.clone()), Arc::new(raft));
        let proposer = Proposer::start(Arc::clone(&raft));
        Ok(Self { raft, listener, facts, proposer, changing: tokio::sync::Mutex::default() })
    }

    /// Makes this node, which must be pristine, the only voter of a new group.
    ///
    /// # Errors
    /// [`ChangeError::Refused`]: it has been part of a group before.
    pub async fn bootstrap(&self, node: NodeId, peer: Peer) -> Result<(), ChangeError> {
        let voters: BTreeMap<u64, Peer> = [(node.0, peer)].into();
        self.raft.initialize(voters).await.map_err(|error| ChangeError::Refused(error.to_string()))
    }

    /// This node's copy of the replicated state.
    #[must_use]
    pub const fn facts(&self) -> &Facts {
        &self.facts
    }

    /// Proposes `request`, and returns once a majority has it on disk and it was applied here.
    /// Dropping the future does not cancel it.
    ///
    /// # Errors
    /// [`ProposeError`]: a repeat under the same id is safe after any of them.
    pub async fn propose(&self, request: Request) -> Result<Answer, ProposeError> {
        self.proposer.propose(request).await
    }

    /// Returns once [`RaftNode::facts`] include everything acknowledged anywhere before the call.
    ///
    /// # Errors
    /// [`ReadError`]: local reads may be stale.
    pub async fn confirm(&self) -> Result<(), ReadError> {
        match tokio::time::timeout(CONFIRM_TIMEOUT, self.raft.ensure_linearizable()).await {
            Ok(Ok(_)) => Ok(()),
            Err(_) | Ok(Err(RaftError::APIError(CheckIsLeaderError::QuorumNotEnough(_)))) => {
                Err(ReadError::NoQuorum)
            }
            Ok(Err(RaftError::APIError(CheckIsLeaderError::ForwardToLeader(forward)))) => {
                Err(ReadError::NotLeader { leader: forward.leader_id.map(NodeId).zip(forward.leader_node) })
            }
            Ok(Err(RaftError::Fatal(_))) => Err(ReadError::Stopped),
        }
    }

    /// Makes one membership change, and returns once it is complete. A node that loses its vote stays a learner until
    /// [`Change::RemoveLearner`].
    ///
    /// # Errors
    /// [`ChangeError`].
    pub async fn change(&self, change: Change) -> Result<(), ChangeError> {
        let _one = self.changing.try_lock().map_err(|_| ChangeError::InProgress)?;
        // The previous leader's change must be committed first, which a quorum check ensures.
        drop(self.confirm().await);
        let members = match change {
            Change::AddLearner { node, peer } => ChangeMembers::AddNodes([(node.0, peer)].into()),
            Change::RemoveLearner { node } => ChangeMembers::RemoveNodes([node.0].into()),
            Change::SetVoters { voters } => {
                ChangeMembers::ReplaceAllVoters(voters.into_iter().map(|node| node.0).collect())
            }
        };
        let changed = tokio::time::timeout(CHANGE_TIMEOUT, self.raft.change_membership(members, true)).await;
        match changed {
            Err(_) => Err(ChangeError::Unknown),
            Ok(Ok(_)) => Ok(()),
            Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_)))) => Err(ChangeError::NotLeader),
            Ok(Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(error)))) => {
                Err(ChangeError::Refused(error.to_string()))
            }
            Ok(Err(RaftError::Fatal(error))) => Err(ChangeError::Refused(error.to_string())),
        }
    }

    /// Begins a change of the voters and leaves it half-way.
    #[cfg(test)]
    pub(crate) async fn begin_change(&self, change: Change) {
        let Change::SetVoters { voters } = &change else { panic!("{change:?}") };
        let voters: BTreeSet<u64> = voters.iter().map(|node| node.0).collect();
        let mut metrics = self.raft.metrics();
        let begun = metrics
            .wait_for(|metrics| metrics.membership_config.membership().get_joint_config().get(1) == Some(&voters));
        // Another change may be about to end.
        let changing = async {
            while self.change(change.clone()).await.is_err() {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        };
        tokio::select! {
            biased;
            begun = begun => drop(begun),
            () = changing => panic!("it was over before it was seen to begin"),
        }
    }

    /// Why Raft has stopped here, if it has: a disk that failed, an entry of a later release, a bug. Only a restart helps.
    #[must_use]
    pub fn fault(&self) -> Option<String> {
        let metrics = self.raft.metrics();
        if let Err(fault) = &metrics.borrow().running_state {
            return Some(describe(fault));
        }
        // A core that panicked has set no reason.
        metrics.has_changed().is_err().then(|| Fatal::<u64>::Panicked.to_string())
    }

    /// Returns once Raft has stopped here, with [`RaftNode::fault`].
    pub async fn ended(&self) -> String {
        let mut metrics = self.raft.metrics();
        // An error means that the core is gone.
        drop(metrics.wait_for(|metrics| metrics.running_state.is_err()).await);
        self.fault().unwrap_or_default()
    }

    /// The state of Raft on this node.
    #[must_use]
    pub fn status(&self) -> RaftStatus {
        let metrics = self.raft.metrics().borrow().clone();
        let membership = metrics.membership_config.membership();
        let leader = leader(&metrics);
        let matched = metrics.replication.unwrap_or_default();
        let index = |matched: Option<openraft::LogId<u64>>| matched.map_or(0, |matched| matched.index);
        RaftStatus {
            term: metrics.current_term,
            leader,
            voters: membership.voter_ids().map(NodeId).collect(),
            next_voters: membership
                .get_joint_config()
                .get(1)
                .map(|voters| voters.iter().copied().map(NodeId).collect()),
            learners: membership.learner_ids().map(NodeId).collect(),
            last_index: metrics.last_log_index.unwrap_or(0),
            applied_index: index(metrics.last_applied),
            purged_index: index(metrics.purged),
            matched: matched.into_iter().map(|(node, matched)| (NodeId(node), index(matched))).collect(),
        }
    }

    /// Who leads, as far as this node knows.
    #[must_use]
    pub fn leader_info(&self) -> LeaderInfo {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow();
        LeaderInfo { term: metrics.current_term, leader: leader(&metrics) }
    }

    /// Becomes a candidate now, without waiting for the election timeout.
    pub async fn stand_for_election(&self) {
        // It fails only if Raft has stopped, which `ended` reports.
        let _ = self.raft.trigger().elect().await;
    }

    /// Returns `true` when the leader or the term changes, as far as this node knows, and `false` when Raft has stopped
    /// here.
    pub async fn leader_changed(&self) -> bool {
        let (mut metrics, before) = (self.raft.metrics(), self.leader_info());
        let changed = metrics.wait_for(|metrics| {
            metrics.running_state.is_err()
                || before != LeaderInfo { term: metrics.current_term, leader: leader(metrics) }
        });
        changed.await.is_ok_and(|metrics| metrics.running_state.is_ok())
    }

    /// Stops this node's heartbeats and candidacies, so that another voter is elected.
    pub fn stop_heartbeats(&self) {
        self.raft.runtime_config().heartbeat(false);
        self.raft.runtime_config().elect(false);
    }

    /// Undoes [`RaftNode::stop_heartbeats`].
    pub fn resume_heartbeats(&self) {
        self.raft.runtime_config().heartbeat(true);
        self.raft.runtime_config().elect(true);
    }

    /// Requests a snapshot now, and does not wait for it.
    ///
    /// # Errors
    /// [`ReadError::Stopped`].
    pub async fn trigger_snapshot(&self) -> Result<(), ReadError> {
        self.raft.trigger().snapshot().await.map_err(|_| ReadError::Stopped)
    }

    /// Ends Raft here. Everything acknowledged is on disk already.
    pub async fn shut_down(&self) {
        if let Err(error) = self.raft.shutdown().await {
            tracing::warn!(%error, "Raft did not shut down cleanly");
        }
    }
}

/// The leader by `metrics`; none where Raft has stopped, whose last value is out of date.
fn leader(metrics: &openraft::RaftMetrics<u64, Peer>) -> Option<NodeId> {
    metrics.current_leader.filter(|_| metrics.running_state.is_ok()).map(NodeId)
}

#[async_trait]
impl RaftListener for RaftNode {
    async fn handle(&self, from: NodeId, message: Bytes) -> Option<Bytes> {
        self.listener.handle(from, message).await
    }
}
