//! The state of a network in memory: its nodes, and the faults between them.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Weak},
    time::Duration,
};

use hubbub_protocol::{ids::NodeId, peer::PeerInbox};
use parking_lot::Mutex;
use rand::{RngExt as _, rngs::SmallRng};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::transport::links::Links;

#[derive(Debug)]
pub(super) struct Network {
    pub(super) state: Mutex<State>,
    /// Counts events that may allow a new link: joins, heals and closed links.
    pub(super) changes: watch::Sender<u64>,
}

#[derive(Debug)]
pub(super) struct State {
    pub(super) nodes: BTreeMap<NodeId, Weak<Node>>,
    pub(super) runs: u64,
    pub(super) cuts: BTreeSet<(NodeId, NodeId)>,
    pub(super) paired: BTreeSet<(NodeId, NodeId)>,
    pub(super) latency: Duration,
    pub(super) datagram_loss: f64,
    pub(super) chance: SmallRng,
}

pub(super) const fn pair(one: NodeId, other: NodeId) -> (NodeId, NodeId) {
    if one.0 < other.0 { (one, other) } else { (other, one) }
}

impl State {
    pub(super) fn node(&self, node: NodeId) -> Option<Arc<Node>> {
        self.nodes.get(&node).and_then(Weak::upgrade)
    }
}

impl Network {
    pub(super) fn changed(&self) {
        self.changes.send_modify(|changes| *changes += 1);
    }

    pub(super) fn latency(&self) -> Duration {
        self.state.lock().latency
    }

    pub(super) fn loses_datagram(&self) -> bool {
        let mut state = self.state.lock();
        let share = state.datagram_loss;
        share > 0.0 && state.chance.random_bool(share)
    }
}

#[derive(Debug)]
pub(super) struct Node {
    pub(super) me: NodeId,
    pub(super) incarnation: u64,
    pub(super) links: Arc<Links>,
    pub(super) closed: CancellationToken,
    pub(super) network: Arc<Network>,
    pub(super) known: Mutex<BTreeMap<NodeId, CancellationToken>>,
    pub(super) revoked: Mutex<BTreeSet<NodeId>>,
    pub(super) removed: CancellationToken,
}

impl Node {
    pub(super) fn new(me: NodeId, incarnation: u64, inbox: Arc<dyn PeerInbox>, network: Arc<Network>) -> Arc<Self> {
        Arc::new(Self {
            me,
            incarnation,
            links: Links::new(me, inbox),
            closed: CancellationToken::new(),
            network,
            known: Mutex::default(),
            revoked: Mutex::default(),
            removed: CancellationToken::new(),
        })
    }

    pub(super) fn end(&self) {
        self.closed.cancel();
        self.links.close_all();
    }

    pub(super) fn refuses(&self, peer: NodeId) -> bool {
        self.revoked.lock().contains(&peer)
    }
}
