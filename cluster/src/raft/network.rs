//! openraft's network over a [`RaftWire`].
//!
//! openraft retries immediately after any error but [`Unreachable`]. To avoid a busy loop, every error except a
//! timeout is reported as unreachable.

use std::{future::Future, sync::Arc, time::Duration};

use hubbub_protocol::ids::NodeId;
use openraft::{
    RaftNetwork, RaftNetworkFactory, Snapshot,
    error::{Fatal, NetworkError, RPCError, RaftError, ReplicationClosed, StreamingError, Unreachable},
    network::{Backoff, RPCOption},
    raft::{AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, VoteRequest, VoteResponse},
};

use super::{
    async_runtime::REPLY_TIMEOUT,
    types::{Peer, Types, Vote},
    wire::{Message, PART_BYTES_MAX, RaftWire, Reply, SnapshotPart, WireError},
};

/// Pause before a peer is called again that could not be reached or gave no usable reply: about one heartbeat interval.
pub(super) const RETRY_AFTER: Duration = Duration::from_millis(200);

/// Makes a [`PeerNetwork`] to each peer.
pub(super) struct NetworkFactory {
    pub(super) wire: Arc<dyn RaftWire>,
}

/// Calls one peer.
pub(super) struct PeerNetwork {
    wire: Arc<dyn RaftWire>,
    to: NodeId,
    peer: Peer,
}

impl RaftNetworkFactory<Types> for NetworkFactory {
    type Network = PeerNetwork;

    async fn new_client(&mut self, target: u64, node: &Peer) -> PeerNetwork {
        PeerNetwork { wire: Arc::clone(&self.wire), to: NodeId(target), peer: node.clone() }
    }
}

type CallError = RPCError<u64, Peer, RaftError<u64>>;

/// A reply that is of no use.
#[derive(Debug, thiserror::Error)]
enum BadReply {
    #[error("Raft has ended on the node, until it starts again")]
    Ended,
    /// A bug in the peer, or in this node.
    #[error("the answer does not fit the question")]
    Unexpected,
}

fn bad_reply(reply: &Reply) -> Unreachable {
    Unreachable::new(&if matches!(reply, Reply::Ended) { BadReply::Ended } else { BadReply::Unexpected })
}

impl PeerNetwork {
    async fn call(&self, message: &Message, within: Duration) -> Result<Reply, CallError> {
        let bytes = message.to_bytes().map_err(|error| Unreachable::new(&error))?;
        let called = self.wire.call(self.to, &self.peer, message.urgency(), bytes);
        let answered = tokio::time::timeout(within.max(REPLY_TIMEOUT), called).await;
        match answered.unwrap_or(Err(WireError::NoAnswer)) {
            Ok(reply) => Ok(Reply::from_bytes(&reply).map_err(|error| Unreachable::new(&error))?),
            Err(error @ WireError::Unreachable) => Err(Unreachable::new(&error).into()),
            Err(error @ WireError::NoAnswer) => Err(NetworkError::new(&error).into()),
        }
    }

    /// Sends the parts in order, and starts over if the receiver has lost some.
    async fn send_parts(
        &self,
        vote: Vote,
        snapshot: &Snapshot<Types>,
        within: Duration,
    ) -> Result<Vote, CallError> {
        let (mut offset, whole) = (0_usize, snapshot.snapshot.as_slice());
        let mut restarts = 0_u32;
        loop {
            let end = whole.len().min(offset + PART_BYTES_MAX);
            let part = SnapshotPart {
                vote,
                meta: snapshot.meta.clone(),
                offset: u64::try_from(offset).unwrap_or(u64::MAX),
                total: u64::try_from(whole.len()).unwrap_or(u64::MAX),
                bytes: whole[offset..end].to_vec(),
            };
            match self.call(&Message::SnapshotPart(part), within).await? {
                Reply::Installed(vote) => return Ok(vote),
                Reply::More if end < whole.len() => offset = end,
                Reply::FromStart if restarts < 3 => (offset, restarts) = (0, restarts + 1),
                reply => return Err(bad_reply(&reply).into()),
            }
        }
    }
}

impl RaftNetwork<Types> for PeerNetwork {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, CallError> {
        match self.call(&Message::Append(rpc), option.hard_ttl()).await? {
            Reply::Append(response) => Ok(response),
            reply => Err(bad_reply(&reply).into()),
        }
    }

    async fn vote(&mut self, rpc: VoteRequest<u64>, option: RPCOption) -> Result<VoteResponse<u64>, CallError> {
        match self.call(&Message::Vote(rpc), option.hard_ttl()).await? {
            Reply::Vote(response) => Ok(response),
            reply => Err(bad_reply(&reply).into()),
        }
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot<Types>,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<u64>, StreamingError<Types, Fatal<u64>>> {
        let sent = tokio::select! {
            sent = self.send_parts(vote, &snapshot, option.hard_ttl()) => sent,
            closed = cancel => return Err(closed.into()),
        };
        match sent {
            Ok(vote) => Ok(SnapshotResponse::new(vote)),
            Err(RPCError::Unreachable(error)) => Err(StreamingError::Unreachable(error)),
            Err(RPCError::Network(error)) => Err(StreamingError::Network(error)),
            Err(_) => Err(StreamingError::Unreachable(Unreachable::new(&BadReply::Unexpected))),
        }
    }

    fn backoff(&self) -> Backoff {
        Backoff::new(std::iter::repeat(RETRY_AFTER))
    }
}
