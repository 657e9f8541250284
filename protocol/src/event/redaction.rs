//! Removes the text of deleted messages from events.
//!
//! The text is in the event that created the message, in its edits, and in the title of its thread, which is the start of
//! the text by default. After the deletion these events stay in the log without their text; applying them still gives the
//! same deleted message.

use bytes::Bytes;

use super::{Event, EventBody, EventKind, Head};
use crate::text::Mentions;

impl EventKind {
    /// Whether events of this kind delete messages.
    #[must_use]
    pub const fn deletes(self) -> bool {
        matches!(self, Self::MessageDeleted | Self::MessagesPurged)
    }

    /// Whether events of this kind contain text of a message.
    #[must_use]
    pub const fn has_text(self) -> bool {
        matches!(self, Self::MessageCreated | Self::MessageEdited | Self::MessageCompleted | Self::ThreadCreated)
    }
}

impl Event {
    /// Whether this event deleted the text in `other`, of the same room.
    #[must_use]
    pub fn deletes_text_of(&self, other: &Self) -> bool {
        let message = match other.body {
            EventBody::MessageCreated(_) => other.seq,
            EventBody::MessageEdited { target, .. }
            | EventBody::MessageCompleted { target, .. }
            | EventBody::ThreadCreated { target, .. } => target,
            _ => return false,
        };
        match &self.body {
            EventBody::MessageDeleted { target, .. } => *target == message && self.seq > message,
            // Only authors edit messages; the event of a thread does not name the author of its message.
            EventBody::MessagesPurged { user, from, to } => {
                let by = (other.body.kind() != EventKind::ThreadCreated).then_some(other.by);
                other.seq < self.seq && (*from..=*to).contains(&message) && (user.is_none() || *user == by)
            }
            _ => false,
        }
    }

    /// The same event without text, files and mentions.
    #[must_use]
    pub fn redacted(mut self) -> Self {
        match &mut self.body {
            EventBody::MessageCreated(created) => {
                clear_words(&mut created.text);
                created.files.clear();
                (created.poll, created.forwarded) = (None, None);
                created.mentions = Mentions::default();
            }
            EventBody::MessageEdited { text, mentions, .. } => {
                text.clear();
                *mentions = Mentions::default();
            }
            EventBody::MessageCompleted { text, files, .. } => {
                text.clear();
                files.clear();
            }
            EventBody::ThreadCreated { title, .. } => title.clear(),
            _ => {}
        }
        self
    }
}

/// Empties the text of a deleted message. Whitespace-only text is kept, so that an export matches its archive.
pub(crate) fn clear_words(text: &mut String) {
    if !text.trim().is_empty() {
        text.clear();
    }
}

/// The push without its text, if one of `deletions` deleted it; `None` if the push stays as it is.
#[must_use]
pub fn redact(push: &[u8], deletions: &[Event]) -> Option<Bytes> {
    let head = Head::read(push).filter(|head| head.kind.has_text())?;
    let may_be = |deletion: &&Event| match deletion.body {
        // Only `message.created` has the message's own seq.
        EventBody::MessageDeleted { target, .. } => head.kind != EventKind::MessageCreated || target == head.seq,
        _ => true,
    };
    let mut deletions = deletions.iter().filter(may_be).peekable();
    deletions.peek()?;
    let event = Event::decode(push).ok()?;
    deletions.any(|deletion| deletion.deletes_text_of(&event)).then(|| event.redacted().encode())
}

/// Redacts those pushes of one room whose text others among them deleted; in any order.
pub fn redact_deleted<'a>(pushes: impl Iterator<Item = &'a mut Bytes>) {
    let pushes: Vec<&mut Bytes> = pushes.collect();
    let deletes = |push: &&&mut Bytes| Head::read(push).is_some_and(|head| head.kind.deletes());
    let deletions: Vec<Event> = pushes.iter().filter(deletes).filter_map(|push| Event::decode(push).ok()).collect();
    if !deletions.is_empty() {
        for push in pushes {
            if let Some(left) = redact(push, &deletions) {
                *push = left;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        event::MessageContent,
        ids::{RoomId, Seq, UserId},
        message::MessageState,
        time::Timestamp,
    };

    const ADA: UserId = UserId::from_raw(1);
    const BOB: UserId = UserId::from_raw(2);

    fn log(bodies: Vec<(UserId, EventBody)>) -> Vec<Event> {
        let event = |(seq, (by, body))| Event {
            room: RoomId::from_raw(5),
            seq: Seq(seq),
            ts: Timestamp(1_000),
            by,
            key: None,
            body,
        };
        (1..).zip(bodies).map(event).collect()
    }

    fn created(text: &str) -> EventBody {
        let (text, mentions) = (text.to_owned(), Mentions::of(text));
        EventBody::MessageCreated(Box::new(MessageContent {
            text,
            mentions,
            reply_to: Some(Seq(1)),
            ..MessageContent::default()
        }))
    }

    fn edited(target: u64, text: &str) -> EventBody {
        EventBody::MessageEdited { target: Seq(target), text: text.into(), mentions: Mentions::of(text) }
    }

    /// Redacts a log. Returns the seqs of the emptied events, and the resulting messages.
    fn left(events: &[Event]) -> (Vec<u64>, Vec<MessageState>) {
        let mut pushes: Vec<Bytes> = events.iter().map(Event::encode).collect();
        redact_deleted(pushes.iter_mut());
        let left: Vec<Event> = pushes.iter().map(|push| Event::decode(push).expect("our own form")).collect();
        let redacted = events.iter().zip(&left).filter(|(before, after)| before != after);
        let fold = |events: &[Event]| {
            let mut states: Vec<MessageState> = events.iter().filter_map(MessageState::begin).collect();
            events.iter().for_each(|event| states.iter_mut().for_each(|state| state.apply(event)));
            states
        };
        assert_eq!(fold(events), fold(&left), "whoever folds them ends with the same messages");
        (redacted.map(|(event, _)| event.seq.0).collect(), fold(&left))
    }

    #[test]
    fn deletion_keeps_events_but_redacts_text() {
        let (target, room) = (Seq(1), RoomId::from_raw(6));
        let events = log(vec![
            (ADA, created("my password is @everyone")),
            (BOB, created("yours?")),
            (ADA, edited(1, "my passwort")),
            (BOB, edited(2, "yours!")),
            (BOB, EventBody::ThreadCreated { target, room, title: "my passwort".into() }),
            (ADA, EventBody::MessageDeleted { target, reason: None, moved_to: None }),
        ]);
        let (redacted, messages) = left(&events);
        assert_eq!(redacted, [1, 3, 5]);
        assert_eq!((messages[0].reply_to, messages[1].text.as_str()), (Some(Seq(1)), "yours!"));
    }

    #[test]
    fn purge_redacts_only_deleted_messages() {
        let purge = |user| EventBody::MessagesPurged { user, from: Seq(1), to: Seq(9) };
        let talk = |user| {
            vec![
                (ADA, created("one")),
                (BOB, created("two")),
                (ADA, edited(1, "1")),
                (BOB, purge(user)),
                (ADA, created("new")),
            ]
        };
        assert_eq!(left(&log(talk(None))).0, [1, 2, 3]);
        assert_eq!(left(&log(talk(Some(ADA)))).0, [1, 3]);
    }
}
