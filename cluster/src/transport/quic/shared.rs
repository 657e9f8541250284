//! The state that the transport shares with its tasks.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{Arc, OnceLock},
};

use hubbub_protocol::ids::NodeId;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use super::{endpoint, fault::PeerFault};
use crate::{
    identity::{CurrentCertificate, Trust},
    join::JoinEndpoint,
    transport::links::Links,
};

#[derive(Debug)]
pub(super) struct KnownPeer {
    pub(super) addresses: watch::Sender<Vec<SocketAddr>>,
    pub(super) fault: Mutex<Option<String>>,
    pub(super) forgotten: CancellationToken,
}

#[derive(Debug)]
pub(super) struct Shared {
    pub(super) me: NodeId,
    pub(super) incarnation: u64,
    pub(super) links: Arc<Links>,
    pub(super) endpoint: quinn::Endpoint,
    pub(super) clients: endpoint::Clients,
    pub(super) trust: Arc<Trust>,
    pub(super) certificate: Arc<CurrentCertificate>,
    pub(super) known: Mutex<BTreeMap<NodeId, Arc<KnownPeer>>>,
    pub(super) closed: CancellationToken,
    /// A member has said that this node was removed.
    pub(super) removed: CancellationToken,
    /// Accepts joiners, once it is open.
    pub(super) join_endpoint: OnceLock<Arc<JoinEndpoint>>,
}

impl Shared {
    pub(super) fn end(&self) {
        self.closed.cancel();
        self.links.close_all();
    }

    /// Stores why `peer` could not be linked, and logs it when it has changed.
    pub(super) fn record_fault(&self, peer: NodeId, fault: &PeerFault) {
        let sentence = fault.to_string();
        let known = self.known.lock().get(&peer).cloned();
        let news = known.is_none_or(|known| {
            let mut last = known.fault.lock();
            let news = last.as_ref() != Some(&sentence);
            *last = Some(sentence.clone());
            news
        });
        if news {
            tracing::warn!(node.id = %peer, "no link to node {peer}: {sentence}");
        }
    }
}
