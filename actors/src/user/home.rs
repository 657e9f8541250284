//! The home's side of presence: combines all nodes' reports on a user.
//!
//! # Invariants
//!
//! * A node with watchers or devices receives the presence when it reports, and on every change.
//! * A lost node gets the same grace period as a disconnected device, since the user may be reconnecting elsewhere.
//! * A new home reports a user as offline only after every node has had time to report. Until then it uses the last
//!   known presence.

use hubbub_protocol::ids::{Epoch, NodeId};

use super::{
    presence::{ChosenStatus, NodePresence, UserPresence},
    remote_node::RemoteNode,
    state::UserState,
};
use crate::peers::wire::Report;

impl UserState {
    /// Whether this node is the user's home.
    pub(super) fn is_home(&self) -> bool {
        self.deps.homes.is_local(self.user)
    }

    /// The user's presence, as far as this node knows.
    pub(super) fn presence(&self) -> UserPresence {
        let here = self.node_presence().is_present();
        let chosen = self.chosen.clone();
        if !self.is_home() {
            // The home may not know yet of devices that have just connected here.
            let known = if here { None } else { self.from_home.clone() };
            return known.unwrap_or(UserPresence { present: here, chosen, settled: here });
        }
        let present = here || self.nodes.values().any(|node| node.has.is_present());
        let settled = present || self.deps.homes.is_settled(self.user);
        let known = self.from_home.clone();
        let known = known.map(|known| UserPresence { chosen: chosen.clone(), settled: false, ..known });
        UserPresence { present, chosen, settled }.or_known(known)
    }

    /// Applies another node's report.
    pub(super) fn node_reported(&mut self, node: NodeId, has: NodePresence, epoch: Epoch) {
        if !self.is_home() {
            // The sender will learn of the new home from the map.
            return;
        }
        self.chosen = ChosenStatus::newer(self.chosen.take(), has.chosen.clone());
        if has.is_empty() {
            self.nodes.remove(&node);
        } else {
            // The node may have lost its copy of the presence.
            self.nodes.insert(node, RemoteNode { has, told: None, absence: None, epoch });
            self.notify_node(node);
        }
        self.publish();
    }

    /// Sends the presence to a node that needs it; returns whether it did.
    fn notify_node(&mut self, node: NodeId) -> bool {
        let presence = self.presence();
        let Some(remote) = self.nodes.get_mut(&node).filter(|remote| remote.is_notified()) else { return false };
        if remote.told.as_ref() == Some(&presence) {
            return false;
        }
        remote.told = Some(presence.clone());
        self.deps.homes.report(node, self.user, Report::OfHome(presence));
        true
    }

    /// Sends the presence to all outdated nodes; returns whether there were any.
    pub(super) fn notify_nodes(&mut self) -> bool {
        if self.nodes.is_empty() || !self.is_home() {
            return false;
        }
        let nodes: Vec<NodeId> = self.nodes.keys().copied().collect();
        nodes.into_iter().filter(|node| self.notify_node(*node)).count() > 0
    }

    /// Drops the nodes that did not report under the current epoch in time.
    pub(super) fn home_settled(&mut self) {
        let epoch = self.deps.homes.ownership_of(self.user).epoch;
        self.nodes.retain(|_, node| node.epoch >= epoch || node.is_leaving());
        self.publish();
    }

    /// Handles the loss of a node.
    pub(super) fn lose_node(&mut self, node: NodeId) {
        let Some(lost) = self.nodes.remove(&node) else { return };
        let has = lost.has.of_lost_node();
        if !has.is_empty() {
            let absence = Some(self.begin_absence(Some(node)));
            self.nodes.insert(node, RemoteNode { has, told: None, absence, epoch: lost.epoch });
        }
    }

    /// Drops a lost node once its grace period has expired.
    pub(super) fn forget_lost_node(&mut self, node: NodeId, absence: u64) {
        if self.nodes.get(&node).is_some_and(|remote| remote.absence == Some(absence)) {
            self.nodes.remove(&node);
        }
    }
}
