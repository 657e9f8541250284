//! Tracks the active rooms and relays on this node, and routes messages to them.
//!
//! # Invariants
//!
//! * A room has at most one actor and one relay here: they are started under the slot's lock.
//! * Messages of one sender to one actor arrive in the order in which they were sent: they are cast
//!   under the same lock, so none can overtake one that caused the start.
//! * An actor is taken out only when nothing is queued for it ([`Slots::retire_room`]), so a message
//!   is never sent to an actor that has decided to end.
//! * A room that moves hands back its unstarted requests. Until then no request reaches its successor
//!   ([`Slots::enter_room`]), which preserves each session's order.

mod leaving;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::atomic::{AtomicU64, Ordering},
};

use hubbub_protocol::ids::{Epoch, NodeId, RoomId};
use parking_lot::Mutex;
use ractor::{ActorId, ActorRef};

use crate::{
    permit::{Full, Permit},
    registry::{Mailbox, Stripes},
    relay::RelayMessage,
    room::RoomMessage,
};

/// The actor of a room that is ordered here.
#[derive(Debug)]
struct Active {
    mailbox: Mailbox<RoomMessage>,
    /// The logical time of the room's last message, for LRU eviction.
    used: u64,
    /// The shard's epoch, once the room is loaded.
    epoch: Option<Epoch>,
}

#[derive(Debug, Default)]
struct Slot {
    room: Option<Active>,
    /// Removed actors that still have requests to hand back.
    leaving: Vec<ActorId>,
    relay: Option<Mailbox<RelayMessage>>,
    /// The local relay's online count.
    people: u64,
    /// A local room's subscriber nodes, with their online counts.
    subscriber_nodes: BTreeMap<NodeId, u64>,
}

impl Slot {
    fn is_empty(&self) -> bool {
        self.room.is_none() && self.leaving.is_empty() && self.relay.is_none() && self.subscriber_nodes.is_empty()
    }

    /// Whether nothing is queued for the room, and nobody follows it.
    fn is_idle(&self) -> bool {
        self.leaving.is_empty() && self.relay.is_none() && self.subscriber_nodes.is_empty() && self.queued() == 0
    }

    fn queued(&self) -> usize {
        self.room.as_ref().map_or(0, |active| active.mailbox.queued())
    }

    fn has_room(&self, actor: ActorId) -> bool {
        self.room.as_ref().is_some_and(|active| active.mailbox.is_of(actor))
    }

    fn has_relay(&self, actor: ActorId) -> bool {
        self.relay.as_ref().is_some_and(|mailbox| mailbox.is_of(actor))
    }
}

/// The active actors, by room.
#[derive(Debug, Default)]
pub struct Slots {
    rooms: Stripes<RoomId, Slot>,
    rooms_of_actors: Mutex<HashMap<ActorId, RoomId>>,
    sent: AtomicU64,
}

impl Slots {
    /// Sends to the room's actor, which is started first when there is none. `start` is given the room's
    /// relay, if there is one, and the other nodes that subscribe.
    ///
    /// # Errors
    /// [`Full`]: the room's queue is full; nothing was sent.
    pub fn to_room(
        &self,
        room: RoomId,
        start: impl FnOnce(Option<ActorRef<RelayMessage>>, BTreeSet<NodeId>) -> ActorRef<RoomMessage>,
        message: impl FnOnce(Permit) -> RoomMessage,
    ) -> Result<(), Full> {
        let mut slots = self.rooms.lock(room);
        let mailbox = self.mailbox(room, slots.entry(room).or_default(), start);
        let permit = mailbox.permit()?;
        // A cast fails only when the actor has just died: the answer inside is dropped, which
        // answers `unavailable`, and its supervisor clears the slot.
        let _ = mailbox.actor().cast(message(permit));
        Ok(())
    }

