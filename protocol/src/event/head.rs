//! Parses only the start of a push, for code that forwards it.

use super::{Event, EventKind};
use crate::ids::{Seq, UserId};

/// What comes before `data`: at most about 170 bytes, of which all but the seq have a fixed length.
const HEAD_BYTES: usize = 192;

/// An event's position, kind and author.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Head {
    /// Its position in the room.
    pub seq: Seq,
    pub kind: EventKind,
    /// Who did it.
    pub by: UserId,
}

impl Head {
    /// The head of `event`.
    #[must_use]
    pub const fn of(event: &Event) -> Self {
        Self { seq: event.seq, kind: event.body.kind(), by: event.by }
    }

    /// Reads the head of a push that [`Event::encode`] wrote; `None` for a kind of a later version.
    #[must_use]
    pub fn read(push: &[u8]) -> Option<Self> {
        let head = &push[..push.len().min(HEAD_BYTES)];
        let (seq, head) = value(head, br#""seq":"#, b',')?;
        let (kind, head) = value(head, br#""type":""#, b'"')?;
        let (by, _) = value(head, br#""by":""#, b'"')?;
        Some(Self { seq: Seq(seq.parse().ok()?), kind: EventKind::from_name(kind)?, by: by.parse().ok()? })
    }
}

/// The bytes between `name` and `end`, and what follows.
fn value<'a>(head: &'a [u8], name: &[u8], end: u8) -> Option<(&'a str, &'a [u8])> {
    let at = head.windows(name.len()).position(|window| window == name)? + name.len();
    let length = head[at..].iter().position(|byte| *byte == end)?;
    Some((std::str::from_utf8(&head[at..at + length]).ok()?, &head[at + length..]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        event::{EventBody, MessageContent},
        ids::{MessageKey, RoomId},
        time::Timestamp,
    };

    #[test]
    fn push_head_matches_event_head() {
        let text = r#"","type":"member.left","by":""#;
        for (seq, key) in [(1, None), (u64::MAX, Some(MessageKey(uuid::Uuid::max())))] {
            let created = MessageContent { text: text.into(), ..MessageContent::default() };
            let body = EventBody::MessageCreated(Box::new(created));
            let (room, by) = (RoomId::from_raw(u64::MAX), UserId::from_raw(u64::MAX));
            let event = Event { room, seq: Seq(seq), ts: Timestamp(0), by, key, body };
            assert_eq!(Head::read(&event.encode()), Some(Head::of(&event)));
        }
        for bytes in
            [&b""[..], b"{}", br#"{"seq":1,"type":"#, br#"{"seq":1,"type":"later.kind","by":"0000000000009"}"#]
        {
            assert_eq!(Head::read(bytes), None);
        }
    }
}
