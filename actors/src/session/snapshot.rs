//! The saved state that lets a session survive its node.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_protocol::{
    ids::{DeviceId, RoomId},
    op::{Intents, Mode},
};
use serde::{Deserialize, Serialize};

/// A session's subscriptions and settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Snapshot {
    /// The device it signed in from.
    pub device: DeviceId,
    /// What the client wants to be sent.
    pub intents: Intents,
    /// What it follows, and how. Shared with the copy that waits to be written, see
    /// [`Pending::change`](super::snapshots::Pending::change).
    pub rooms: Arc<BTreeMap<RoomId, Mode>>,
}

#[derive(Serialize, Deserialize)]
struct Stored {
    #[serde(rename = "sid")]
    device: DeviceId,
    intents: Vec<String>,
    live: Vec<RoomId>,
    unread: Vec<RoomId>,
}

impl Snapshot {
    /// Encodes the snapshot for the store and for other nodes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let of = |mode| self.rooms.iter().filter(|(_, known)| **known == mode).map(|(room, _)| *room).collect();
        let stored = Stored {
            device: self.device,
            intents: self.intents.names().into_iter().map(str::to_owned).collect(),
            live: of(Mode::Live),
            unread: of(Mode::Unread),
        };
        serde_json::to_vec(&stored).expect("plain data")
    }

    /// Reads a snapshot back; `None` for a form of another version.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let Stored { device, intents, live, unread } = serde_json::from_slice(bytes).ok()?;
        let live = live.into_iter().map(|room| (room, Mode::Live));
        let rooms = live.chain(unread.into_iter().map(|room| (room, Mode::Unread))).collect();
        Some(Self { device, intents: Intents::named(&intents), rooms: Arc::new(rooms) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn snapshot_round_trips() {
        let rooms = [(RoomId::from_raw(1), Mode::Live), (RoomId::from_raw(2), Mode::Unread)];
        let rooms = Arc::new(rooms.into());
        let snapshot = Snapshot { device: DeviceId::from_raw(9), intents: Intents::TYPING, rooms };
        assert_eq!(Snapshot::decode(&snapshot.encode()), Some(snapshot));
        assert_eq!(Snapshot::decode(b"{}"), None);
    }
}
