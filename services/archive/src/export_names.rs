//! Archive ids for messages and threads that were written here rather than imported.
//!
//! A message is `hub:ROOM:SEQ`, with the seq padded to ten digits so that a room's ids sort in message order; a
//! thread is `hub:ROOM`.

use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq},
};
use hubbub_storage::{Store, refusal::store_refusal};

const PREFIX: &str = "hub:";
/// Maximum number of moves followed from a message's id to its current position.
pub(crate) const MOVES_MAX: usize = 16;

/// The id of a message.
#[must_use]
pub fn message(room: RoomId, seq: Seq) -> String {
    format!("{PREFIX}{room}:{:010}", seq.0)
}

/// The id of a thread.
#[must_use]
pub fn thread(room: RoomId) -> String {
    format!("{PREFIX}{room}")
}

/// The room and seq in the id of a message.
#[must_use]
pub fn parse_message(id: &str) -> Option<(RoomId, Seq)> {
    let (room, seq) = id.strip_prefix(PREFIX)?.split_once(':')?;
    let (room, seq) = (room.parse().ok()?, Seq(seq.parse().ok()?));
    (message(room, seq) == id).then_some((room, seq))
}

/// The position of the message with that id, if it was written in this community.
///
/// # Errors
/// `unavailable`.
pub async fn find(store: &dyn Store, community: CommunityId, id: &str) -> Result<Option<(RoomId, Seq)>, Refusal> {
    let Some((room, seq)) = parse_message(id) else { return Ok(None) };
    let facts = store.room(room).await.map_err(|error| store_refusal(&error))?;
    if facts.is_none_or(|facts| facts.community != Some(community)) {
        return Ok(None);
    }
    let message = store.message(room, seq).await.map_err(|error| store_refusal(&error))?;
    let ours = message.is_some_and(|message| message.imported.is_none());
    Ok(ours.then_some((room, seq)))
}

/// The source id of a user or a room of this installation.
#[must_use]
pub fn source(id: &dyn std::fmt::Display) -> String {
    format!("{PREFIX}{id}")
}

/// The raw id in such a source id.
#[must_use]
pub fn parse_source(source: &str) -> Option<u64> {
    source.strip_prefix(PREFIX)?.parse().ok().map(RoomId::raw)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_ids_round_trip_and_sort_by_seq() {
        let room = RoomId::from_raw(7);
        assert_eq!(parse_message(&message(room, Seq(12))), Some((room, Seq(12))));
        assert!(message(room, Seq(9)) < message(room, Seq(10)));
        for other in ["fcc:1", "hub:0000000000007", "hub:0000000000007:12", "hub:x:0000000012"] {
            assert_eq!(parse_message(other), None, "{other}");
        }
    }
}
