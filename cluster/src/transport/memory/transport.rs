//! [`Transport`] for a node of the in-memory network.

use std::{collections::BTreeSet, net::SocketAddr, sync::Arc, time::Duration};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Class, Envelope, PeerBus, RequestError, SendError, Stream},
};
use tokio_util::sync::CancellationToken;

use super::network::Node;
use crate::transport::{PeerStatus, Transport};

/// A node's in-memory transport. Dropping it is like killing the node.
#[derive(Debug)]
pub struct MemoryTransport(pub(super) Arc<Node>);

impl Drop for MemoryTransport {
    fn drop(&mut self) {
        self.0.end();
    }
}

impl PeerBus for MemoryTransport {
    fn this_node(&self) -> NodeId {
        self.0.me
    }

    fn send(&self, to: NodeId, stream: Stream, envelope: Envelope) -> Result<(), SendError> {
        self.0.links.send(to, stream, envelope)
    }

    fn request(
        &self,
        to: NodeId,
        stream: Stream,
        envelope: Envelope,
        timeout: Duration,
    ) -> BoxFuture<Result<Envelope, RequestError>> {
        self.0.links.request(to, stream, envelope, timeout)
    }

    fn send_datagram(&self, to: NodeId, envelope: Envelope) -> Result<(), SendError> {
        self.0.links.send_datagram(to, envelope)
    }
}

#[async_trait]
impl Transport for MemoryTransport {
    fn add_peer(&self, peer: NodeId, _addresses: Vec<SocketAddr>) {
        let forgotten = CancellationToken::new();
        let mut known = self.0.known.lock();
        if peer != self.0.me && !known.contains_key(&peer) {
            known.insert(peer, forgotten.clone());
            tokio::spawn(self.0.clone().keep_linked(peer, forgotten));
        }
    }

    fn remove_peer(&self, peer: NodeId) {
        if let Some(forgotten) = self.0.known.lock().remove(&peer) {
            forgotten.cancel();
        }
        self.0.links.close(peer);
    }

    fn revoke(&self, peer: NodeId) {
        self.0.revoked.lock().insert(peer);
        self.remove_peer(peer);
    }

    async fn removed(&self) {
        self.0.removed.cancelled().await;
    }

    async fn wait_linked(&self, peer: NodeId, timeout: Duration) -> bool {
        self.0.links.wait_linked(peer, timeout).await
    }

    fn peers(&self) -> Vec<PeerStatus> {
        let mut nodes: BTreeSet<NodeId> = self.0.known.lock().keys().copied().collect();
        nodes.extend(self.0.links.peers());
        nodes.into_iter().map(|node| self.0.links.status(node, None)).collect()
    }

    fn busy_counts(&self) -> [u64; Class::ALL.len()] {
        self.0.links.busy_counts()
    }

    async fn close(&self) {
        self.0.end();
        self.0.links.close_and_wait().await;
    }
}
