//! A network inside one process that can be cut, for tests.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use async_trait::async_trait;
use bytes::Bytes;
use hubbub_protocol::ids::NodeId;
use parking_lot::Mutex;

use super::{Peer, RaftListener, RaftWire, Urgency, WireError};

#[derive(Default)]
struct Links {
    listeners: BTreeMap<NodeId, Arc<dyn RaftListener>>,
    cut: BTreeSet<NodeId>,
    calls: BTreeMap<NodeId, usize>,
    round_trip: Option<Duration>,
}

/// The nodes of a test, and the partition between them.
#[derive(Clone, Default)]
pub(super) struct Network(Arc<Mutex<Links>>);

impl Network {
    pub(super) fn plug(&self, node: NodeId, listener: Arc<dyn RaftListener>) {
        self.0.lock().listeners.insert(node, listener);
    }

    pub(super) fn unplug(&self, node: NodeId) {
        self.0.lock().listeners.remove(&node);
    }

    /// Cuts `nodes` off from all others, and heals any earlier partition.
    pub(super) fn cut(&self, nodes: &[NodeId]) {
        self.0.lock().cut = nodes.iter().copied().collect();
    }

    pub(super) fn delay_replies(&self, by: Duration) {
        self.0.lock().round_trip = Some(by);
    }

    /// How often `node` was called.
    pub(super) fn calls(&self, node: NodeId) -> usize {
        self.0.lock().calls.get(&node).copied().unwrap_or(0)
    }

    pub(super) fn wire(&self, from: NodeId) -> Arc<dyn RaftWire> {
        Arc::new(Wire { from, network: self.clone() })
    }
}

struct Wire {
    from: NodeId,
    network: Network,
}

#[async_trait]
impl RaftWire for Wire {
    async fn call(&self, to: NodeId, _: &Peer, _: Urgency, message: Bytes) -> Result<Bytes, WireError> {
        let listener = {
            let mut links = self.network.0.lock();
            *links.calls.entry(to).or_default() += 1;
            let apart = links.cut.contains(&self.from) != links.cut.contains(&to);
            links.listeners.get(&to).filter(|_| !apart).cloned().ok_or(WireError::Unreachable)?
        };
        let reply = listener.handle(self.from, message).await;
        let round_trip = self.network.0.lock().round_trip;
        if let Some(round_trip) = round_trip {
            tokio::time::sleep(round_trip).await;
        }
        reply.ok_or(WireError::Unreachable)
    }
}
