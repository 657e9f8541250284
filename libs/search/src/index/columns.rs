//! Columnar access to the metadata of indexed messages.

use std::{fmt, sync::Arc};

use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};
use tantivy::{
    DocId, SegmentReader,
    columnar::{Column, ColumnValues},
};

use crate::conditions::Facts;

/// The columns of a segment. Every message has exactly one value in each but the last.
pub(super) struct Columns {
    room: Arc<dyn ColumnValues<u64>>,
    seq: Arc<dyn ColumnValues<u64>>,
    scope: Arc<dyn ColumnValues<u64>>,
    conversation: Arc<dyn ColumnValues<u64>>,
    ts: Arc<dyn ColumnValues<i64>>,
    by: Arc<dyn ColumnValues<u64>>,
    attributes: Arc<dyn ColumnValues<u64>>,
    /// `None` if the segment has no mentions.
    mentions: Option<Column<u64>>,
}

impl fmt::Debug for Columns {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Columns").field("newest", &self.newest()).finish_non_exhaustive()
    }
}

impl Columns {
    pub(super) fn open(segment: &SegmentReader) -> tantivy::Result<Self> {
        let columns = segment.fast_fields();
        let column = |name| columns.u64(name).map(|column| column.values);
        Ok(Self {
            room: column("room")?,
            seq: column("seq")?,
            scope: column("scope")?,
            conversation: column("conversation")?,
            ts: columns.i64("ts")?.values,
            by: column("by")?,
            attributes: column("attributes")?,
            mentions: columns.column_opt("mentions")?,
        })
    }

    /// When the newest message was sent.
    pub(super) fn newest(&self) -> Timestamp {
        Timestamp(self.ts.max_value())
    }

    pub(super) const fn row(&self, doc: DocId) -> Row<'_> {
        Row { columns: self, doc }
    }
}

/// A message of a segment.
#[derive(Debug, Clone, Copy)]
pub(super) struct Row<'a> {
    columns: &'a Columns,
    doc: DocId,
}

impl Row<'_> {
    /// The thread that the message started, or else its own room.
    pub(super) fn conversation(&self) -> RoomId {
        RoomId::from_raw(self.columns.conversation.get_val(self.doc))
    }
}

impl Facts for Row<'_> {
    fn room(&self) -> RoomId {
        RoomId::from_raw(self.columns.room.get_val(self.doc))
    }
    fn seq(&self) -> Seq {
        Seq(self.columns.seq.get_val(self.doc))
    }
    fn scope(&self) -> RoomId {
        RoomId::from_raw(self.columns.scope.get_val(self.doc))
    }
    fn ts(&self) -> Timestamp {
        Timestamp(self.columns.ts.get_val(self.doc))
    }
    fn by(&self) -> UserId {
        UserId::from_raw(self.columns.by.get_val(self.doc))
    }
    fn attributes(&self) -> u64 {
        self.columns.attributes.get_val(self.doc)
    }
    fn mentions(&self, whom: u64) -> bool {
        self.columns.mentions.as_ref().is_some_and(|column| column.values_for_doc(self.doc).any(|id| id == whom))
    }
}
