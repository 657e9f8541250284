//! The events of a room's log, which are stored, sent and applied in one form.
//!
//! An event is stored as its push: the JSON object sent to subscribers. History and fan-out therefore copy bytes
//! without transcoding. A deleted message's events keep their positions and lose their text ([`redaction`]).
//!
//! # Invariants
//!
//! * `Event::decode(&event.encode()) == event` for every event, of every kind.
//! * A kind's number and name never change once assigned.

mod body;
mod class;
mod content;
mod error;
mod head;
mod own_words;
pub mod redaction;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

pub use self::error::EventError;
pub use self::{
    body::{EventBody, EventKind},
    class::EventClass,
    content::{Forwarded, Imported, MessageContent, Moved, MovedMessage},
    head::Head,
};
use crate::{
    ids::{MessageKey, RoomId, Seq, UserId},
    time::Timestamp,
};

/// One durable change of a room.
#[derive(Debug, Clone, PartialEq)]
pub struct Event {
    pub room: RoomId,
    /// Its position in the room's log.
    pub seq: Seq,
    /// When the owner of the room received it.
    pub ts: Timestamp,
    /// Who did it.
    pub by: UserId,
    /// For `message.created`, the client's key.
    pub key: Option<MessageKey>,
    /// What happened.
    pub body: EventBody,
}

#[derive(Serialize)]
struct PushOut<'a> {
    ev: &'static str,
    room: RoomId,
    seq: Seq,
    ts: Timestamp,
    r#type: &'static str,
    by: UserId,
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<MessageKey>,
    data: &'a EventBody,
}

#[derive(Deserialize)]
struct PushIn<'a> {
    room: RoomId,
    seq: Seq,
    ts: Timestamp,
    #[serde(borrow)]
    r#type: std::borrow::Cow<'a, str>,
    by: UserId,
    #[serde(default)]
    key: Option<MessageKey>,
    #[serde(borrow)]
    data: &'a RawValue,
}

impl Event {
    /// The push, as it is stored and sent.
    #[must_use]
    pub fn encode(&self) -> Bytes {
        let push = PushOut {
            ev: "room",
            room: self.room,
            seq: self.seq,
            ts: self.ts,
            r#type: self.body.kind().as_str(),
            by: self.by,
            key: self.key,
            data: &self.body,
        };
        Bytes::from(serde_json::to_vec(&push).expect("an event has string keys and no failing parts"))
    }

    /// Decodes a push.
    ///
    /// # Errors
    /// [`EventError`]: the bytes are not one of our events, or the kind is from a later version.
    pub fn decode(push: &[u8]) -> Result<Self, EventError> {
        let PushIn { room, seq, ts, r#type, by, key, data } = serde_json::from_slice(push)?;
        Ok(Self { room, seq, ts, by, key, body: EventBody::decode(&r#type, data.get())? })
    }

    /// The message this event changes, for kinds that change one.
    #[must_use]
    pub const fn target(&self) -> Option<Seq> {
        self.body.target()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        emoji::Emoji,
        ids::{EntryId, RoleId},
        text::Mentions,
    };

    fn event(body: EventBody) -> Event {
        Event {
            room: RoomId::from_raw(5),
            seq: Seq(1042),
            ts: Timestamp(1_795_435_200_007),
            by: UserId::from_raw(9),
            key: None,
            body,
        }
    }

    #[test]
    fn message_is_stored_as_documented_push() {
        let created =
            MessageContent { text: "hi **all**".into(), reply_to: Some(Seq(1040)), ..MessageContent::default() };
        let key = MessageKey(uuid::Uuid::from_u128(1));
        let event = Event { key: Some(key), ..event(EventBody::MessageCreated(Box::new(created))) };
        let expected = concat!(
            r#"{"ev":"room","room":"0000000000005","seq":1042,"ts":"2026-11-23T12:00:00.007Z","#,
            r#""type":"message.created","by":"0000000000009","key":"00000000-0000-0000-0000-000000000001","#,
            r#""data":{"text":"hi **all**","reply_to":1040,"files":[],"#,
            r#""mentions":{"users":[],"roles":[],"everyone":false}}}"#
        );
        assert_eq!(std::str::from_utf8(&event.encode()).expect("JSON"), expected);
        assert_eq!(Event::decode(expected.as_bytes()).expect("our own form"), event);
    }

    #[test]
    fn every_kind_round_trips() {
        let (user, target) = (UserId::from_raw(3), Seq(7));
        let emoji = Emoji::parse("👍").expect("an emoji");
        let changed: serde_json::Map<_, _> = [("topic".to_owned(), "new".into())].into_iter().collect();
        let bodies = [
            EventBody::MessageCreated(Box::default()),
            EventBody::MessageEdited { target, text: "b\n\"".into(), mentions: Mentions::default() },
            EventBody::MessageDeleted { target, reason: Some("spam".into()), moved_to: None },
            EventBody::MessagesPurged { user: Some(user), from: Seq(1), to: Seq(2) },
            EventBody::ReactionAdded { target, emoji: emoji.clone(), count: Some(3) },
            EventBody::ReactionRemoved { target, emoji },
            EventBody::MessagePinned { target },
            EventBody::MessageUnpinned { target },
            EventBody::ThreadCreated { target, room: RoomId::from_raw(6), title: "t".into() },
            EventBody::MemberJoined { user },
            EventBody::MemberLeft { user },
            EventBody::MemberRemoved { user, reason: None, by: user },
            EventBody::MemberUpdated { user, roles: vec!["a".into()] },
            EventBody::RoomUpdated { changed: changed.clone() },
            EventBody::RoomCreated {
                room: RoomId::from_raw(6),
                name: "n".into(),
                kind: crate::room::RoomKind::Text,
            },
            EventBody::RoomDeleted { room: RoomId::from_raw(6), name: "n".into() },
            EventBody::CommunityUpdated { changed },
            EventBody::InviteUpdated { code: "c".into(), revoked: true },
            EventBody::RoleUpdated { role: RoleId::from_raw(4), deleted: false },
            EventBody::OverwritesUpdated { room: None, category: Some("staff".into()) },
            EventBody::MemberBanned { user, reason: Some("spam".into()), until: None },
            EventBody::MemberUnbanned { user },
            EventBody::MemberTimedOut { user, reason: None, until: Some(Timestamp(5)) },
            EventBody::AutomodUpdated { rule: EntryId::from_raw(8), deleted: true },
            EventBody::PollVoted { target: Seq(3), answers: vec![1], counts: vec![0, 1], voters: 1 },
            EventBody::PollClosed { target: Seq(3) },
            EventBody::MessageCompleted { target: Seq(3), text: "at dusk".into(), files: Vec::new() },
            EventBody::FileUpdated {
                target: Seq(3),
                file: crate::ids::FileId::from_raw(4),
                state: crate::attachment::FileState::Ready,
                size: 5,
            },
            EventBody::FileRemoved {
                target: Seq(3),
                file: crate::ids::FileId::from_raw(4),
                reason: "infected".into(),
            },
        ];
        assert_eq!(bodies.len(), EventKind::ALL.len(), "a kind is missing from this test");
        for body in bodies {
            let event = event(body);
            assert_eq!(EventKind::from_number(event.body.kind() as u8), Some(event.body.kind()));
            assert_eq!(Event::decode(&event.encode()).expect("our own form"), event);
        }
    }

    #[test]
    fn invalid_bytes_fail_without_panic() {
        for bytes in [&b""[..], b"{}", b"\xff\xfe", br#"{"ev":"room"}"#] {
            assert!(Event::decode(bytes).is_err());
        }
    }
}
