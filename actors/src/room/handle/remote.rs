//! Executes requests to a local room that come from another node or a local queue.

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
    /// Executes requests in order and returns their replies. The reply is `moving` for requests not started when the
    /// room was released, and for a post that follows a refused one by the same author.
    pub(crate) async fn execute(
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
            // Permissions are checked against this node's metadata.
            let access = match author {
                Some(author) => self.metadata_cache().access(author, room).await.map(Some),
                None => Ok(None),
            };
            match access {
                Ok(access) => judged.push(Some(Box::new(PendingRequest { request, access, answer }))),
                Err(refusal) => answer.give(Err(refusal)),
            }
        }
        self.submit_all(room, judged);
        join_all(replies).await
    }

    /// Submits one queue's requests until the mailbox is full, so that resent requests keep their order.
    fn submit_all(&self, room: RoomId, mut requests: Vec<Option<Box<PendingRequest>>>) {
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
        // They must not be queued again, because their own queue is waiting for them.
        let entered = self.is_local(room).then(|| {
            self.enter(
                room,
                || queues.has_given_back(room),
                |mailbox| {
                    for pending in requests.iter_mut().filter(|pending| pending.is_some()) {
                        self.submit(mailbox, pending);
                        if pending.is_some() {
                            // The mailbox is full. A later request might fit, and would overtake this one.
                            break;
                        }
                    }
                },
            )
        });
        refuse(requests, if entered.flatten().is_some() { busy } else { moving });
    }

    /// Asks a local actor to hand back its unstarted requests after the room has moved. Returns whether it has
    /// finished.
    pub(crate) fn release(&self, room: RoomId) -> bool {
        let slots = &self.0.deps.slots;
        if let Some(actor) = slots.take_room(room, None) {
            // A failed actor is removed by its supervisor.
            let _ = actor.cast(RoomMessage::Release { done: None });
        }
        !slots.is_leaving(room)
    }
}
