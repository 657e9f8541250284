//! An event on its way from the room's owner to those who follow the room.

use std::{collections::VecDeque, sync::Arc};

use hubbub_protocol::{
    event::{Event, EventBody, EventClass, EventKind, Head, redaction},
    frame::Frame,
    ids::{Seq, UserId},
};
use hubbub_storage::StoredEvent;

/// An event on its way to subscribers.
#[derive(Debug, Clone)]
pub struct Delivery {
    pub(crate) seq: Seq,
    pub(crate) class: EventClass,
    /// Its kind and who did it; none for a kind of a later version.
    pub(crate) head: Option<Head>,
    pub(crate) frame: Arc<Frame>,
    /// The author, when everyone is mentioned.
    pub(crate) calls_everyone: Option<UserId>,
    /// The member whom the event removes from the room.
    pub(crate) former_member: Option<UserId>,
}

impl Delivery {
    /// The delivery of `event`, whose push is `frame`.
    #[must_use]
    pub fn of(event: &Event, frame: Arc<Frame>) -> Self {
        let everyone = match &event.body {
            EventBody::MessageCreated(created) => created.mentions.has_all_members() && !created.is_backdated(),
            _ => false,
        };
        let (seq, class) = (event.seq, event.body.kind().class());
        let former_member = match &event.body {
            EventBody::MemberLeft { user } | EventBody::MemberRemoved { user, .. } => Some(*user),
            _ => None,
        };
        let head = Some(Head::of(event));
        Self { seq, class, head, frame, calls_everyone: everyone.then_some(event.by), former_member }
    }

    /// An event from before this relay started, for its ring.
    pub(super) fn past(event: &Event, push: &[u8]) -> Self {
        let (class, head) = (event.body.kind().class(), Some(Head::of(event)));
        let frame = Arc::new(Frame::new(push));
        Self { seq: event.seq, class, head, frame, calls_everyone: None, former_member: None }
    }

    pub(super) fn stored(event: &StoredEvent) -> Self {
        let frame = Arc::new(Frame::new(&event.push));
        let head = Some(Head { seq: event.seq, kind: event.kind, by: event.by });
        Self { seq: event.seq, class: event.kind.class(), head, frame, calls_everyone: None, former_member: None }
    }

    pub(super) fn is(&self, kind: EventKind) -> bool {
        self.head.is_some_and(|head| head.kind == kind)
    }

    /// The message that it changes.
    pub(super) fn target(&self) -> Option<Seq> {
        Event::decode(self.frame.payload()).ok()?.target()
    }

    /// Whether this is a retention cut that removes events after `cursor`.
    pub(super) fn cuts_after(&self, cursor: Seq) -> bool {
        let event = self.is(EventKind::MessagesPurged).then(|| Event::decode(&self.frame.payload_bytes()).ok());
        event.flatten().and_then(|event| event.body.cut()).is_some_and(|to| to > cursor)
    }

    /// Whether it has a title, a setting, a reason or an emoji's name. An edit, a move or an erasure may rewrite those
    /// in the store without an event in this room, so they are never replayed from memory.
    pub(super) fn may_be_rewritten(&self) -> bool {
        let has = |part: &[u8]| self.frame.payload().windows(part.len()).any(|bytes| bytes == part);
        match self.head.map(|head| head.kind) {
            Some(EventKind::ThreadCreated | EventKind::RoomUpdated) => true,
            Some(EventKind::MessageDeleted | EventKind::MemberRemoved) => has(br#""reason":""#),
            Some(EventKind::ReactionAdded | EventKind::ReactionRemoved) => has(br#""emoji":":"#),
            _ => false,
        }
    }

    /// Whether it deletes messages.
    pub(super) fn deletes(&self) -> bool {
        self.head.is_some_and(|head| head.kind.deletes())
    }
}

/// Redacts the messages in `past` that `deletions` delete, so that later followers do not receive their text.
pub(super) fn redact_deleted<'a>(past: &mut VecDeque<Delivery>, deletions: impl Iterator<Item = &'a Delivery>) {
    let read = |delivery: &Delivery| Event::decode(delivery.frame.payload()).ok();
    let deletions: Vec<Event> = deletions.filter(|delivery| delivery.deletes()).filter_map(read).collect();
    if deletions.is_empty() {
        return;
    }
    for delivery in past {
        if let Some(left) = redaction::redact(delivery.frame.payload(), &deletions) {
            delivery.frame = Arc::new(Frame::new(&left));
        }
    }
}
