//! A message that a search has found.

use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

/// Maximum hits per response, and the number that the second ranking considers.
pub const HITS_MAX: usize = 1_000;

/// A message that matches.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Hit {
    pub room: RoomId,
    /// Its position in the room.
    pub seq: Seq,
    /// The room whose members may read it.
    pub scope: RoomId,
    /// When it was sent.
    pub ts: Timestamp,
    /// Its author.
    pub by: UserId,
    /// Its relevance relative to the other hits in this response; 0 when sorting by newest.
    pub score: f32,
}
