//! Computes the forwarding tree for a room with many subscriber nodes. [`super::room_links`] sends along it.
//!
//! With up to [`FLAT_MAX`] nodes, the room's owner sends to each directly. With more, it sends to [`FAN_OUT`] of them,
//! and each forwards to at most as many. The route is part of the message ([`Spread`](super::wire::Spread)) and is
//! recomputed each time, so a failed node is bypassed as soon as the owner notices.
//!
//! # Invariants
//!
//! * Every subscriber is on exactly one branch, and no node sends to more than [`FAN_OUT`].
//! * A receiver is removed from the route that it is sent, so messages cannot loop.
//!
//! # Failure
//!
//! A relay that sees a gap in the seqs reads the log, but a loss goes unnoticed if no later event arrives. So a node
//! reports to the owner ([`Missed`](super::wire::Missed)) when it cannot forward or a downstream link breaks, and the
//! owner sends the head directly to the affected nodes. When one of the owner's own links breaks, it sends the head to
//! all subscribers.

use std::collections::{HashMap, HashSet};

use hubbub_protocol::ids::{NodeId, RoomId};
use parking_lot::Mutex;

/// Limit on the nodes that a room's owner sends to directly, from one shared buffer.
pub const FLAT_MAX: usize = 64;
/// The tree's branching factor. Three hops reach 16 + 16² + 16³ nodes, far more than a cell has.
pub const FAN_OUT: usize = 16;
/// Forwarded rooms remembered per downstream node, at 16 bytes each.
const FORWARDED_MAX: usize = 16_384;

/// A receiver and the nodes that it forwards to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Branch {
    pub to: NodeId,
    /// The downstream nodes.
    pub onward: Vec<NodeId>,
}

impl Branch {
    /// All nodes on the branch.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = NodeId> {
        std::iter::once(self.to).chain(self.onward.iter().copied())
    }
}

/// Splits `nodes`, in order, into at most [`FAN_OUT`] balanced branches.
#[must_use]
pub fn branches(nodes: &[NodeId]) -> Vec<Branch> {
    let (size, larger) = (nodes.len() / FAN_OUT, nodes.len() % FAN_OUT);
    let (more, rest) = nodes.split_at(larger * (size + 1));
    let parts = more.chunks(size + 1).chain(rest.chunks(size.max(1)));
    parts
        .filter_map(|part| part.split_first())
        .map(|(to, onward)| Branch { to: *to, onward: onward.to_vec() })
        .collect()
}

/// The rooms forwarded to each node over its current link.
#[derive(Debug, Default)]
pub(crate) struct ForwardedRooms(Mutex<HashMap<NodeId, HashSet<RoomId>>>);

impl ForwardedRooms {
    pub(super) fn note(&self, to: NodeId, room: RoomId) -> bool {
        let mut sent = self.0.lock();
        let rooms = sent.entry(to).or_default();
        rooms.contains(&room) || (rooms.len() < FORWARDED_MAX && rooms.insert(room))
    }

    pub(super) fn forget(&self, to: NodeId) -> HashSet<RoomId> {
        self.0.lock().remove(&to).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    /// Walks the tree, collecting the nodes reached; returns its depth.
    fn walk(nodes: &[NodeId], reached: &mut Vec<NodeId>) -> usize {
        let branches = branches(nodes);
        assert!(branches.len() <= FAN_OUT);
        let mut longest = 0;
        for branch in &branches {
            reached.push(branch.to);
            longest = longest.max(1 + walk(&branch.onward, reached));
        }
        longest
    }

    fn numbered(count: u64) -> Vec<NodeId> {
        (1..=count).map(NodeId).collect()
    }

    proptest! {
        #[test]
        fn every_node_is_reached_once_within_three_hops(nodes in prop::collection::btree_set((0_u64..2_000).prop_map(NodeId), 0..600)) {
            let nodes: Vec<NodeId> = nodes.into_iter().collect();
            let mut reached = Vec::new();
            prop_assert!(walk(&nodes, &mut reached) <= 3);
            prop_assert_eq!(reached.len(), nodes.len());
            prop_assert_eq!(reached.into_iter().collect::<BTreeSet<_>>(), nodes.into_iter().collect::<BTreeSet<_>>());
        }

        #[test]
        fn remaining_nodes_are_reached_after_node_loss(count in 65_u64..400, gone in any::<prop::sample::Index>()) {
            let mut nodes = numbered(count);
            let gone = nodes.remove(gone.index(nodes.len()));
            let mut reached = Vec::new();
            walk(&nodes, &mut reached);
            prop_assert!(!reached.contains(&gone));
            prop_assert_eq!(reached.len(), nodes.len());
        }
    }

    #[test]
    fn branches_are_balanced() {
        let sizes =
            |count| branches(&numbered(count)).iter().map(|branch| 1 + branch.onward.len()).collect::<Vec<_>>();
        assert_eq!(sizes(0), Vec::<usize>::new());
        assert_eq!(sizes(3), [1, 1, 1]);
        assert_eq!(sizes(199), [vec![13; 7], vec![12; 9]].concat());
    }
}
