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

mod error;
pub mod frame;
mod header;
mod read;
mod restore;
mod source;
mod unopened;
mod write;

#[cfg(test)]
mod tests;

use crate::transfer::shape::Shape;

pub use self::error::{Flaw, RestoreError, UnfitEnd};
pub use self::header::{Header, Schemas};
pub use super::connection::SecretChange;
pub use restore::{RestoreSummary, RestoreTarget, restore, unfinished};
pub use source::BackupSource;
pub use write::{BackupInfo, Snapshot, UnfinishedBackup};
