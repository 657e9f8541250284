//! Takes work off a node: permanently, temporarily, or because its process is exiting.
//!
//! # Order of effects
//!
//! A leaving node gets no new shards, hands over those it has, and gives up the leadership last, since moving
//! shards needs a leader. openraft 0.9 cannot transfer leadership, so a leaving leader stops its heartbeats, and
//! the first voter to time out starts an election, after 1.9 to 2.8 s.

use std::{
    future::Future,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use hubbub_protocol::{ids::NodeId, shard::ShardId};
use tokio::time::Instant;

use super::{StopReason, core::Core, propose::ProposeFailure};
use crate::control::{Answer, Command, Member, MemberState, Refusal, ShardMove};

/// How often a condition is checked while the map does not change.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Longest wait for another leader after our last heartbeat: twice the longest election measured (ADR 0010).
const SUCCESSION_TIMEOUT: Duration = Duration::from_secs(5);
/// Longest wait for our map to show a drain that the leader has accepted.
const MAP_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a stopping node waits for another to come up. A leader of an earlier release takes 10 s for that.
const TAKER_TIMEOUT: Duration = Duration::from_secs(15);
/// The same while its own store fails, and so presumably everyone's. That report may be 2.5 s old.
const TAKER_TIMEOUT_WITHOUT_STORE: Duration = Duration::from_secs(4);

/// Why an operator's request failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OperationError {
    /// Not proposed.
    #[error(transparent)]
    Propose(#[from] ProposeFailure),
    /// Proposed and refused.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// There is no such shard, or this node has no map yet.
    #[error("there is no shard {0}")]
    NoSuchShard(ShardId),
    /// It continues in the background; see the status.
    #[error("{what} is not over in time; it goes on")]
    StillGoing {
        /// What was waited for.
        what: &'static str,
    },
}

fn accepted(answer: Answer) -> Result<Answer, OperationError> {
    match answer {
        Answer::Refused(refusal) => Err(refusal.into()),
        answer => Ok(answer),
    }
}

impl Core {
    /// Waits until `is` returns true; `false` if `deadline` passes first.
    async fn until(&self, deadline: Instant, is: impl Fn(&Self) -> bool) -> bool {
        let mut versions = self.shared_map.versions();
        while !is(self) {
            if Instant::now() >= deadline || self.stop.is_cancelled() {
                return false;
            }
            drop(tokio::time::timeout(POLL_INTERVAL, versions.changed()).await);
        }
        true
    }

    fn owns_nothing(&self, node: NodeId) -> bool {
        self.shared_map.read(|map| !map.shards.is_empty() && map.shards_of(node) == 0)
    }

    /// Whether there is a quorum without `node`: it has no vote, or the others that are up are a majority. `false` while
    /// the voters are being replaced, since that needs a majority of the old ones too.
    fn quorum_survives_without(&self, node: NodeId) -> bool {
        if self.raft.status().next_voters.is_some() {
            return false;
        }
        let voters = self.group().voters;
        let there = |voter: &&NodeId| {
            let state = |map: &super::Map| map.members.get(voter).map(|member| member.state);
            **voter != node && self.shared_map.read(state).is_some_and(|state| state != MemberState::Down)
        };
        let others = voters.iter().filter(there).count();
        !voters.is_empty() && (!voters.contains(&node) || others * 2 > voters.len())
    }

    pub(super) async fn drain(&self, node: NodeId, within: Duration) -> Result<(), OperationError> {
        let deadline = Instant::now() + within;
        accepted(self.propose(Command::Leave { node, leaving: true }).await?)?;
        let drained = self.until(deadline, |core| core.owns_nothing(node)).await;
        if drained { Ok(()) } else { Err(OperationError::StillGoing { what: "draining the node" }) }
    }

    pub(super) async fn undrain(&self, node: NodeId) -> Result<(), OperationError> {
        accepted(self.propose(Command::Leave { node, leaving: false }).await?).map(drop)
    }

    /// Ends the membership of `node`. After a timeout the removal continues, unless the drain is cancelled.
    pub(super) async fn remove(self: &Arc<Self>, node: NodeId, within: Duration) -> Result<(), OperationError> {
        let deadline = Instant::now() + within;
        if self.is_removed(node) {
            return Ok(());
        }
        if self.shared_map.read(|map| map.members.len() == 1 && map.members.contains_key(&node)) {
            return Err(Refusal::LastMember.into());
        }
        accepted(self.propose(Command::Leave { node, leaving: true }).await?)?;
        if self.removals.lock().insert(node, false).is_none() {
            self.spawn(self.clone().finish_removal(node));
        }
        if self.until(deadline, |core| core.is_removed(node)).await {
            Ok(())
        } else {
            Err(OperationError::StillGoing { what: "taking the node's shards and vote" })
        }
    }

    fn is_removed(&self, node: NodeId) -> bool {
        // A node that removes itself may never receive the map that shows its removal.
        self.removals.lock().get(&node) == Some(&true) || self.shared_map.read(|map| map.revoked.contains(&node))
    }

    /// Removes a node that is leaving once the others have its shards and can do without its vote.
    async fn finish_removal(self: Arc<Self>, node: NodeId) {
        let is_leaving =
            |core: &Self| core.shared_map.read(|map| map.members.get(&node).is_some_and(|member| member.leaving));
        self.until(Instant::now() + MAP_TIMEOUT, is_leaving).await;
        while is_leaving(&self) {
            let removable = |core: &Self| core.quorum_survives_without(node) && core.owns_nothing(node);
            if !self.until(Instant::now() + POLL_INTERVAL, removable).await {
                continue;
            }
            match self.propose(Command::Remove { node }).await.map_err(Into::into).and_then(accepted) {
                Ok(_) => {
                    self.removals.lock().insert(node, true);
                    return;
                }
                Err(error) => tracing::debug!(node.id = %node, %error, "a node is not removed yet"),
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        self.removals.lock().remove(&node);
    }

    pub(super) async fn move_shard(
        &self,
        shard: ShardId,
        to: NodeId,
        within: Duration,
    ) -> Result<(), OperationError> {
        let deadline = Instant::now() + within;
        let place =
            self.shared_map.read(|map| map.shard(shard).copied()).ok_or(OperationError::NoSuchShard(shard))?;
        if place.owner == to {
            return Ok(());
        }
        let moves = vec![ShardMove { shard, epoch: place.epoch, to }];
        match accepted(self.propose(Command::BeginMoves { moves }).await?)? {
            Answer::Moved { moves: 1 } => {}
            _ => return Err(Refusal::NotMoving.into()),
        }
        let there = |core: &Self| {
            core.shared_map
                .read(|map| map.shard(shard).is_some_and(|now| now.owner == to && now.epoch > place.epoch))
        };
        if self.until(deadline, there).await {
            Ok(())
        } else {
            Err(OperationError::StillGoing { what: "moving the shard" })
        }
    }

    pub(super) async fn leave(&self, within: Duration) -> Result<(), OperationError> {
        if matches!(*self.stop_reason.borrow(), Some(StopReason::Removed(_))) {
            // It owns nothing, and no member talks to it.
            return Ok(());
        }
        let deadline = Instant::now() + within;
        if !self.others_stay() {
            return Ok(());
        }
        let drained = self.hand_over(deadline).await;
        let succession = deadline.saturating_duration_since(Instant::now()).min(SUCCESSION_TIMEOUT);
        if self.others_stay() && self.is_leader() && self.group().voters.len() > 1 {
            self.hand_over_leadership(Instant::now() + succession).await;
        }
        drained
    }

    /// Whether another member can take this node's shards now.
    fn others_are_up(&self) -> bool {
        let is_other = |(node, member): (&NodeId, &Member)| *node != self.me && member.state == MemberState::Up;
        self.shared_map.read(|map| map.members.iter().any(is_other))
    }

    /// Whether another member is up, or is running and may come up; false for the last node to stop.
    fn others_stay(&self) -> bool {
        let may_come_up = |(node, member): (&NodeId, &Member)| {
            *node != self.me
                && !member.leaving
                && member.state != MemberState::Down
                && self.reachability.silence(*node).is_some_and(|silence| silence < self.timing.silent_early)
        };
        self.others_are_up() || self.shared_map.current().members.iter().any(may_come_up)
    }

    /// Whether a handover that began at `begun` has a taker, or should wait for one.
    fn expects_taker(&self, begun: Instant) -> bool {
        let timeout = if self.report.lock().storage_ok { TAKER_TIMEOUT } else { TAKER_TIMEOUT_WITHOUT_STORE };
        self.others_are_up() || (self.others_stay() && begun.elapsed() < timeout)
    }

    /// Hands over this node's shards, as long as another member can be expected to take them.
    async fn hand_over(&self, deadline: Instant) -> Result<(), OperationError> {
        accepted(self.propose(Command::Leave { node: self.me, leaving: true }).await?)?;
        let begun = Instant::now();
        let is_over = |core: &Self| core.owns_nothing(core.me) || !core.expects_taker(begun);
        let over = self.until(deadline, is_over).await;
        if over { Ok(()) } else { Err(OperationError::StillGoing { what: "draining the node" }) }
    }

    /// Hands over the leadership, and stays a candidate. If nobody else is elected, this node leads on.
    pub(super) fn step_down(self: &Arc<Self>) {
        let core = self.clone();
        self.spawn(async move {
            if core.is_leader() && core.quorum_survives_without(core.me) {
                core.hand_over_leadership(Instant::now() + SUCCESSION_TIMEOUT).await;
                core.raft.resume_heartbeats();
                core.stepped_down.store(false, Ordering::Relaxed);
            }
        });
    }

    /// Stops leading, and waits until another voter is elected.
    async fn hand_over_leadership(&self, deadline: Instant) {
        let term = self.raft.leader_info().term;
        tracing::info!(node.id = %self.me, term, "handing over the leadership");
        self.stepped_down.store(true, Ordering::Relaxed);
        self.raft.stop_heartbeats();
        while Instant::now() < deadline && self.raft.leader_info().term == term {
            if tokio::time::timeout(POLL_INTERVAL, self.raft.leader_changed()).await == Ok(false) {
                return;
            }
        }
    }

    /// Runs `work` until this member stops.
    pub(super) fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        let stop = self.stop.clone();
        tokio::spawn(async move {
            tokio::select! {
                () = work => {}
                () = stop.cancelled() => {}
            }
        });
    }
}
