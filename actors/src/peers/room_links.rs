//! Traffic between a room's owner and its subscriber nodes.
//!
//! The owner sends its commits to each subscriber node, through a [`super::tree`] if there are many. A node whose
//! stream is full is sent only the head, with retries, and its relay reads the events from the log.

use std::sync::Arc;

use hubbub_protocol::{
    event,
    frame::Frame,
    ids::{NodeId, RoomId, Seq, UserId},
    peer::{Class, Envelope, PeerMessage, Rejection, SendError},
};

use super::{
    CONTROL, Peers,
    tree::{self, Branch, ForwardedRooms, branches},
    wire::{Deliver, Delivered, Head, Missed, People, PeopleElsewhere, Spread, Typing, Unsubscribe},
};
use crate::{
    env::Env,
    relay::{Delivery, RelayMessage},
    room::RoomMessage,
    slots::Slots,
};

#[derive(Debug)]
pub struct RoomLinks {
    env: Arc<Env>,
    peers: Peers,
    slots: Arc<Slots>,
    forwarded: ForwardedRooms,
}

/// The outcome of a send to another node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SendOutcome {
    /// It is on its way.
    Sent,
    /// The stream is full.
    Busy,
    /// The node has no link, and subscribes again once it has.
    NoLink,
}

/// The owner's side.
impl RoomLinks {
    pub(crate) fn new(env: Arc<Env>, peers: Peers, slots: Arc<Slots>) -> Self {
        Self { env, peers, slots, forwarded: ForwardedRooms::default() }
    }

    /// Encodes events; `None` if they do not fit into one message.
    pub(crate) fn pack(&self, room: RoomId, deliveries: &[Delivery]) -> Option<Envelope> {
        let events = deliveries.iter().map(to_send).collect();
        Envelope::pack(self.peers.map_version(), &Deliver { room, events }).ok()
    }

    /// Sends encoded events down one branch of the tree.
    pub(crate) fn send_along(&self, room: RoomId, branch: &Branch, packed: &Envelope) -> SendOutcome {
        if branch.onward.is_empty() {
            return self.send_packed(room, branch.to, packed.clone());
        }
        let spread = Spread { room, onward: branch.onward.clone(), deliver: packed.body.clone() };
        self.send(room, branch.to, &spread)
    }

    /// Sends the newest seq on disk.
    pub(crate) fn send_head(&self, room: RoomId, to: NodeId, head: Seq) -> SendOutcome {
        self.send(room, to, &Head { room, head })
    }

    /// Tells how many people follow the room on other nodes.
    pub(crate) fn send_people(&self, room: RoomId, to: NodeId, people: u64) -> SendOutcome {
        self.send(room, to, &PeopleElsewhere { room, people })
    }

    fn send(&self, room: RoomId, to: NodeId, message: &impl PeerMessage) -> SendOutcome {
        let packed = self.peers.pack(message);
        packed.map_or(SendOutcome::Busy, |packed| self.send_packed(room, to, packed))
    }

    fn send_packed(&self, room: RoomId, to: NodeId, packed: Envelope) -> SendOutcome {
        match self.peers.bus().send(to, Class::Deliver.stream_for(room.raw()), packed) {
            Ok(()) => SendOutcome::Sent,
            Err(SendError::Busy { .. } | SendError::TooLarge { .. }) => SendOutcome::Busy,
            Err(SendError::Unreachable { .. } | SendError::NoStream { .. }) => SendOutcome::NoLink,
        }
    }

    /// Records how many people follow a room on `from`.
    pub(super) fn take_people(&self, from: NodeId, People { room, people }: &People) {
        if self.slots.count_people(*room, from, *people) {
            self.slots.with_room(*room, |actor| actor.cast(RoomMessage::SendPeople { timer: false }).is_ok());
        }
    }

    /// Records nodes that may have missed events.
    pub(super) fn take_missed(&self, Missed { room, nodes }: Missed) {
        self.slots.with_room(room, |actor| actor.cast(RoomMessage::SendHead(nodes)).is_ok());
    }

    /// Drops the subscriptions of `node` after its link breaks. Events that it should have forwarded may be lost.
    pub(super) fn node_lost(&self, node: NodeId) {
        for (room, actor) in self.slots.forget_node(node) {
            tracing::debug!(room.id = %room, node.id = %node, "lost a subscriber node");
            let _ = actor.cast(RoomMessage::UnsubscribeNode { node });
            let others = self.slots.subscriber_nodes(room);
            if others.len() + 1 >= tree::FLAT_MAX {
                // The lost node may have been forwarding to any of them.
                let _ = actor.cast(RoomMessage::SendHead(others));
            }
        }
        for room in self.forwarded.forget(node) {
            self.report_missed(room, vec![node]);
        }
    }
}

