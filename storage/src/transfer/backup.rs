//! A store in one file: a snapshot of all rows, in the same format for either kind of store.
//!
//! # Format
//!
//! | part | bytes |
//! |---|---|
//! | mark | `hubbub backup 1` and a line feed; the number is the format version |
//! | frames | kind (1), content length (4), content |
//!
//! Numbers are unsigned and little-endian. The frames, in order:
//!
//! | kind | how many | content |
//! |---|---|---|
//! | `H` | 1 | [`Header`] as JSON: creator, time, source store and schema, and the tables with their columns |
//! | `R` | any | table index in the header (2), row count (4), the rows as encoded by `transfer/packed.rs` |
//! | `D` | one or more per table | the same for its digests: room (0 if none), row count, XOR of the rows' SHA-256 |
//! | `F` | one per content of an uploaded file | [`NamedContent`] as JSON |
//! | `B` | any after an `F` | that content's bytes, if the backup includes them |
//! | `E` | 1 | total row count (8); a file without this frame is truncated |
//!
//! A backup saved to a file is compressed with gzip. Its checksums detect a changed byte; the digests detect a
//! changed row.
//!
//! # Invariants
//!
//! * All rows come from one point in time: one read transaction of the embedded store, or one PostgreSQL snapshot.
//! * Writers are not blocked. SQLite's own online backup would restart on every write. A reader only keeps the
//!   journal from being reset, so the journal grows by whatever is sent during the backup.
//! * Memory use does not grow with the store, except for about 400 bytes per room and 100 per uploaded file.
//! * No file content can make the reader panic or use more memory than [`frame::CONTENT_BYTES_MAX`] allows for.
//!
//! # Failure
//!
//! A [`Flaw`] says what is wrong with the file and what to do. Any partial restore from it is undone.
//! [`Damage`] is in the store itself: such a store is backed up and restored as it is, and the caller reports it.

mod checking;
mod content;
mod damage;
mod error;
pub mod frame;
mod header;
mod inspection;
mod read;
mod restore;
mod source;
mod unopened;
mod write;

#[cfg(test)]
mod tests;

use crate::transfer::shape::Shape;

pub use self::content::{Content, ContentSource, NamedContent};
pub use self::damage::{ACCEPTED_LOSSES, Damage, Losses};
pub use self::error::{Flaw, RestoreError, UnfitEnd};
pub use self::header::{Header, Schemas};
pub use super::connection::SecretChange;
pub use read::FrameInspection;
pub use restore::{RestoreSummary, RestoreTarget, restore, unfinished};
pub use source::BackupSource;
pub use write::{BackupInfo, Snapshot, UnfinishedBackup};
