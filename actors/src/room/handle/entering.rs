//! Routes requests to a local room's mailbox or a remote room's queue.

use std::collections::BTreeSet;

use hubbub_protocol::ids::{NodeId, RoomId};
use ractor::{ActorRef, ActorRuntime};

use super::{PendingRequest, RoomMessage, Rooms};
use crate::{
    answer::{busy, unavailable},
    registry::Mailbox,
    relay::RelayMessage,
    room::actor::{RoomActor, RoomArguments},
};

impl Rooms {
    /// Sends a request to a local or remote room.
    pub(crate) fn request(&self, room: RoomId, pending: PendingRequest) {
        let queues = &self.0.deps.queues;
        if queues.has(room) || !self.is_local(room) {
            queues.push(room, pending);
            return;
        }
        if self.is_quarantined(room) {
            pending.refuse(unavailable());
            return;
        }
        let mut pending = Some(Box::new(pending));
        let entered = self.enter(room, || queues.has(room), |mailbox| self.submit(mailbox, &mut pending));
        match (pending, entered) {
            (None, _) => {}
            (Some(pending), Some(())) => pending.refuse(busy()),
            (Some(pending), None) => queues.push(room, *pending),
        }
    }

    pub(super) fn is_quarantined(&self, room: RoomId) -> bool {
        self.0.supervisors.is_quarantined(room, || self.env().now())
    }

    /// See [`crate::slots::Slots::enter_room`].
    pub(super) fn enter<T>(
        &self,
        room: RoomId,
        is_behind: impl FnOnce() -> bool,
        send: impl FnOnce(&Mailbox<RoomMessage>) -> T,
    ) -> Option<T> {
        let start = |relay, nodes| self.start(room, relay, nodes);
        self.0.deps.slots.enter_room(room, is_behind, start, send)
    }

    /// Sends a request to a room's actor, or leaves it with the caller if the mailbox is full.
    pub(super) fn submit(&self, mailbox: &Mailbox<RoomMessage>, pending: &mut Option<Box<PendingRequest>>) {
        if let Ok(permit) = mailbox.permit()
            && let Some(pending) = pending.take()
        {
            // An actor that has just died drops the answer inside, which answers `unavailable`.
            let _ = mailbox.actor().cast(RoomMessage::Request(permit.at(self.env().meters.stamp()), pending));
        }
    }

    /// Starts a room's actor.
    pub(super) fn start(
        &self,
        room: RoomId,
        relay: Option<ActorRef<RelayMessage>>,
        subscriber_nodes: BTreeSet<NodeId>,
    ) -> ActorRef<RoomMessage> {
        let supervisor = self.0.supervisors.of_shard(self.env().shard_of(room));
        let arguments = RoomArguments { deps: self.0.deps.clone(), room, relay, subscriber_nodes };
        let started = ActorRuntime::spawn_linked_instant(None, RoomActor, arguments, supervisor);
        started.expect("an actor without a name can always be spawned").0
    }
}
