//! Subscribes relays to a room's local actor or remote owner.
//!
//! A relay subscribes at the owner when it begins, when its room's shard has a new owner, and when the link to the
//! owner is new.

use std::time::Duration;

use hubbub_protocol::{
    ids::{NodeId, RoomId, Seq},
    peer::Class,
};
use ractor::ActorRef;
use tokio::{sync::oneshot, time::timeout};

use super::{RoomMessage, Rooms};
use crate::{
    peers::wire::{Subscribe, Subscribed},
    relay::RelayMessage,
};

/// Timeout for the owner's response, which may include loading the room.
const SUBSCRIBE_TIMEOUT: Duration = Duration::from_secs(3);
/// First pause before asking again, doubled up to [`PAUSE_MAX`].
const PAUSE_MIN: Duration = Duration::from_millis(25);
const PAUSE_MAX: Duration = Duration::from_millis(500);

impl Rooms {
    /// Subscribes the local `relay` to the room.
    pub(crate) fn subscribe(&self, room: RoomId, relay: &ActorRef<RelayMessage>) {
        if !self.is_local(room) {
            return self.subscribe_at_owner(room);
        }
        let subscribe = || RoomMessage::Subscribe(relay.clone());
        // Bypass the queue limit, or the relay might never learn its starting seq.
        let slots = &self.0.deps.slots;
        if slots.with_room(room, |actor| actor.cast(subscribe()).is_ok()) != Some(true) {
            let start = |_, nodes| self.start(room, Some(relay.clone()), nodes);
            let _ = slots.to_room(room, start, |_| subscribe());
        }
    }

    /// Starts a room that still has followers.
    pub(crate) fn wake(&self, room: RoomId) {
        let slots = &self.0.deps.slots;
        if let Some(relay) = slots.with_relay(room, Clone::clone) {
            self.subscribe(room, &relay);
        } else if self.is_local(room) && !slots.subscriber_nodes(room).is_empty() {
            // A full queue belongs to a room that is active.
            let start = |relay, nodes| self.start(room, relay, nodes);
            let _ = slots.to_room(room, start, |_| RoomMessage::SendHead(Vec::new()));
        }
    }

    /// Subscribes `node` to a local room and records its online count. `reply` receives the seq after which delivery
    /// starts.
    pub(crate) fn subscribe_node(&self, room: RoomId, node: NodeId, people: u64, reply: oneshot::Sender<Seq>) {
        let slots = &self.0.deps.slots;
        slots.add_subscriber_node(room, node, people);
        let start = |relay, nodes| self.start(room, relay, nodes);
        if slots.to_room(room, start, |_| RoomMessage::SubscribeNode { node, reply }).is_err() {
            // With a full queue there is no response, and the relay retries.
            slots.remove_subscriber_node(room, node);
        }
    }

    /// How many people follow a room that is ordered here, on all nodes but `node`.
    pub(crate) fn people_elsewhere(&self, room: RoomId, node: NodeId) -> u64 {
        self.0.deps.slots.people_elsewhere(room, self.env().this_node(), node)
    }

    pub(crate) fn unsubscribe_node(&self, room: RoomId, node: NodeId) {
        let slots = &self.0.deps.slots;
        slots.remove_subscriber_node(room, node);
        slots.with_room(room, |actor| actor.cast(RoomMessage::UnsubscribeNode { node }).is_ok());
    }

    /// Subscribes at the remote owner, retrying until that succeeds or the relay is gone.
    pub(crate) fn subscribe_at_owner(&self, room: RoomId) {
        let mut subscribing = self.0.subscribing.lock();
        if let Some(once_more) = subscribing.get_mut(&room) {
            *once_more = true;
            return;
        }
        subscribing.insert(room, false);
        drop(subscribing);
        let rooms = self.clone();
        tokio::spawn(async move {
            let mut pause = PAUSE_MIN;
            loop {
                let mut map_changes = rooms.0.shards.map_changes();
                let done = !rooms.0.deps.slots.has_relay(room) || rooms.request_subscription(room).await;
                if done && !rooms.must_resubscribe(room) {
                    return;
                }
                if done {
                    pause = PAUSE_MIN;
                    continue;
                }
                // A map with the room's new owner may be about to arrive.
                let _ = timeout(pause, map_changes.changed()).await;
                pause = (pause * 2).min(PAUSE_MAX);
            }
        });
    }

    /// The link to `node` is new: relays of rooms that it orders subscribe again.
    pub(crate) fn node_found(&self, node: NodeId) {
        let relays = self.0.deps.slots.relays().into_iter().map(|(room, _)| room);
        let theirs = relays.filter(|room| self.env().ownership_of(*room).owner == node);
        theirs.for_each(|room| self.subscribe_at_owner(room));
    }

    /// Whether another subscription was requested meanwhile. If not, ends the attempt.
    fn must_resubscribe(&self, room: RoomId) -> bool {
        let mut subscribing = self.0.subscribing.lock();
        match subscribing.get_mut(&room) {
            Some(once_more) if *once_more => {
                *once_more = false;
                true
            }
            _ => {
                subscribing.remove(&room);
                false
            }
        }
    }

    /// Sends one subscription request; returns whether it succeeded.
    async fn request_subscription(&self, room: RoomId) -> bool {
        let (env, slots, peers) = (self.env(), &self.0.deps.slots, &self.0.peers);
        let owner = env.ownership_of(room).owner;
        if owner == env.this_node() {
            let is_local = self.is_local(room);
            if is_local {
                self.wake(room);
            }
            return is_local;
        }
        slots.with_relay(room, |relay| relay.cast(RelayMessage::Subscribing).is_ok());
        let people = slots.people_here(room);
        let Some(envelope) = peers.pack(&Subscribe { room, people }) else { return false };
        let stream = Class::Deliver.stream_for(room.raw());
        let reply = peers.bus().request(owner, stream, envelope, SUBSCRIBE_TIMEOUT).await;
        let Some(Subscribed { head: Some(head), elsewhere }) = reply.ok().and_then(|reply| reply.open().ok())
        else {
            return false;
        };
        slots.with_relay(room, |relay| {
            // Sent first, so that waiting followers get the count in their response.
            relay.cast(RelayMessage::PeopleElsewhere { people: elsewhere, reported: Some(people) }).is_ok()
                && relay.cast(RelayMessage::Subscribed { head }).is_ok()
        });
        true
    }
}
