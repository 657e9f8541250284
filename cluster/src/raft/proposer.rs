//! Batches the requests of many callers into one entry of the log.
//!
//! openraft 0.9 syncs the disk once for each entry. So one task takes all queued requests and proposes them together;
//! while that entry is being committed, the next batch collects.

use std::{sync::Arc, time::Duration};

use hubbub_protocol::ids::NodeId;
use openraft::error::{ClientWriteError, RaftError};
use tokio::sync::{mpsc, oneshot};

use super::types::{Answers, Batch, Peer, Types};
use crate::control::{
    Answer, Command, Request,
    wire::{BATCH_BYTES_MAX, REQUEST_BYTES_MAX, requests_to_bytes},
};

/// Length of the queue. Beyond it a caller gets [`ProposeError::Busy`]; 1,024 requests of usual size are 1 MiB.
const WAITING_MAX: usize = 1_024;
/// Maximum requests of one entry.
const BATCH_MAX: usize = 256;
/// How long an entry may take to reach a majority: twice the time of an election.
const COMMIT_TIMEOUT: Duration = Duration::from_secs(5);

/// Why a request has no answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// Ask the leader, under the same [`RequestId`](crate::control::RequestId): if this node led until a moment ago,
    /// the request may be in the log.
    #[error("this node does not lead the cluster")]
    NotLeader {
        /// The leader, as far as this node knows, and how to reach it.
        leader: Option<(NodeId, Peer)>,
    },
    /// No majority has answered in time. It may still be carried out; a repeat under the same id is safe.
    #[error("no majority of the voters has confirmed it in time")]
    Unknown,
    /// The queue is full.
    #[error("too many changes are waiting: try again in a moment")]
    Busy,
    /// More than [`REQUEST_BYTES_MAX`].
    #[error("the change is too large")]
    TooLarge,
    /// Raft has stopped on this node: its log has failed, or it is shutting down.
    #[error("Raft has stopped on this node: see its log for the cause")]
    Stopped,
}

type QueuedRequest = (Request, usize, oneshot::Sender<Result<Answer, ProposeError>>);

/// The queue of the task that proposes.
#[derive(Debug, Clone)]
pub(super) struct Proposer {
    waiting: mpsc::Sender<QueuedRequest>,
}

impl Proposer {
    /// Starts the task. It ends when the last proposer is dropped.
    pub(super) fn start(raft: Arc<openraft::Raft<Types>>) -> Self {
        let (waiting, requests) = mpsc::channel(WAITING_MAX);
        tokio::spawn(run(raft, requests));
        Self { waiting }
    }

    pub(super) async fn propose(&self, request: Request) -> Result<Answer, ProposeError> {
        let size = requests_to_bytes(std::slice::from_ref(&request)).map_or(usize::MAX, |bytes| bytes.len());
        if size > REQUEST_BYTES_MAX {
            return Err(ProposeError::TooLarge);
        }
        let (reply, answer) = oneshot::channel();
        self.waiting.try_send((request, size, reply)).map_err(|refused| match refused {
            mpsc::error::TrySendError::Full(_) => ProposeError::Busy,
            mpsc::error::TrySendError::Closed(_) => ProposeError::Stopped,
        })?;
        answer.await.unwrap_or(Err(ProposeError::Stopped))
    }
}

async fn run(raft: Arc<openraft::Raft<Types>>, mut requests: mpsc::Receiver<QueuedRequest>) {
    let mut first = requests.recv().await;
    while let Some(start) = first.take() {
        let (batch, next) = next_batch(start, &mut requests);
        commit(&raft, batch).await;
        first = match next {
            Some(next) => Some(next),
            None => requests.recv().await,
        };
    }
}

const fn is_join(request: &Request) -> bool {
    matches!(request.command, Command::Join { .. } | Command::Bootstrap { .. })
}

/// Takes queued requests up to the limits, and at most one join, since a node's number is the index of its entry. Also
/// returns the request that did not fit.
fn next_batch(
    start: QueuedRequest,
    requests: &mut mpsc::Receiver<QueuedRequest>,
) -> (Vec<QueuedRequest>, Option<QueuedRequest>) {
    let (mut bytes, mut joined) = (start.1, is_join(&start.0));
    let mut batch = vec![start];
    while batch.len() < BATCH_MAX {
        let Ok(next) = requests.try_recv() else { break };
        bytes += next.1;
        let second_join = joined && is_join(&next.0);
        if bytes > BATCH_BYTES_MAX || second_join {
            return (batch, Some(next));
        }
        joined |= is_join(&next.0);
        batch.push(next);
    }
    (batch, None)
}

async fn commit(raft: &openraft::Raft<Types>, batch: Vec<QueuedRequest>) {
    let (requests, replies): (Vec<Request>, Vec<_>) =
        batch.into_iter().map(|(request, _, reply)| (request, reply)).unzip();
    let outcome = match Batch::of(&requests) {
        Ok(batch) => write(raft, batch).await,
        Err(_) => Err(ProposeError::TooLarge),
    };
    match outcome {
        Ok(answers) => {
            for (reply, answer) in replies.into_iter().zip(answers) {
                let _ = reply.send(Ok(answer));
            }
        }
        Err(error) => {
            for reply in replies {
                let _ = reply.send(Err(error.clone()));
            }
        }
    }
}

async fn write(raft: &openraft::Raft<Types>, batch: Batch) -> Result<Answers, ProposeError> {
    match tokio::time::timeout(COMMIT_TIMEOUT, raft.client_write(batch)).await {
        Err(_) => Err(ProposeError::Unknown),
        Ok(Ok(response)) => Ok(response.data),
        Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward)))) => {
            let leader = forward.leader_id.map(NodeId).zip(forward.leader_node);
            Err(ProposeError::NotLeader { leader })
        }
        Ok(Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(_)))) => Err(ProposeError::Unknown),
        Ok(Err(RaftError::Fatal(_))) => Err(ProposeError::Stopped),
    }
}
