//! What another node, or a queue of this one, asks of a room that is ordered here.

use std::collections::HashMap;

use futures_util::future::join_all;
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
};
use hubbub_trace::Span;

use super::{PendingRequest, RoomMessage, RoomReply, RoomRequest, Rooms, answered};
use crate::answer::{Answer, Refused, busy, moving, unavailable};

impl Rooms {
    /// Carries requests out in order, and gives the reply to each. What the room had not begun with when it was released is
    /// answered `moving`, and so is a post of whose author one before it was refused.
    pub(crate) async fn carry_out(
        &self,
        room: RoomId,
        requests: Vec<RoomRequest>,
        spans: Vec<Span>,
    ) -> Vec<Result<RoomReply, Refusal>> {
        let (mut judged, mut replies) = (Vec::with_capacity(requests.len()), Vec::with_capacity(requests.len()));
        let mut refused: HashMap<UserId, Refused> = HashMap::new();
        let mut spans = spans.into_iter();
        for request in requests.into_iter().map(RoomRequest::decoded) {
            let author = request.author();
            let refused = author.map(|author| refused.entry(author).or_default().clone()).unwrap_or_default();
            let (mut answer, reply) = Answer::awaited_by_queue(refused);
            answer.span = spans.next().unwrap_or_default();
            replies.push(answered(reply));
            self.read_names_for(&request).await;
            // By the metadata of this node.
            let access = match author {
                Some(author) => self.metadata_cache().access(author, room).await.map(Some),
                None => Ok(None),
            };
            match access {
                Ok(access) => judged.push(Some(Box::new(PendingRequest { request, access, answer }))),
                Err(refusal) => answer.give(Err(refusal)),
            }
        }
        self.hand_in_all(room, judged);
        join_all(replies).await
    }

    /// Hands requests of one queue to the room's actor, up to the first for which it has no place: those that are sent again
    /// come after the others.
    fn hand_in_all(&self, room: RoomId, mut requests: Vec<Option<Box<PendingRequest>>>) {
        let refuse = |requests: Vec<Option<Box<PendingRequest>>>, refusal: fn() -> Refusal| {
            requests.into_iter().flatten().for_each(|pending| pending.refuse(refusal()));
        };
        if requests.is_empty() {
            return;
        }
        if self.is_quarantined(room) {
            return refuse(requests, unavailable);
        }
        let queues = &self.0.deps.queues;
        // Into a queue they must not get: the one that they stand in waits for them.
        let entered = self.is_local(room).then(|| {
            self.enter(
                room,
                || queues.has_given_back(room),
                |mailbox| {
                    for pending in requests.iter_mut().filter(|pending| pending.is_some()) {
                        self.hand_in(mailbox, pending);
                        if pending.is_some() {
                            // The room has too much to do, and may have less when the next is handed in.
                            break;
                        }
                    }
                },
            )
        });
        refuse(requests, if entered.flatten().is_some() { busy } else { moving });
    }

    /// Has an actor that is still here give back what it has not begun with, once another node orders the room. Says whether
    /// everything has been given back.
    pub(crate) fn release(&self, room: RoomId) -> bool {
        let slots = &self.0.deps.slots;
        if let Some(actor) = slots.take_room(room, None) {
            // One that has died is cleared away by its supervisor.
            let _ = actor.cast(RoomMessage::Release { done: None });
        }
        !slots.is_leaving(room)
    }
}
