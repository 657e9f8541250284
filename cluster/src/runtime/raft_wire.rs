//! Raft over the transport.
//!
//! Heartbeats and votes have a stream of their own, so that they do not wait behind entries; parts of snapshots go in
//! bulk. Raft's bytes have a version of their own and are not encoded again.

use std::{sync::Arc, time::Duration};

use async_trait::async_trait;
use bytes::Bytes;
use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, Envelope, PEER_MESSAGE_BYTES_MAX, Rejection, RequestError, Stream},
};

use super::{
    core::Core,
    wire::{RAFT_CALL, RAFT_REPLY},
};
use crate::{
    raft::{MESSAGE_BYTES_MAX, Peer, RaftListener as _, RaftWire, Urgency, WireError},
    transport::Transport,
};

const _: () = assert!(MESSAGE_BYTES_MAX <= PEER_MESSAGE_BYTES_MAX, "what Raft says must fit a message");

/// Longest wait for a reply; Raft's own deadlines are shorter, but for a part of a snapshot.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Wire(pub(super) Arc<dyn Transport>);

const fn stream(urgency: Urgency) -> Stream {
    match urgency {
        Urgency::Heartbeat => Stream { class: Class::Raft, number: 0 },
        Urgency::Entries => Stream { class: Class::Raft, number: 1 },
        Urgency::SnapshotPart => Stream { class: Class::Bulk, number: 0 },
    }
}

#[async_trait]
impl RaftWire for Wire {
    async fn call(&self, to: NodeId, _: &Peer, urgency: Urgency, message: Bytes) -> Result<Bytes, WireError> {
        let envelope = Envelope { kind: RAFT_CALL, map_version: 0, body: message };
        match self.0.request(to, stream(urgency), envelope, RESPONSE_TIMEOUT).await {
            Ok(reply) if reply.kind == RAFT_REPLY => Ok(reply.body),
            Ok(_) | Err(RequestError::Send(_) | RequestError::Rejected(_)) => Err(WireError::Unreachable),
            Err(RequestError::TimedOut { .. } | RequestError::Lost { .. }) => Err(WireError::NoAnswer),
        }
    }
}

impl Core {
    pub(super) async fn handle_raft(&self, from: NodeId, envelope: Envelope) -> Result<Envelope, Rejection> {
        let reply = self.raft.handle(from, envelope.body).await.ok_or(Rejection::Malformed)?;
        Ok(Envelope { kind: RAFT_REPLY, map_version: 0, body: reply })
    }
}
