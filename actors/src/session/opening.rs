//! Types for attaching a connection to a session, and for takeover by another node.

use hubbub_protocol::{
    frame::Frame,
    ids::{RoomId, Seq},
    time::Timestamp,
};

use super::snapshot::Snapshot;

/// Maximum duration of a resume attempt, in milliseconds. It queries other nodes and the store for a few seconds each,
/// and its messages may be delayed.
pub(super) const ABANDONED_MAX_MS: u64 = 60_000;

/// The request that opened a connection. The session responds only after attaching it, because the client may then
/// immediately resume elsewhere.
#[derive(Debug)]
pub enum Opening {
    /// A new session, with the answer.
    Identify(Box<Frame>),
    /// An existing session.
    Resume(Resume),
}

#[derive(Debug)]
pub struct Resume {
    /// The request to answer.
    pub re: u32,
    /// When the request arrived.
    pub asked_at: Timestamp,
    /// The session's token, to answer with.
    pub token: String,
    /// The last seq that the client has in each room.
    pub cursors: Vec<(RoomId, Seq)>,
}

/// A session's response to a takeover by another node.
#[derive(Debug)]
pub enum TakeOverOutcome {
    /// The session has ended here, with this snapshot.
    Ended(Snapshot),
    /// The client has abandoned that attempt and is connected here.
    Refused,
}
