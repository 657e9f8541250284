//! An event of a room, as it was received.

use bytes::Bytes;
use hubbub_protocol::{
    event::{Event, EventError},
    ids::{RoomId, Seq},
    time::Timestamp,
};
use serde::Deserialize;

/// A received event: its position, its bytes, and its parsed form unless it is from a later version.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct RoomEvent {
    pub(crate) room: RoomId,
    pub(crate) seq: Seq,
    pub(crate) event: Option<Box<Event>>,
    pub(crate) json: Bytes,
}

#[derive(Deserialize)]
struct EventPlace {
    room: RoomId,
    seq: Seq,
}

#[derive(Deserialize)]
struct EventTime {
    ts: Timestamp,
}

impl RoomEvent {
    /// When it happened.
    pub(crate) fn ts(&self) -> Option<Timestamp> {
        let of_a_later_kind = || serde_json::from_slice::<EventTime>(&self.json).ok().map(|time| time.ts);
        self.event.as_ref().map(|event| event.ts).or_else(of_a_later_kind)
    }

    /// Parses a push; `None` when even its position is unreadable.
    pub(crate) fn read(json: Bytes) -> Option<Self> {
        match Event::decode(&json) {
            Ok(event) => Some(Self { room: event.room, seq: event.seq, event: Some(Box::new(event)), json }),
            Err(EventError::Kind(_) | EventError::Json(_)) => {
                let EventPlace { room, seq } = serde_json::from_slice(&json).ok()?;
                Some(Self { room, seq, event: None, json })
            }
        }
    }
}