    /// Runs `send` on the mailbox of the room's actor, starting it if needed, so that all its messages reach one actor.
    /// Returns `None` while earlier requests are being handed back or, according to `is_behind`, are queued elsewhere.
    pub fn enter_room<T>(
        &self,
        room: RoomId,
        is_behind: impl FnOnce() -> bool,
        start: impl FnOnce(Option<ActorRef<RelayMessage>>, BTreeSet<NodeId>) -> ActorRef<RoomMessage>,
        send: impl FnOnce(&Mailbox<RoomMessage>) -> T,
    ) -> Option<T> {
        let mut slots = self.rooms.lock(room);
        let is_leaving = slots.get(&room).is_some_and(|slot| !slot.leaving.is_empty());
        // Check `is_behind` last: requests are requeued before their actor stops counting as leaving.
        if is_leaving || is_behind() {
            return None;
        }
        Some(send(self.mailbox(room, slots.entry(room).or_default(), start)))
    }

    fn mailbox<'a>(
        &self,
        room: RoomId,
        Slot { room: active, relay, subscriber_nodes, .. }: &'a mut Slot,
        start: impl FnOnce(Option<ActorRef<RelayMessage>>, BTreeSet<NodeId>) -> ActorRef<RoomMessage>,
    ) -> &'a Mailbox<RoomMessage> {
        let active = active.get_or_insert_with(|| {
            let nodes = subscriber_nodes.keys().copied().collect();
            let actor = start(relay.as_ref().map(|relay| relay.actor().clone()), nodes);
            self.rooms_of_actors.lock().insert(actor.get_id(), room);
            Active { mailbox: Mailbox::new(actor), used: 0, epoch: None }
        });
        active.used = self.sent.fetch_add(1, Ordering::Relaxed);
        &active.mailbox
    }

    /// Sends to the room's relay, which is started first when there is none.
    ///
    /// # Errors
    /// [`Full`], as [`Slots::to_room`].
    pub fn to_relay(
        &self,
        room: RoomId,
        start: impl FnOnce() -> ActorRef<RelayMessage>,
        message: impl FnOnce(Permit) -> RelayMessage,
    ) -> Result<(), Full> {
        let mut slots = self.rooms.lock(room);
        let relay = slots.entry(room).or_default().relay.get_or_insert_with(|| {
            let actor = start();
            self.rooms_of_actors.lock().insert(actor.get_id(), room);
            Mailbox::new(actor)
        });
        let permit = relay.permit()?;
        let _ = relay.actor().cast(message(permit));
        Ok(())
    }

    /// Runs `with` on the room's actor, if it is active.
    pub fn with_room<T>(&self, room: RoomId, with: impl FnOnce(&ActorRef<RoomMessage>) -> T) -> Option<T> {
        self.rooms.lock(room).get(&room)?.room.as_ref().map(|active| with(active.mailbox.actor()))
    }

    /// Runs `with` on the room's relay, if it is active.
    pub fn with_relay<T>(&self, room: RoomId, with: impl FnOnce(&ActorRef<RelayMessage>) -> T) -> Option<T> {
        self.rooms.lock(room).get(&room)?.relay.as_ref().map(|relay| with(relay.actor()))
    }

    /// Removes the room's actor if it has no queued messages or followers; returns whether it did. The actor then stops
    /// itself.
    pub fn retire_room(&self, room: RoomId) -> bool {
        let mut slots = self.rooms.lock(room);
        if slots.get(&room).is_some_and(|slot| !slot.is_idle()) {
            return false;
        }
        slots.remove(&room);
        true
    }

    /// Up to `rooms` evictable rooms, least recently used first.
    #[must_use]
    pub fn least_used(&self, rooms: usize) -> Vec<RoomId> {
        let mut idle: Vec<(u64, RoomId)> = Vec::new();
        for slots in self.rooms.all() {
            let of_stripe = slots.iter().filter(|(_, slot)| slot.is_idle());
            idle.extend(of_stripe.filter_map(|(room, slot)| Some((slot.room.as_ref()?.used, *room))));
        }
        idle.sort_unstable();
        idle.into_iter().take(rooms).map(|(_, room)| room).collect()
    }

    /// Removes and returns the room's actor if it has no queued messages or followers. The caller must stop it once its
    /// appends have settled.
    #[must_use]
    pub fn take_idle(&self, room: RoomId) -> Option<ActorRef<RoomMessage>> {
        let mut slots = self.rooms.lock(room);
        if !slots.get(&room)?.is_idle() {
            return None;
        }
        slots.remove(&room)?.room.map(|active| active.mailbox.actor().clone())
    }

    /// Records the epoch under which a room was loaded.
    pub fn loaded(&self, room: RoomId, actor: ActorId, epoch: Epoch) {
        if let Some(slot) = self.rooms.lock(room).get_mut(&room).filter(|slot| slot.has_room(actor))
            && let Some(active) = &mut slot.room
        {
            active.epoch = Some(epoch);
        }
    }

    /// Removes the room's actor, which the caller must ask to hand back its requests. Without `newer`, the room moves
    /// to another owner and its subscriber nodes are dropped. With it, only an actor loaded under an older epoch is
    /// removed.
    #[must_use]
    pub fn take_room(&self, room: RoomId, newer: Option<Epoch>) -> Option<ActorRef<RoomMessage>> {
        let mut slots = self.rooms.lock(room);
        let slot = slots.get_mut(&room)?;
        match newer {
            None => slot.subscriber_nodes.clear(),
            Some(newer)
                if slot.room.as_ref().and_then(|active| active.epoch).is_some_and(|epoch| epoch < newer) => {}
            Some(_) => return None,
        }
        let taken = slot.room.take().map(|active| active.mailbox.actor().clone());
        slot.leaving.extend(taken.as_ref().map(|actor| actor.get_id()));
        if slot.is_empty() {
            slots.remove(&room);
        }
        taken
    }

    /// Removes a stopping actor, so that the next request starts a successor.
    pub fn remove_room(&self, room: RoomId, actor: ActorId) {
        self.change(room, |slot| {
            if slot.has_room(actor) {
                slot.room = None;
            }
        });
    }

    /// Updates a room's slot if it exists, and removes it if it is then empty.
    fn change<T>(&self, room: RoomId, change: impl FnOnce(&mut Slot) -> T) -> Option<T> {
        let mut slots = self.rooms.lock(room);
        let slot = slots.get_mut(&room)?;
        let changed = change(slot);
        if slot.is_empty() {
            slots.remove(&room);
        }
        Some(changed)
    }

    /// Records a subscriber node and its online count.
    pub fn add_subscriber_node(&self, room: RoomId, node: NodeId, people: u64) {
        self.rooms.lock(room).entry(room).or_default().subscriber_nodes.insert(node, people);
    }

    pub fn remove_subscriber_node(&self, room: RoomId, node: NodeId) {
        self.change(room, |slot| slot.subscriber_nodes.remove(&node));
    }

    /// The other nodes that subscribe to a room ordered here.
    #[must_use]
    pub fn subscriber_nodes(&self, room: RoomId) -> Vec<NodeId> {
        let slots = self.rooms.lock(room);
        slots.get(&room).map(|slot| slot.subscriber_nodes.keys().copied().collect()).unwrap_or_default()
    }

    /// Forgets a node whose link is broken; returns the active rooms that it subscribed to.
    pub fn forget_node(&self, node: NodeId) -> Vec<(RoomId, ActorRef<RoomMessage>)> {
        let mut followed = Vec::new();
        for mut slots in self.rooms.all() {
            for (room, slot) in slots.iter_mut() {
                if slot.subscriber_nodes.remove(&node).is_some()
                    && let Some(active) = &slot.room
                {
                    followed.push((*room, active.mailbox.actor().clone()));
                }
            }
            slots.retain(|_, slot| !slot.is_empty());
        }
        followed
    }

    /// Records a subscriber node's online count; returns whether it changed.
    #[must_use]
    pub fn count_people(&self, room: RoomId, node: NodeId, people: u64) -> bool {
        let mut slots = self.rooms.lock(room);
        let known = slots.get_mut(&room).and_then(|slot| slot.subscriber_nodes.get_mut(&node));
        known.is_some_and(|known| std::mem::replace(known, people) != people)
    }

    /// Records the local relay's online count.
    pub fn count_people_here(&self, room: RoomId, people: u64) {
        if let Some(slot) = self.rooms.lock(room).get_mut(&room) {
            slot.people = people;
        }
    }

    /// The local relay's online count.
    #[must_use]
    pub fn people_here(&self, room: RoomId) -> u64 {
        self.rooms.lock(room).get(&room).map_or(0, |slot| slot.people)
    }

    /// How many people follow a room that is ordered here, on all nodes but `node`.
    #[must_use]
    pub fn people_elsewhere(&self, room: RoomId, here: NodeId, node: NodeId) -> u64 {
        let slots = self.rooms.lock(room);
        let Some(slot) = slots.get(&room) else { return 0 };
        let of_others = slot.subscriber_nodes.iter().filter(|(other, _)| **other != node).map(|(_, people)| people);
        of_others.sum::<u64>() + if node == here { 0 } else { slot.people }
    }

    /// Removes the relay if its queue is empty; returns whether it did.
    pub fn retire_relay(&self, room: RoomId) -> bool {
        let retired = self.change(room, |slot| {
            let is_idle = slot.relay.as_ref().is_none_or(|relay| relay.queued() == 0);
            if is_idle {
                (slot.relay, slot.people) = (None, 0);
            }
            is_idle
        });
        retired.unwrap_or(true)
    }

    /// Removes a stopped or failed actor, and returns its room.
    pub fn ended(&self, actor: ActorId) -> Option<RoomId> {
        let room = self.rooms_of_actors.lock().remove(&actor)?;
        self.change(room, |slot| {
            slot.leaving.retain(|leaving| *leaving != actor);
            if slot.has_room(actor) {
                slot.room = None;
            }
            if slot.has_relay(actor) {
                (slot.relay, slot.people) = (None, 0);
            }
        });
        Some(room)
    }

    /// Whether the room has a relay here.
    #[must_use]
    pub fn has_relay(&self, room: RoomId) -> bool {
        self.with_relay(room, |_| ()).is_some()
    }

    /// The number of rooms and relays in memory, including stopping ones.
    #[must_use]
    pub fn actors(&self) -> usize {
        self.rooms_of_actors.lock().len()
    }

    /// How many rooms and relays are active.
    #[must_use]
    pub fn counts(&self) -> (usize, usize) {
        self.rooms.all().fold((0, 0), |(rooms, relays), slots| {
            let active = slots.values().filter(|slot| slot.room.is_some()).count();
            (rooms + active, relays + slots.values().filter(|slot| slot.relay.is_some()).count())
        })
    }

    /// The number of room requests that are queued or in progress.
    #[must_use]
    pub fn queued(&self) -> usize {
        self.rooms.all().map(|slots| slots.values().map(Slot::queued).sum::<usize>()).sum()
    }

    /// The active rooms' actors.
    #[must_use]
    pub fn rooms(&self) -> Vec<(RoomId, ActorRef<RoomMessage>)> {
        self.collect(|slot| slot.room.as_ref().map(|active| active.mailbox.actor().clone()))
    }

    /// The active relays' actors.
    #[must_use]
    pub fn relays(&self) -> Vec<(RoomId, ActorRef<RelayMessage>)> {
        self.collect(|slot| slot.relay.as_ref().map(|relay| relay.actor().clone()))
    }

    fn collect<T>(&self, of: impl Fn(&Slot) -> Option<T>) -> Vec<(RoomId, T)> {
        let mut found = Vec::new();
        for slots in self.rooms.all() {
            found.extend(slots.iter().filter_map(|(room, slot)| Some((*room, of(slot)?))));
        }
        found
    }
}
