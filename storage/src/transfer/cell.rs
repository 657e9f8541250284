//! One value of a row, in either kind of store.

use sha2::{Digest as _, Sha256};
use sqlx::{Row, postgres::PgRow, sqlite::SqliteRow};
use uuid::Uuid;

use crate::sql::columns::Columns;

/// One value of a row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Cell {
    Number(Option<i64>),
    Text(Option<String>),
    Bytes(Option<Vec<u8>>),
    Key(Option<Uuid>),
    Flag(bool),
}

impl Cell {
    pub(crate) fn bytes(&self) -> usize {
        match self {
            Self::Text(Some(text)) => text.len(),
            Self::Bytes(Some(bytes)) => bytes.len(),
            _ => 8,
        }
    }

    /// Feeds an unambiguous encoding of the value to `hash`.
    pub(super) fn feed(&self, hash: &mut Sha256) {
        let mut feed = |kind: u8, bytes: Option<&[u8]>| {
            let length = bytes.map_or(u64::MAX, |bytes| bytes.len() as u64);
            hash.update([kind]);
            hash.update(length.to_le_bytes());
            hash.update(bytes.unwrap_or_default());
        };
        match self {
            Self::Number(number) => feed(1, number.map(i64::to_le_bytes).as_ref().map(<[u8; 8]>::as_slice)),
            Self::Text(text) => feed(2, text.as_deref().map(str::as_bytes)),
            Self::Bytes(bytes) => feed(3, bytes.as_deref()),
            Self::Key(key) => feed(4, key.as_ref().map(|key| key.as_bytes().as_slice())),
            Self::Flag(flag) => feed(5, Some(&[u8::from(*flag)])),
        }
    }
}

/// A row that can also return its UUID keys.
pub(super) trait Cells: Columns {
    fn key(&self, at: usize) -> Option<Uuid>;
}

impl Cells for SqliteRow {
    fn key(&self, at: usize) -> Option<Uuid> {
        self.maybe_bytes(at).and_then(|bytes| Uuid::from_slice(bytes).ok())
    }
}

impl Cells for PgRow {
    fn key(&self, at: usize) -> Option<Uuid> {
        self.get(at)
    }
}
