//! The bus of a node that runs alone.

use std::time::Duration;

use super::{BoxFuture, Envelope, PeerBus, RequestError, SendError, stream::Stream};
use crate::ids::NodeId;

/// A [`PeerBus`] that reaches nobody. Holds this node's number.
#[derive(Debug, Clone, Copy)]
pub struct NoPeers(pub NodeId);

impl PeerBus for NoPeers {
    fn this_node(&self) -> NodeId {
        self.0
    }

    fn send(&self, to: NodeId, _stream: Stream, _envelope: Envelope) -> Result<(), SendError> {
        Err(SendError::Unreachable { node: to })
    }

    fn request(
        &self,
        to: NodeId,
        _stream: Stream,
        _envelope: Envelope,
        _timeout: Duration,
    ) -> BoxFuture<Result<Envelope, RequestError>> {
        Box::pin(std::future::ready(Err(SendError::Unreachable { node: to }.into())))
    }

    fn send_datagram(&self, to: NodeId, _envelope: Envelope) -> Result<(), SendError> {
        Err(SendError::Unreachable { node: to })
    }
}
