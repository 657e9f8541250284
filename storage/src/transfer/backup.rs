//! A store in one file: all rows as they were at one moment, whichever store they come from and go to.
//!
//! # Format
//!
//! | part | bytes |
//! |---|---|
//! | mark | `hubbub backup 1` and a line feed: the number is the version of this format |
//! | frames | kind (1), length of the content (4), content |
//!
//! Numbers are unsigned and little-endian. The frames, in their order:
//!
//! | kind | how many | content |
//! |---|---|---|
//! | `H` | 1 | [`Header`] as JSON: who made it, when, of which store and schema, and the tables with their columns |
//! | `R` | any | number of the table in the header (2), number of rows (4), the rows, as `transfer/packed.rs` says |
//! | `D` | one or more a table | the same for its digests: room (0 where it has none), rows, XOR of their SHA-256 |
//! | `E` | 1 | how many rows there are (8): a file without it is cut short |
//!
//! Who keeps it in a file packs it with gzip, whose sums find a byte that was changed; the digests find a row.
//!
//! # Invariants
//!
//! * All rows are of one moment: one read transaction of the embedded store, one snapshot of PostgreSQL.
//! * Writers are not held up. SQLite's own online backup would begin anew whenever somebody writes; a reader only keeps
//!   the journal from being begun anew, which therefore grows by what is sent meanwhile.
//! * Memory does not grow with the store, but for some 100 bytes a room.
//! * Nothing that a file holds makes the reader panic or take more memory than [`frame::CONTENT_BYTES_MAX`] allows for.
//!
//! # Failure
//!
//! A [`Flaw`] says what is wrong with the file and what to do; what was begun with it is undone.

pub mod frame;
mod read;
mod restore;
mod unopened;
mod write;

#[cfg(test)]
mod tests;

use std::io;

use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize};

pub use restore::{RestoreSummary, RestoreTarget, SecretChange, restore, unfinished};
pub use write::{BackupInfo, Snapshot, UnfinishedBackup};

use crate::{
    postgres, sqlite,
    transfer::{TransferError, shape::Shape},
};

/// The schemas that stores have; a release changes both together.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schemas {
    /// That of the embedded store.
    pub sqlite: usize,
    /// That of PostgreSQL.
    pub postgres: usize,
}

impl Schemas {
    /// Those of this release.
    pub const KNOWN: Self = Self { sqlite: sqlite::SCHEMA_VERSION, postgres: postgres::SCHEMA_VERSION };

    /// Whether this release knows them.
    const fn are_known(self) -> bool {
        self.sqlite <= Self::KNOWN.sqlite && self.postgres <= Self::KNOWN.postgres
    }
}

/// What a backup says of itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// Version of Hubbub that made it.
    pub hubbub: String,
    /// The moment that it holds.
    pub cut: Timestamp,
    /// Store that it was made of: `sqlite` or `postgres`.
    pub store: String,
    /// Rows of all tables.
    pub rows: u64,
    /// Messages and other events among them.
    pub events: u64,
    /// `store.shard_bits` of the node; a store keeps what it began with.
    pub shard_bits: u8,
    /// How the node was set, as a configuration file without passwords.
    pub settings: String,
    /// The schemas of that release.
    pub schema: Schemas,
    /// The tables.
    tables: Vec<Shape>,
}

/// What is wrong with a backup: words that follow the name of the file.
#[derive(Debug, thiserror::Error)]
pub enum Flaw {
    /// Something else.
    #[error(
        "is no backup of Hubbub, or its beginning is damaged: `hubbub backup list` shows the backups of a folder"
    )]
    NoBackup,
    /// Of a later release.
    #[error("was made by a newer version of Hubbub{0}: install that one, and restore with it")]
    Newer(String),
    /// The end is missing.
    #[error("is cut short: copy it again from where it was made, or take another backup")]
    CutShort,
    /// The last part of a sealed one does not open: nobody can tell what became of it.
    #[error("is cut short or damaged: copy it again from where it was made, or take another backup")]
    CutShortOrDamaged,
    /// Some bytes are not what they were.
    #[error("is damaged ({0}): copy it again from where it was made, or take another backup")]
    Damaged(&'static str),
    /// The system cannot read it.
    #[error("cannot be read: {0}")]
    Unread(#[source] io::Error),
}

/// The cause of an `UnexpectedEof` that may as well be a change: the last part of a sealed backup does not open.
#[derive(Debug, thiserror::Error)]
#[error("the last sealed part is cut or was changed")]
pub struct UnfitEnd;

impl From<io::Error> for Flaw {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::UnexpectedEof if error.get_ref().is_some_and(|cause| cause.is::<UnfitEnd>()) => {
                Self::CutShortOrDamaged
            }
            io::ErrorKind::UnexpectedEof => Self::CutShort,
            io::ErrorKind::InvalidData | io::ErrorKind::InvalidInput => Self::Damaged("its sums do not fit"),
            _ => Self::Unread(error),
        }
    }
}

/// Why nothing was restored.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    /// The backup is at fault.
    #[error(transparent)]
    Backup(#[from] Flaw),
    /// The store is.
    #[error(transparent)]
    Store(#[from] TransferError),
}
