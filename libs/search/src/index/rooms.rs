//! Lists the indexed rooms and threads, so that deleted ones can be removed.

use std::collections::{BTreeMap, BTreeSet};

use hubbub_protocol::ids::RoomId;
use tantivy::{
    DocSet as _, TERMINATED,
    schema::{Field, IndexRecordOption},
};

use super::Segments;
use crate::{conditions::Facts as _, document::Key, tail::Tail};

/// The rooms in the index and the tail.
#[derive(Debug, Default)]
pub(crate) struct IndexedRooms {
    /// Rooms and threads with messages.
    pub(crate) with_messages: BTreeSet<RoomId>,
    /// Threads whose title is indexed, each with the message that began it.
    pub(crate) with_titles: BTreeMap<RoomId, Key>,
}

impl IndexedRooms {
    pub(crate) fn of(segments: &Segments, tail: &Tail) -> tantivy::Result<Self> {
        let mut rooms = Self::default();
        segments.each_room(segments.fields.room, |room, _| rooms.with_messages.extend([room]))?;
        segments.each_room(segments.fields.titled, |thread, key| rooms.with_titles.extend([(thread, key)]))?;
        for document in tail.documents() {
            rooms.with_messages.insert(document.key.0);
            rooms.with_titles.extend(document.has_title.then_some((document.conversation, document.key)));
        }
        Ok(rooms)
    }
}

impl Segments {
    /// Calls `found` with each room in `field` and one of its messages, unless all of them are deleted.
    fn each_room(&self, field: Field, mut found: impl FnMut(RoomId, Key)) -> tantivy::Result<()> {
        for (segment, columns) in self.searcher.segment_readers().iter().zip(&self.columns) {
            let index = segment.inverted_index(field)?;
            let mut terms = index.terms().stream()?;
            while let Some((term, info)) = terms.next() {
                let Ok(id) = <[u8; 8]>::try_from(term) else { continue };
                let mut messages = index.read_postings_from_terminfo(info, IndexRecordOption::Basic)?;
                while messages.doc() != TERMINATED && segment.is_deleted(messages.doc()) {
                    messages.advance();
                }
                if messages.doc() != TERMINATED {
                    let row = columns.row(messages.doc());
                    found(RoomId::from_raw(u64::from_be_bytes(id)), (row.room(), row.seq()));
                }
            }
        }
        Ok(())
    }
}