/// The subscriber's side.
impl RoomLinks {
    /// Reports the local online count to the owner; returns whether it was sent.
    pub(crate) fn report_people(&self, room: RoomId, people: u64) -> bool {
        let owner = self.env.ownership_of(room).owner;
        self.send(room, owner, &People { room, people }) == SendOutcome::Sent
    }

    /// Tells the owner that there is no relay here any more.
    pub(crate) fn unsubscribe(&self, room: RoomId) {
        let owner = self.env.ownership_of(room).owner;
        if owner != self.env.this_node() {
            // A link that is broken has ended the subscription already.
            let _ = self.send(room, owner, &Unsubscribe { room });
        }
    }

    /// Passes the owner's events to the local relay.
    pub(super) fn take_events(&self, Deliver { room, events }: Deliver) {
        let deliveries: Vec<Delivery> = events.into_iter().map(received).collect();
        let now = self.env.meters.stamp();
        deliveries.iter().for_each(|delivery| delivery.frame.set_since(now.raw()));
        self.slots.with_relay(room, |relay| relay.cast(RelayMessage::Deliver(deliveries)).is_ok());
    }

    /// Passes events to the local relay and forwards them down the tree.
    pub(super) fn take_and_forward(&self, Spread { room, onward, deliver }: Spread) -> Result<(), Rejection> {
        let packed = Envelope { kind: Deliver::KIND, map_version: self.peers.map_version(), body: deliver };
        let events = packed.open()?;
        let mut missed = Vec::new();
        for branch in branches(&onward) {
            let noted = self.forwarded.note(branch.to, room);
            if !noted || self.send_along(room, &branch, &packed) != SendOutcome::Sent {
                missed.extend(branch.nodes());
            }
        }
        self.take_events(events);
        self.report_missed(room, missed);
        Ok(())
    }

    /// Passes the room's head to the local relay.
    pub(super) fn take_head(&self, Head { room, head }: &Head) {
        self.slots.with_relay(*room, |relay| relay.cast(RelayMessage::Subscribed { head: *head }).is_ok());
    }

    /// Tells the relay here how many people follow on other nodes.
    pub(super) fn take_people_elsewhere(&self, PeopleElsewhere { room, people }: &PeopleElsewhere) {
        let message = RelayMessage::PeopleElsewhere { people: *people, reported: None };
        self.slots.with_relay(*room, |relay| relay.cast(message).is_ok());
    }

    /// Reports nodes that may have missed events to the owner. If the link is down, the owner sends the head to all
    /// subscribers anyway.
    fn report_missed(&self, room: RoomId, nodes: Vec<NodeId>) {
        let owner = self.env.ownership_of(room).owner;
        if nodes.is_empty() || owner == self.env.this_node() {
            return;
        }
        if let Some(packed) = self.peers.pack(&Missed { room, nodes }) {
            // Use the control stream, since the room's stream may be full.
            let _ = self.peers.bus().send(owner, CONTROL, packed);
        }
    }
}

/// Both sides.
impl RoomLinks {
    /// Delivers a typing notice to local followers, and forwards it to nodes that `from` does not cover.
    pub(super) fn take_typing(&self, from: NodeId, Typing { room, user }: &Typing) {
        self.slots.with_relay(*room, |relay| relay.cast(RelayMessage::Typing { user: *user }).is_ok());
        self.typing(*room, *user, Some(from));
    }

    /// Sends a typing notice to other nodes, except `from`.
    pub(crate) fn typing(&self, room: RoomId, user: UserId, from: Option<NodeId>) {
        if self.peers.live().is_empty() {
            return;
        }
        let owner = self.env.ownership_of(room).owner;
        let to = if owner == self.env.this_node() {
            self.slots.subscriber_nodes(room)
        } else if from.is_none() {
            vec![owner]
        } else {
            Vec::new()
        };
        let Some(packed) = self.peers.pack(&Typing { room, user }) else { return };
        for node in to.into_iter().filter(|node| Some(*node) != from) {
            // Best effort.
            let _ = self.peers.bus().send_datagram(node, packed.clone());
        }
    }
}

fn received(Delivered { seq, class, former_member, calls_everyone, push }: Delivered) -> Delivery {
    let head = event::Head::read(&push);
    Delivery { seq, class, head, frame: Arc::new(Frame::new(&push)), calls_everyone, former_member }
}

fn to_send(delivery: &Delivery) -> Delivered {
    Delivered {
        seq: delivery.seq,
        class: delivery.class,
        former_member: delivery.former_member,
        calls_everyone: delivery.calls_everyone,
        push: delivery.frame.payload_bytes(),
    }
}
