//! A room's part in a move: storing a copy, or deleting an original. Permissions were checked when the move began.

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::Seq,
};

use super::{QueuedRequest, RoomState, posting::Accepted};
use crate::room::{
    keys::Seen,
    moving::Fingerprint,
    request::{RoomReply, RoomRequest},
};

impl RoomState {
    /// Stores a copy, unless the log has its key.
    pub(super) fn move_in(&mut self, (permit, pending): QueuedRequest, key_searched: bool) {
        let (Some(core), RoomRequest::MoveIn { author, key, copy }) = (&self.core, &pending.request) else {
            return;
        };
        let (author, key, now) = (*author, *key, self.deps.env.now());
        match core.find_key(author, key, now) {
            Seen::As(seq, ts) => return self.answer_repeat(seq, ts, pending.answer),
            Seen::MaybeSince(since) if !key_searched => {
                return self.search_key(author, key, since, (permit, pending));
            }
            Seen::MaybeSince(_) | Seen::Never => {}
        }
        let copy = match copy.clone().open() {
            Ok(copy) => copy,
            Err(refusal) => return pending.refuse(refusal),
        };
        let (first, mut answer) = (core.head().next(), Some(pending.answer));
        let accept = |(seq, (by, body))| {
            let event = Event { seq, ..core.event(by, (seq == first).then_some(key), body, now) };
            let reply = answer.take().map(|answer| (answer, RoomReply::Sent { seq, ts: event.ts, repeat: false }));
            Accepted { event, reply }
        };
        let (events, effects) = copy.events(author, first);
        let accepted = (first.0..).map(Seq).zip(events).map(accept).collect();
        self.append(permit.since(), accepted, effects);
    }

    /// Deletes an original whose state is known, unless it has changed since it was copied.
    pub(super) fn move_out(&mut self, (permit, pending): QueuedRequest) {
        let (Some(core), &RoomRequest::MoveOut { by, seq, to, copied }) = (&self.core, &pending.request) else {
            return;
        };
        if self.messages.get(&seq).is_none_or(|message| message.deleted || Fingerprint::of(message) != copied) {
            return pending.answer.give(Ok(RoomReply::Changed(None)));
        }
        let body = EventBody::MessageDeleted { target: seq, reason: None, moved_to: Some(to) };
        let event = core.event(by, None, body, self.deps.env.now());
        let reply = Some((pending.answer, RoomReply::Changed(Some(event.seq))));
        self.append(permit.since(), vec![Accepted { event, reply }], Vec::new());
    }
}
