//! Events that were validated elsewhere: changes to communities and rooms, and archives.

use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::Seq,
};
use hubbub_storage::{Effect, ModerationEffect};

use super::{QueuedRequest, RoomState, posting::Accepted};
use crate::{
    answer::{Answer, busy},
    meter::Stamp,
    room::{
        core::RoomCore,
        json::Json,
        message::PendingRequest,
        request::{ImportedEvent, Record, RoomReply, RoomRequest},
        side_effects::answer_set_by,
    },
};

impl RoomState {
    /// Stores events that have already been validated.
    pub(super) fn record(&mut self, (permit, pending): QueuedRequest) {
        let PendingRequest { request, answer, access } = *pending;
        let Some(head) = self.core.as_ref().map(RoomCore::head) else { return };
        let rooms_changed = *self.rooms_changed.get_or_insert(head);
        let next = head.next();
        let opened = match request {
            RoomRequest::Record { record, effects } => match open(record, effects) {
                Ok((record, _)) if record.as_of != Seq(0) && record.as_of < rooms_changed => Err(busy()),
                Ok((record, effects)) => match needed_message(&record.body)
                    .map(|seq| (seq, self.messages.get(&seq)))
                {
                    Some((seq, None)) => {
                        let request =
                            RoomRequest::Record { record: Json::Value(record), effects: Json::Value(effects) };
                        return self
                            .about_message(seq, (permit, Box::new(PendingRequest { request, access, answer })));
                    }
                    // Deleted since the request was validated.
                    Some((_, Some(message))) if message.deleted && answer_set_by(&record.body).is_some() => {
                        Err(Refusal::not_found("message"))
                    }
                    _ => return self.record_one(record, effects, answer),
                },
                Err(refusal) => Err(refusal),
            },
            RoomRequest::Import { events, .. } if events.is_empty() => {
                return answer.give(Ok(RoomReply::Seq(next)));
            }
            // Another write got there first, so the archive must be rebuilt.
            RoomRequest::Import { first, .. } if first != next => Err(busy()),
            RoomRequest::Import { events, effects, .. } => {
                let events = events.into_iter().map(Json::open).collect::<Result<_, Refusal>>();
                events.and_then(|events| Ok((events, effects.open()?)))
            }
            RoomRequest::ImportNext(builder) => Ok(builder.build(next)),
            RoomRequest::Post { .. }
            | RoomRequest::PostWith { .. }
            | RoomRequest::MoveIn { .. }
            | RoomRequest::MoveOut { .. }
            | RoomRequest::Change { .. }
            | RoomRequest::Thread { .. } => return,
        };
        match opened {
            Ok((events, effects)) => self.import(events, effects, answer),
            Err(refusal) => answer.give(Err(refusal)),
        }
    }

    fn record_one(&mut self, record: Record, mut effects: Vec<Effect>, answer: Answer<RoomReply>) {
        let Some(core) = &self.core else { return };
        let changes_rooms = changes_rooms(&record.body, &effects);
        effects
            .extend(record.audit.map(|entry| ModerationEffect::AddAuditEntry(*entry).of(self.room.as_community())));
        effects.extend(record.job.map(Effect::AddJob));
        let event = core.event(record.by, None, record.body, self.deps.env.now());
        let reply = Some((answer, RoomReply::Seq(event.seq)));
        self.append(Stamp::NONE, vec![Accepted { event, reply }], effects);
        if changes_rooms {
            self.rooms_may_have_changed();
        }
    }

    fn import(&mut self, events: Vec<ImportedEvent>, effects: Vec<Effect>, answer: Answer<RoomReply>) {
        let Some(core) = &self.core else { return };
        let (first, now) = (core.head().next(), self.deps.env.now());
        let mut newest = core.not_before(now);
        let mut accepted = Vec::with_capacity(events.len());
        for (seq, ImportedEvent { by, ts, key, body }) in (first.0..).map(Seq).zip(events) {
            // An event dated in the future does not affect the timestamps of later ones.
            newest = if ts > now { newest } else { newest.max(ts) };
            let event = Event { room: self.room, seq, ts: ts.max(newest), by, key, body };
            accepted.push(Accepted { event, reply: None });
        }
        match accepted.last_mut() {
            Some(last) => last.reply = Some((answer, RoomReply::Seq(first))),
            None => return answer.give(Ok(RoomReply::Seq(first))),
        }
        self.append_all(Stamp::NONE, accepted, effects, true);
        self.rooms_may_have_changed();
    }

    fn rooms_may_have_changed(&mut self) {
        self.rooms_changed = self.core.as_ref().map(RoomCore::head);
    }
}

/// The message whose state an event needs: an accepted answer, or one whose thread's title may change with it.
fn needed_message(body: &EventBody) -> Option<Seq> {
    match body {
        EventBody::MessageEdited { target, .. } | EventBody::MessageDeleted { target, .. } => Some(*target),
        _ => answer_set_by(body).flatten(),
    }
}

fn open(record: Json<Record>, effects: Json<Vec<Effect>>) -> Result<(Record, Vec<Effect>), Refusal> {
    Ok((record.open()?, effects.open()?))
}

/// Whether an event of a community's log changes something that other decisions rest on: the community, its rooms,
/// or who may do what. Joining and leaving do not, so that they never hold each other up.
fn changes_rooms(body: &EventBody, effects: &[Effect]) -> bool {
    let moderates = effects.iter().any(|effect| matches!(effect, Effect::Moderation(..)));
    moderates
        || matches!(
            body,
            EventBody::RoomCreated { .. }
                | EventBody::RoomUpdated { .. }
                | EventBody::RoomDeleted { .. }
                | EventBody::CommunityUpdated { .. }
                | EventBody::RoleUpdated { .. }
                | EventBody::MemberRemoved { .. }
                | EventBody::InviteUpdated { revoked: true, .. }
        )
}
