//! A change of a room's settings that waits until the end of an import.

use hubbub_protocol::{ids::RoomId, rest::UpdateRoom};
use hubbub_storage::Effect;

/// A change that is applied to a room at the end.
#[derive(Debug)]
pub(super) struct Change {
    pub(super) room: RoomId,
    pub(super) change: Option<UpdateRoom>,
    /// The number of its line.
    pub(super) line: u64,
    /// The records that mark it as applied.
    pub(super) records: Vec<Effect>,
}
