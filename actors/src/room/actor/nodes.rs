//! A room's subscribers: the local relay and other nodes.
//!
//! A node that may have missed an event is *behind*. It is sent the head, with retries, and reads the log up to there.

use std::time::Duration;

use hubbub_protocol::ids::{NodeId, Seq};
use ractor::ActorRef;
use tokio::sync::oneshot;

use super::{RoomMessage, RoomState};
use crate::{
    peers::{
        room_links::SendOutcome,
        tree::{self, Branch},
    },
    relay::{Delivery, RelayMessage},
};

/// Minimum interval between online counts sent to one node.
const ONLINE_COUNT_INTERVAL: Duration = Duration::from_secs(2);
/// Pause before a node that is behind is sent the newest seq again.
const HEAD_RETRY_INTERVAL: Duration = Duration::from_millis(100);

impl RoomState {
    /// Subscribes the local relay.
    pub(super) fn subscribe(&mut self, relay: ActorRef<RelayMessage>) {
        if self.core.is_some() {
            // Cast before any later delivery, so the relay knows after which seq it begins.
            let _ = relay.cast(RelayMessage::Subscribed { head: self.committed });
        }
        self.relay = Some(relay);
    }

    /// Subscribes the relay on `node`.
    pub(super) fn subscribe_node(&mut self, node: NodeId, reply: oneshot::Sender<Seq>) {
        self.subscriber_nodes.insert(node);
        self.nodes_behind.remove(&node);
        // The reply has the current count; the other nodes need an update.
        self.people_counts.sent.remove(&node);
        self.people_changed();
        if self.core.is_some() {
            // A subscriber that timed out retries.
            let _ = reply.send(self.committed);
        } else {
            self.subscribing_nodes.push(reply);
        }
    }

    pub(super) fn unsubscribe_node(&mut self, node: NodeId) {
        self.subscriber_nodes.remove(&node);
        self.nodes_behind.remove(&node);
        self.people_counts.sent.remove(&node);
        self.people_changed();
    }

    /// After loading, responds to pending subscriptions and sends all subscribers the head, since they may have missed
    /// the previous activation's last commits.
    pub(super) fn begin_for_nodes(&mut self) {
        for reply in std::mem::take(&mut self.subscribing_nodes) {
            let _ = reply.send(self.committed);
        }
        self.nodes_behind.clone_from(&self.subscriber_nodes);
        self.send_head_to_lagging();
    }

    pub(super) fn send_to_nodes(&mut self, deliveries: &[Delivery]) {
        if self.subscriber_nodes.is_empty() {
            return;
        }
        let packed = self.deps.links.pack(self.room, deliveries);
        let (mut gone, mut behind) = (Vec::new(), Vec::new());
        for branch in self.branches() {
            let sent = packed.as_ref().map(|packed| self.deps.links.send_along(self.room, &branch, packed));
            match sent.unwrap_or(SendOutcome::Busy) {
                SendOutcome::Sent => {}
                SendOutcome::Busy => behind.extend(branch.nodes()),
                SendOutcome::NoLink => {
                    behind.extend(branch.onward);
                    gone.push(branch.to);
                }
            }
        }
        gone.into_iter().for_each(|node| self.unsubscribe_node(node));
        self.mark_behind(behind);
    }

    /// The nodes to send an event to, each with those that it forwards it to. A node that is behind is left out.
    fn branches(&self) -> Vec<Branch> {
        let there: Vec<NodeId> = self.subscriber_nodes.difference(&self.nodes_behind).copied().collect();
        if self.subscriber_nodes.len() >= tree::FLAT_MAX {
            return tree::branches(&there);
        }
        there.into_iter().map(|to| Branch { to, onward: Vec::new() }).collect()
    }

    fn mark_behind(&mut self, nodes: Vec<NodeId>) {
        if !nodes.is_empty() && self.nodes_behind.is_empty() {
            self.me.send_after(HEAD_RETRY_INTERVAL, || RoomMessage::SendHead(Vec::new()));
        }
        self.nodes_behind.extend(nodes);
    }

    /// Sends the head to nodes that are behind, or marks the subscribers among `nodes` as behind.
    pub(super) fn send_head(&mut self, nodes: Vec<NodeId>) {
        if nodes.is_empty() {
            self.send_head_to_lagging();
        } else {
            self.mark_behind(nodes.into_iter().filter(|node| self.subscriber_nodes.contains(node)).collect());
        }
    }

    fn send_head_to_lagging(&mut self) {
        for node in std::mem::take(&mut self.nodes_behind) {
            match self.deps.links.send_head(self.room, node, self.committed) {
                SendOutcome::Sent => {}
                SendOutcome::Busy => drop(self.nodes_behind.insert(node)),
                SendOutcome::NoLink => drop(self.subscriber_nodes.remove(&node)),
            }
        }
        if !self.nodes_behind.is_empty() {
            self.me.send_after(HEAD_RETRY_INTERVAL, || RoomMessage::SendHead(Vec::new()));
        }
    }

    /// Sends changed online counts to nodes, at most once per [`ONLINE_COUNT_INTERVAL`].
    pub(super) fn people_changed(&mut self) {
        if !self.people_counts.timer {
            self.send_people();
        }
    }

    pub(super) fn send_people(&mut self) {
        let here = self.deps.env.this_node();
        let mut again = false;
        for node in &self.subscriber_nodes {
            let people = self.deps.slots.people_elsewhere(self.room, here, *node);
            if self.people_counts.sent.get(node) == Some(&people) {
                continue;
            }
            match self.deps.links.send_people(self.room, *node, people) {
                SendOutcome::Sent => {
                    again = true;
                    self.people_counts.sent.insert(*node, people);
                }
                SendOutcome::Busy => again = true,
                // It subscribes again once it has a link.
                SendOutcome::NoLink => {}
            }
        }
        self.people_counts.timer = again;
        if again {
            self.me.send_after(ONLINE_COUNT_INTERVAL, || RoomMessage::SendPeople { timer: true });
        }
    }
}
