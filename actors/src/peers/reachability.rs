//! Which nodes cannot be reached, and whether metadata is distrusted because of that.

use std::{
    collections::HashSet,
    sync::atomic::{AtomicU32, Ordering},
};

use hubbub_protocol::ids::NodeId;
use parking_lot::Mutex;

/// Rounds for which metadata is distrusted after a link has changed: what happened while it was broken was told to nobody
/// here, and the far end may find the new link some moments later than this one, so one is too little.
const DISTRUST_ROUNDS: u32 = 2;

/// See the module.
#[derive(Debug, Default)]
pub struct Reachability {
    /// Nodes whose link is broken, of those that are members and not down.
    unreachable: Mutex<HashSet<NodeId>>,
    /// Rounds for which metadata is still distrusted though every link stands again.
    rounds_left: AtomicU32,
}

impl Reachability {
    /// Takes note of a broken link.
    pub(super) fn node_lost(&self, node: NodeId) {
        self.unreachable.lock().insert(node);
    }

    /// Takes note of a new link; says whether there was a broken one before.
    pub(super) fn node_found(&self, node: NodeId) -> bool {
        self.unreachable.lock().remove(&node)
    }

    /// A link has changed: what was told meanwhile may have been missed.
    pub(super) fn link_changed(&self, live_peers: &[NodeId]) {
        self.rounds_left.store(DISTRUST_ROUNDS, Ordering::Release);
        // A member that is down, or none any more, cuts nobody off.
        self.unreachable.lock().retain(|node| live_peers.contains(node));
    }

    /// This process was stopped: the others may have taken it for dead, and told it nothing.
    pub(super) fn was_stopped(&self) {
        self.rounds_left.store(DISTRUST_ROUNDS, Ordering::Release);
    }

    /// Whether a node that should be there cannot be reached.
    pub(crate) fn is_unreachable(&self, node: NodeId) -> bool {
        self.unreachable.lock().contains(&node)
    }

    /// The nodes that cannot be reached.
    pub(super) fn unreachable(&self) -> HashSet<NodeId> {
        self.unreachable.lock().clone()
    }

    /// Whether metadata is distrusted in this round.
    pub(super) fn next_round_distrusts(&self) -> bool {
        let left = self.rounds_left.load(Ordering::Acquire);
        if left == 0 && self.unreachable.lock().is_empty() {
            return false;
        }
        // A link that changes meanwhile begins anew.
        let less = left.saturating_sub(1);
        let _ = self.rounds_left.compare_exchange(left, less, Ordering::AcqRel, Ordering::Acquire);
        true
    }
}
