//! A message's id in an export, and its place among the lines.

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq},
    message::MessageState,
};

use super::exporter::Exporter;
use crate::{
    export_names::{self, MOVES_MAX},
    line::Line,
    refusals::or_unavailable,
};

impl Exporter {
    /// A moved message keeps its original id, so that it is not duplicated where an earlier export was imported.
    pub(super) async fn id_of(&self, message: &MessageState) -> Result<String, Refusal> {
        if let Some(imported) = &message.imported {
            return Ok(imported.id.clone());
        }
        let (mut room, mut seq, mut moved) = (message.room, message.seq, message.moved);
        for _ in 0..MOVES_MAX {
            // A re-import into this community recognises only rooms that still exist.
            let Some(from) = moved.filter(|from| self.rooms.contains_key(&from.room)) else { break };
            let Some(earlier) = or_unavailable(self.store.message(from.room, from.seq).await)? else { break };
            (room, seq, moved) = (earlier.room, earlier.seq, earlier.moved);
        }
        Ok(export_names::message(room, seq))
    }

    pub(super) async fn id_at(&self, room: RoomId, seq: Seq) -> Result<String, Refusal> {
        match or_unavailable(self.store.message(room, seq).await)? {
            Some(message) => self.id_of(&message).await,
            None => Ok(export_names::message(room, seq)),
        }
    }

    /// The key that a line is sorted by. In a thread, `first_key` is that of the message that began it.
    pub(super) fn sort_key(&self, message: &MessageState, line: &Line, first_key: &[u8]) -> Vec<u8> {
        let key = if self.is_whole {
            // Messages of one minute in an IRC log have the same time, and only the log has their order.
            let is_reply = self.rooms.get(&message.room).is_some_and(|room| room.parent.is_some());
            let thread = line.thread.as_ref().filter(|_| is_reply).map_or("", String::as_str);
            format!("{}\0{}\0{thread}\0{:020}", line.sortable_time(), line.room, message.seq.0).into_bytes()
        } else {
            [line.ts.as_bytes(), b"\0", line.id.as_bytes()].concat()
        };
        // An import starts a thread with its first line, so an older message moved into the thread must sort after
        // that.
        let is_early = (self.is_whole || message.moved.is_some()) && key.as_slice() < first_key;
        if is_early { [first_key, b"\0", &key].concat() } else { key }
    }
}
