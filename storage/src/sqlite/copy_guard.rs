//! Refuses a copy of the store's file that was made while the store was open and lacks its journal.
//!
//! Much of an open store's data exists only in the journal; in a new store, all of it does. So the file of an open
//! store carries a mark, a number derived from its inode, which a clean close removes. A file with another inode's
//! mark and no journal beside it is such a copy.
//!
//! Not detected: a copy that happens to get the same inode number, a copy of a store never opened by a release that
//! sets marks, and an original whose journal was deleted.
//!
//! False positive: the complete file of a killed node, if another program merged its journal and the file was then
//! copied elsewhere. The error therefore explains how to proceed.

use std::{
    ffi::OsString,
    fs::{self, File},
    io::{self, Read},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use sqlx::{AssertSqlSafe, SqliteConnection};

use crate::error::StoreError;

/// The first bytes of a SQLite file.
const MAGIC: &[u8] = b"SQLite format 3\0";
/// Offset in the SQLite header of the big-endian number that `PRAGMA application_id` sets.
const MARK_AT: usize = 68;
/// Size of that header.
const HEADER_BYTES: usize = 100;

/// The mark of the file with this inode, never 0.
fn mark_of(inode: u64) -> i32 {
    let folded = inode ^ (inode >> 32);
    // The mask leaves only the low 32 bits.
    let low = u32::try_from(folded & 0xffff_ffff).unwrap_or_default();
    low.max(1).cast_signed()
}

/// Marks `file`, which `writer` has open. Like any write, the mark goes to the journal first.
pub(super) async fn mark(writer: &mut SqliteConnection, file: &Path) -> Result<(), sqlx::Error> {
    let inode = fs::metadata(file)?.ino();
    set(writer, mark_of(inode)).await?;
    sqlx::query("PRAGMA wal_checkpoint(PASSIVE)").execute(writer).await.map(drop)
}

/// Removes the mark before the last connection merges the journal into the file.
pub(super) async fn unmark(writer: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    set(writer, 0).await
}

async fn set(writer: &mut SqliteConnection, mark: i32) -> Result<(), sqlx::Error> {
    sqlx::query(AssertSqlSafe(format!("PRAGMA application_id = {mark}"))).execute(writer).await.map(drop)
}

fn is_lone_copy(file: &Path, journal: &Path) -> io::Result<bool> {
    let mut header = [0; HEADER_BYTES];
    let mut opened = File::open(file)?;
    opened.read_exact(&mut header)?;
    if !header.starts_with(MAGIC) {
        return Ok(false);
    }
    let mark =
        header.get(MARK_AT..).and_then(|rest| rest.first_chunk::<4>()).map_or(0, |mark| i32::from_be_bytes(*mark));
    Ok(mark != 0 && mark != mark_of(opened.metadata()?.ino()) && !journal.exists())
}

/// Refuses a copy without its journal.
///
/// # Errors
/// [`StoreError::Damaged`] with a sentence that says what is missing.
pub(super) fn check(file: &Path) -> Result<(), StoreError> {
    let mut journal = OsString::from(file);
    journal.push("-wal");
    let journal = PathBuf::from(journal);
    // A missing or non-SQLite file fails later, when it is opened.
    if !is_lone_copy(file, &journal).unwrap_or(false) {
        return Ok(());
    }
    let (file, journal) = (file.display(), journal.display());
    Err(StoreError::Damaged(format!(
        "{file} was copied from a store at work without its journal, and what was written last is missing, or all of it: \
         copy {journal} too, with the node stopped, or restore a backup (`hubbub backup`); to go on with what is there, \
         make an empty file {journal}"
    )))
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use crate::{SecretStore as _, SqliteStore};

    #[tokio::test]
    async fn only_copy_without_journal_is_refused() {
        let folder = TempDir::new().expect("a temporary folder");
        let at = |name: &str| folder.path().join(name);
        let copy = |to: &str| std::fs::copy(at("hubbub.sqlite"), at(to)).expect("a writable folder");
        let store = SqliteStore::open(&at("hubbub.sqlite")).await.expect("a fresh store opens");
        store.secret_or("key", b"1").await.expect("a write");
        copy("alone");
        let refused = SqliteStore::open(&at("alone")).await.expect_err("it is not whole");
        assert!(refused.to_string().contains("without its journal"), "{refused}");
        SqliteStore::inspect(&at("alone")).await.expect_err("the same");
        std::fs::write(at("alone-wal"), "").expect("a writable folder");
        let accepted = SqliteStore::open(&at("alone")).await.expect("somebody knows what they do");
        assert!(accepted.secret("key").await.expect("a read").is_none(), "it was in the journal");
        copy("with");
        std::fs::copy(at("hubbub.sqlite-wal"), at("with-wal")).expect("a writable folder");
        let with = SqliteStore::open(&at("with")).await.expect("it is whole");
        assert!(with.secret("key").await.expect("a read").is_some());
        store.close().await;
        copy("closed");
        let closed = SqliteStore::open(&at("closed")).await.expect("it was whole");
        assert!(closed.secret("key").await.expect("a read").is_some());
    }
}
