//! The [`Transport`] over QUIC: one endpoint, and two connections to each peer.
//!
//! Both ends of a connection present certificates (see [`identity`](crate::identity)); then they exchange a [`hello`] on
//! the first bidirectional stream; then each end opens its streams, once.
//!
//! # Failure
//!
//! A handshake that fails results in a [`PeerFault`]: one sentence, logged when it changes, and shown in [`PeerStatus`]
//! until there is a link.

mod accept;
mod dial;
mod endpoint;
mod fault;
pub(super) mod hello;
mod serve;
mod shared;

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{Arc, OnceLock},
    time::Duration,
};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::NodeId,
    peer::{BoxFuture, Class, Envelope, PeerBus, PeerInbox, RequestError, SendError, Stream},
};
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use self::shared::{KnownPeer, Shared};
use super::{PeerStatus, Transport, links::Links};
use crate::{
    identity::{Credentials, CurrentCertificate, Trust},
    join::{JoinEndpoint, JoinService},
};

pub use fault::HelloRefusal;
pub use fault::{PeerFault, TransportError};

/// The configuration of a node's transport.
#[derive(Debug)]
pub struct QuicConfig {
    /// Where to listen (UDP); port 0 takes a free one.
    pub listen: SocketAddr,
    /// This node's certificate, which identifies it, and its key.
    pub credentials: Credentials,
    /// Verifies the certificates of others.
    pub trust: Arc<Trust>,
    /// A number that no other process of this node has: drawn at random, or counted on disk.
    pub incarnation: u64,
}

/// A node's transport over QUIC. Dropping it ends its links at once.
#[derive(Debug)]
pub struct QuicTransport(Arc<Shared>);

impl QuicTransport {
    /// Starts listening, and delivers peers' messages to `inbox`. Must be called inside a tokio runtime.
    ///
    /// # Errors
    /// [`TransportError`]: the port is in use, or the credentials do not belong to this cluster.
    pub fn start(config: QuicConfig, inbox: Arc<dyn PeerInbox>) -> Result<Self, TransportError> {
        let QuicConfig { listen, credentials, trust, incarnation } = config;
        let me = trust.node_in(&credentials.certificate).ok_or(TransportError::NotOurCertificate)?;
        let certificate = CurrentCertificate::new(credentials).map_err(TransportError::Tls)?;
        let (endpoint, clients) = endpoint::open(listen, &trust, &certificate)?;
        let shared = Arc::new(Shared {
            me,
            incarnation,
            links: Links::new(me, inbox),
            endpoint,
            clients,
            trust,
            certificate,
            known: Mutex::default(),
            closed: CancellationToken::new(),
            removed: CancellationToken::new(),
            join_endpoint: OnceLock::new(),
        });
        tokio::spawn(accept::accept_all(shared.clone()));
        Ok(Self(shared))
    }

    /// Where it listens.
    ///
    /// # Errors
    /// When the socket is gone.
    pub fn local_addr(&self) -> std::io::Result<SocketAddr> {
        self.0.endpoint.local_addr()
    }

    /// Presents `credentials` from the next handshake on; open links stay.
    ///
    /// # Errors
    /// [`TransportError::NotOurCertificate`] for another node's or cluster's, [`TransportError::Tls`] for a wrong key.
    pub fn renew(&self, credentials: Credentials) -> Result<(), TransportError> {
        if self.0.trust.node_in(&credentials.certificate) != Some(self.0.me) {
            return Err(TransportError::NotOurCertificate);
        }
        self.0.certificate.renew(credentials).map_err(TransportError::Tls)
    }
}

impl QuicTransport {
    /// Accepts joiners at the same port from now on, for `service` to decide on. Before that, and after `service` is
    /// dropped, they are refused and retry. A second call does nothing.
    ///
    /// # Errors
    /// [`TransportError::NoCipher`].
    pub fn open_join_endpoint(&self, service: &Arc<JoinService>) -> Result<(), TransportError> {
        let endpoint = JoinEndpoint::new(service, self.0.certificate.clone()).ok_or(TransportError::NoCipher)?;
        // The first join endpoint stays in use.
        drop(self.0.join_endpoint.set(endpoint));
        Ok(())
    }
}

impl Drop for QuicTransport {
    fn drop(&mut self) {
        self.0.end();
        self.0.endpoint.close(fault::CLOSE_LEAVING.into(), b"the node stopped");
    }
}

impl PeerBus for QuicTransport {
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
impl Transport for QuicTransport {
    fn add_peer(&self, peer: NodeId, addresses: Vec<SocketAddr>) {
        let mut known = self.0.known.lock();
        if peer == self.0.me {
            return;
        }
        if let Some(known) = known.get(&peer) {
            known.addresses.send_replace(addresses);
            return;
        }
        let (addresses, forgotten) = (watch::Sender::new(addresses), CancellationToken::new());
        let entry = Arc::new(KnownPeer { addresses, fault: Mutex::default(), forgotten });
        known.insert(peer, entry.clone());
        dial::keep_linked(&self.0, peer, &entry);
    }

    fn remove_peer(&self, peer: NodeId) {
        if let Some(known) = self.0.known.lock().remove(&peer) {
            known.forgotten.cancel();
        }
        self.0.links.close(peer);
        self.0.links.forget_traffic(peer);
    }

    fn revoke(&self, peer: NodeId) {
        self.0.trust.revoke(peer);
        self.remove_peer(peer);
    }

    async fn removed(&self) {
        self.0.removed.cancelled().await;
    }

    async fn wait_linked(&self, peer: NodeId, timeout: Duration) -> bool {
        self.0.links.wait_linked(peer, timeout).await
    }

    fn peers(&self) -> Vec<PeerStatus> {
        let mut faults: BTreeMap<NodeId, Option<String>> =
            self.0.known.lock().iter().map(|(node, known)| (*node, known.fault.lock().clone())).collect();
        for node in self.0.links.peers() {
            faults.entry(node).or_default();
        }
        faults.into_iter().map(|(node, fault)| self.0.links.status(node, fault)).collect()
    }

    fn busy_counts(&self) -> [u64; Class::ALL.len()] {
        self.0.links.busy_counts()
    }

    async fn close(&self) {
        self.0.end();
        self.0.links.close_and_wait().await;
        self.0.endpoint.close(fault::CLOSE_LEAVING.into(), b"the node stopped");
        self.0.endpoint.wait_idle().await;
    }
}
