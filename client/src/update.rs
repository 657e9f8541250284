//! Updates for the application, in display order.

use bytes::Bytes;
use hubbub_protocol::{
    error::Refusal,
    event::Event,
    ids::{RoomId, Seq},
    push::Push,
};
use tokio::sync::mpsc;

/// An update for the application.
#[derive(Debug, Clone, PartialEq)]
pub enum Update {
    /// An event of a followed room, with its raw bytes. Events arrive once, in order and without gaps.
    Event(Box<Event>, Bytes),
    /// An event of a kind that a later version added. It is delivered in order like any other.
    LaterEvent {
        room: RoomId,
        /// Its position in the room.
        seq: Seq,
        /// Its push, as JSON.
        json: Bytes,
    },
    /// These events are gone from the room's log (its retention has passed); what follows comes as usual.
    Lost {
        room: RoomId,
        /// The first lost event.
        from: Seq,
        /// The last lost event.
        to: Seq,
    },
    /// A restore from a backup has taken away events that were seen. Forget what is beyond `head`; the next event is the
    /// one after it, also where the log has grown again since.
    Rewound {
        room: RoomId,
        /// The newest seq that survived.
        head: Seq,
    },
    /// The room is no longer followed, because the node refused access.
    Unfollowed { room: RoomId, refusal: Refusal },
    /// Typing, presence, unread and other pushes that are not logged.
    Push(Push),
    /// Connected, for the first time or again.
    Connected,
    /// The connection was lost; the client reconnects automatically.
    Disconnected,
    /// The client has ended, with this close code. Nothing more comes.
    Ended(u16),
}

/// The ordered stream of updates. Once 1,024 are unread, the connection stalls and the node closes it as too slow,
/// but nothing is lost. Drop this to ignore updates.
#[derive(Debug)]
pub struct Updates(pub(crate) mpsc::Receiver<Update>);

impl Updates {
    /// The next update; `None` once the client has ended or was dropped.
    pub async fn next(&mut self) -> Option<Update> {
        self.0.recv().await
    }
}
