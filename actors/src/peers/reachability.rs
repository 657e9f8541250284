//! Which nodes cannot be reached, and whether metadata is distrusted because of that.

use std::{
    collections::HashSet,
    sync::atomic::{AtomicU32, Ordering},
};

use hubbub_protocol::ids::NodeId;
use parking_lot::Mutex;

/// Rounds for which the cache is distrusted after a link changes, since invalidations may have been missed. One is not
/// enough, because the peer may notice the new link later than this node.
const DISTRUST_ROUNDS: u32 = 2;

#[derive(Debug, Default)]
pub struct Reachability {
    /// Live members whose link is broken.
    unreachable: Mutex<HashSet<NodeId>>,
    /// Remaining rounds of distrust after all links are restored.
    rounds_left: AtomicU32,
}

impl Reachability {
    /// Records a broken link.
    pub(super) fn node_lost(&self, node: NodeId) {
        self.unreachable.lock().insert(node);
    }

    /// Records a new link; returns whether there was a broken one before.
    pub(super) fn node_found(&self, node: NodeId) -> bool {
        self.unreachable.lock().remove(&node)
    }

    /// Starts distrusting the cache, since invalidations may have been missed.
    pub(super) fn link_changed(&self, live_peers: &[NodeId]) {
        self.rounds_left.store(DISTRUST_ROUNDS, Ordering::Release);
        // A member that is down or removed does not count as a partition.
        self.unreachable.lock().retain(|node| live_peers.contains(node));
    }

    /// Records that this process was suspended; peers may have marked it down and skipped its invalidations.
    pub(super) fn was_stopped(&self) {
        self.rounds_left.store(DISTRUST_ROUNDS, Ordering::Release);
    }

    /// Whether a live member is unreachable.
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
        // A concurrent link change restarts the count.
        let less = left.saturating_sub(1);
        let _ = self.rounds_left.compare_exchange(left, less, Ordering::AcqRel, Ordering::Acquire);
        true
    }
}
