//! A [`Transport`](super::Transport) between nodes in one process, for tests and simulation: no sockets, no
//! certificates, only tokio's clock, and faults on demand.
//!
//! Frames are encoded and decoded as on a socket, and pass through the same queues and links. Addresses are
//! ignored: nodes find each other by number. A cut breaks links immediately, whereas a socket takes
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

/// A network of nodes that can reach each other unless they are cut off.
#[derive(Debug, Clone)]
pub struct MemoryNetwork(Arc<Network>);

impl MemoryNetwork {
    /// A network without faults. `seed` determines which datagrams are dropped once loss is enabled.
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

    /// Starts a new incarnation of node `me`. Its incoming messages go to `inbox`.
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

    /// Breaks the links between two nodes and prevents new ones.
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

    /// Undoes all cuts.
    pub fn heal(&self) {
        self.0.state.lock().cuts.clear();
        self.0.changed();
    }

    /// Sets how long each batch of frames is in transit.
    pub fn set_latency(&self, latency: Duration) {
        self.0.state.lock().latency = latency;
    }

    /// The share of datagrams that are lost, from 0 to 1.
    pub fn set_datagram_loss(&self, share: f64) {
        self.0.state.lock().datagram_loss = share.clamp(0.0, 1.0);
    }
}
