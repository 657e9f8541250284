//! Proposing commands from any node: to its own Raft when it leads, else to the leader.
//!
//! # Failure
//!
//! A proposal whose answer was lost is sent again under the same `RequestId`, so it is applied once. After a timeout the
//! outcome is unknown: it may still be applied, until this node uses the same id for a later request.

use std::{sync::atomic::Ordering, time::Duration};

use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, Envelope, Rejection, RequestError, Stream},
};
use tokio::time::Instant;

use super::{
    core::Core,
    wire::{LeaderInfo, Propose, ProposeReply},
};
use crate::{
    control::{Answer, Command, Request},
    raft::ProposeError,
};

/// Pause between two attempts: a third of Raft's heartbeat interval.
const RETRY_DELAY: Duration = Duration::from_millis(50);
/// Timeout of one attempt: a dead leader does not answer, and the next one must be found in time.
const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(1_500);

pub(super) const CONTROL: Stream = Stream { class: Class::Control, number: 0 };

/// Why a proposal has no answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ProposeFailure {
    /// No leader was reached in time. Nothing was applied.
    #[error("no leader could be reached: a majority of the voters must be up")]
    NoLeader,
    /// The proposal was sent and may still be applied: check before retrying.
    #[error("the leader has not confirmed it in time: it may be carried out yet")]
    Unknown,
    /// The command is too large for a log entry.
    #[error("the change is too large")]
    TooLarge,
    /// Raft has stopped here, or this node is shutting down.
    #[error("this node takes part no more: see its log for the cause")]
    Stopped,
}

impl Core {
    /// Proposes `command` for up to [`propose_timeout`](super::RuntimeTiming::propose_timeout).
    pub(super) async fn propose(&self, command: Command) -> Result<Answer, ProposeFailure> {
        self.propose_with_timeout(command, self.timing.propose_timeout).await
    }

    pub(super) async fn propose_with_timeout(
        &self,
        command: Command,
        within: Duration,
    ) -> Result<Answer, ProposeFailure> {
        let id = self.request_ids.take();
        self.request_ids.proposals.fetch_add(1, Ordering::Relaxed);
        let outcome = self.propose_as(Request { id: Some(id), command }, within).await;
        self.request_ids.give_back(id);
        if outcome.is_err() {
            self.request_ids.failed.fetch_add(1, Ordering::Relaxed);
        }
        outcome
    }

    async fn propose_as(&self, request: Request, within: Duration) -> Result<Answer, ProposeFailure> {
        let deadline = Instant::now() + within;
        let mut failure = ProposeFailure::NoLeader;
        while Instant::now() < deadline {
            let attempt = match self.leader_info().leader {
                Some(leader) if leader == self.me => self.propose_locally(request.clone()).await,
                Some(leader) => self.forward(leader, &request, deadline).await,
                None => ProposeReply::NotLeader(LeaderInfo::default()),
            };
            match attempt {
                ProposeReply::Answered(answer) => return Ok(answer),
                ProposeReply::TooLarge => return Err(ProposeFailure::TooLarge),
                ProposeReply::Stopped if self.stop.is_cancelled() => return Err(ProposeFailure::Stopped),
                ProposeReply::Unknown => failure = ProposeFailure::Unknown,
                ProposeReply::NotLeader(leader_info) => self.learn_leader(leader_info),
                ProposeReply::Busy | ProposeReply::Stopped => {}
            }
            tokio::select! {
                () = tokio::time::sleep(RETRY_DELAY) => {}
                () = self.stop.cancelled() => return Err(ProposeFailure::Stopped),
            }
        }
        Err(failure)
    }

    async fn forward(&self, leader: NodeId, request: &Request, deadline: Instant) -> ProposeReply {
        let Ok(envelope) = Envelope::pack(self.shared_map.version(), &Propose { request: request.clone() }) else {
            return ProposeReply::TooLarge;
        };
        let within = ATTEMPT_TIMEOUT.min(deadline.saturating_duration_since(Instant::now()));
        let answer = tokio::select! {
            answer = self.transport.request(leader, CONTROL, envelope, within) => answer,
            () = self.another_leader(leader) => return ProposeReply::Unknown,
        };
        match answer {
            Ok(answer) => answer.open().unwrap_or(ProposeReply::Unknown),
            Err(RequestError::Send(_) | RequestError::Rejected(Rejection::Busy { .. })) => ProposeReply::Busy,
            Err(RequestError::Rejected(_) | RequestError::TimedOut { .. } | RequestError::Lost { .. }) => {
                ProposeReply::Unknown
            }
        }
    }

    /// Returns when a node other than `leader` becomes the leader, since `leader` may be dead.
    async fn another_leader(&self, leader: NodeId) {
        while self.leader_info().leader.is_none_or(|leader_info| leader_info == leader) {
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }

    /// Proposes to this node's own Raft, for itself or for another node.
    pub(super) async fn propose_locally(&self, request: Request) -> ProposeReply {
        if self.stepped_down.load(Ordering::Relaxed) {
            return ProposeReply::NotLeader(self.leader_info());
        }
        match self.raft.propose(request).await {
            Ok(answer) => ProposeReply::Answered(answer),
            Err(ProposeError::NotLeader { .. }) => ProposeReply::NotLeader(self.leader_info()),
            Err(ProposeError::Unknown) => ProposeReply::Unknown,
            Err(ProposeError::Busy) => ProposeReply::Busy,
            Err(ProposeError::TooLarge) => ProposeReply::TooLarge,
            Err(ProposeError::Stopped) => ProposeReply::Stopped,
        }
    }
}
