//! A [`Transport`](super::Transport) between nodes of one process, for tests and simulation: no sockets, no certificates, no clock but
//! tokio's, and faults on demand.
//!
//! Frames are encoded and decoded as on a socket, and pass the same queues and the same links. Addresses mean nothing:
//! nodes find each other by number. A cut breaks links at once, where a socket needs
//! [`LINK_SILENCE_MAX`](super::limits::LINK_SILENCE_MAX) to notice.

mod network;
mod pair;
mod transport;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{ids::NodeId, peer::PeerInbox};
use parking_lot::Mutex;
use rand::{SeedableRng as _, rngs::SmallRng};
use tokio::sync::watch;

use self::network::{Network, Node, State, pair};

pub use transport::MemoryTransport;

/// Nodes that reach each other, as far as nothing is cut.
#[derive(Debug, Clone)]
pub struct MemoryNetwork(Arc<Network>);

impl MemoryNetwork {
    /// A network without faults. `seed` decides which datagrams are lost, once some are to be.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        let state = State {
            nodes: BTreeMap::new(),
            runs: 0,
            cuts: BTreeSet::new(),
            paired: BTreeSet::new(),
            latency: Duration::ZERO,
            datagram_loss: 0.0,
            chance: SmallRng::seed_from_u64(seed),
        };
        Self(Arc::new(Network { state: Mutex::new(state), changes: watch::Sender::new(0) }))
    }

    /// Node `me` starts, as a new run. What arrives for it goes to `inbox`.
    #[must_use]
    pub fn join(&self, me: NodeId, inbox: Arc<dyn PeerInbox>) -> MemoryTransport {
        let mut state = self.0.state.lock();
        state.runs += 1;
        let node = Node::new(me, state.runs, inbox, self.0.clone());
        state.nodes.insert(me, Arc::downgrade(&node));
        drop(state);
        self.0.changed();
        MemoryTransport(node)
    }

    /// Breaks what links two nodes, and lets no new link be made.
    pub fn cut(&self, one: NodeId, other: NodeId) {
        let ends = {
            let mut state = self.0.state.lock();
            state.cuts.insert(pair(one, other));
            [state.node(one), state.node(other)]
        };
        for (node, peer) in ends.into_iter().zip([other, one]) {
            node.inspect(|node| node.links.close(peer));
        }
    }

    /// Takes all cuts back.
    pub fn heal(&self) {
        self.0.state.lock().cuts.clear();
        self.0.changed();
    }

    /// How long each batch of frames is on its way.
    pub fn set_latency(&self, latency: Duration) {
        self.0.state.lock().latency = latency;
    }

    /// The share of datagrams that are lost, from 0 to 1.
    pub fn set_datagram_loss(&self, share: f64) {
        self.0.state.lock().datagram_loss = share.clamp(0.0, 1.0);
    }
}
