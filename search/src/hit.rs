//! A message that a search has found.

use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

/// Most hits of one answer; the second ranking looks at so many.
pub const HITS_MAX: usize = 1_000;

/// A message that matches.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Hit {
    /// Its room.
    pub room: RoomId,
    /// Its place there.
    pub seq: Seq,
    /// The room whose members may read it.
    pub scope: RoomId,
    /// When it was sent.
    pub ts: Timestamp,
    /// Its author.
    pub by: UserId,
    /// How well it matches, against the other hits of this answer; 0 when the newest come first.
    pub score: f32,
}
