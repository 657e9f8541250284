//! The newest snapshot of this node, as one file.
//!
//! # Invariants
//!
//! * The file is replaced atomically, by one writer at a time, and never by an older snapshot: openraft may build one here
//!   while another one arrives from the leader.
//! * The log is purged only up to a snapshot that is on disk. openraft asks for the purge while the snapshot is still being
//!   written, so the log waits for [`SnapshotFile::last_included`].

use std::{
    io,
    path::{Path, PathBuf},
};

use hubbub_disk as disk;
use hubbub_protocol::codec::{self, CodecError};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use super::types::{LogId, Peer};
use crate::control::wire::CONTROL_BYTES_MAX;

const MAGIC: &[u8; 8] = b"HUBSNAP1";
const FORMAT: u8 = 1;
/// The state, and 64 KiB for its last entry and the membership.
const BYTES_MAX: usize = CONTROL_BYTES_MAX + 64 * 1024;

/// The last entry that a snapshot includes, and the membership then.
pub(super) type SnapshotMeta = openraft::SnapshotMeta<u64, Peer>;

/// Why there is no snapshot to start from.
#[derive(Debug, thiserror::Error)]
pub enum SnapshotError {
    #[error("{} cannot be read or written", path.display())]
    Io { path: PathBuf, source: io::Error },
    /// Its checksum is wrong, or it is another kind of file.
    #[error(
        "{} is damaged: remove this node and let it join again with an empty data directory",
        path.display()
    )]
    Damaged { path: PathBuf },
    /// Written by another release, or too large.
    #[error("the Raft snapshot has a form that this release does not know")]
    Form(#[source] CodecError),
}

/// The content of the file.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct StoredSnapshot {
    pub(super) meta: SnapshotMeta,
    pub(super) control: Vec<u8>,
}

/// Where the snapshot of the node in `directory` is.
pub(super) fn path_in(directory: &Path) -> PathBuf {
    directory.join("raft.snapshot")
}

/// The snapshot's file, shared by its writers. When the last writer is dropped, waiting for a newer snapshot fails.
#[derive(Debug)]
pub(super) struct SnapshotFile {
    path: PathBuf,
    writing: Mutex<()>,
    last_included: watch::Sender<Option<LogId>>,
}

impl SnapshotFile {
    /// The file in `directory`, and what is in it. Blocks.
    pub(super) fn open(directory: &Path) -> Result<(Self, Option<StoredSnapshot>), SnapshotError> {
        let stored = load(directory)?;
        let last_included = watch::Sender::new(stored.as_ref().and_then(|stored| stored.meta.last_log_id));
        Ok((Self { path: path_in(directory), writing: Mutex::default(), last_included }, stored))
    }

    /// Receives the last entry that the snapshot on disk includes.
    pub(super) fn last_included(&self) -> watch::Receiver<Option<LogId>> {
        self.last_included.subscribe()
    }

    /// Writes `stored`, unless a newer one is there, and returns once it is on disk. Blocks.
    pub(super) fn save(&self, stored: &StoredSnapshot) -> Result<(), SnapshotError> {
        let _one = self.writing.lock();
        if stored.meta.last_log_id < *self.last_included.borrow() {
            return Ok(());
        }
        let body = codec::encode::<BYTES_MAX>(FORMAT, stored).map_err(SnapshotError::Form)?;
        let bytes = [&MAGIC[..], &crc32fast::hash(&body).to_le_bytes(), &body].concat();
        disk::replace(&self.path, &bytes)
            .map_err(|source| SnapshotError::Io { path: self.path.clone(), source })?;
        self.last_included.send_replace(stored.meta.last_log_id);
        Ok(())
    }
}

/// The snapshot in `directory`, if there is one. Blocks.
pub(super) fn load(directory: &Path) -> Result<Option<StoredSnapshot>, SnapshotError> {
    read(&path_in(directory))
}

/// The snapshot in the file `path`, if there is one. Blocks.
pub(super) fn read(path: &Path) -> Result<Option<StoredSnapshot>, SnapshotError> {
    let bytes = match std::fs::read(path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(source) => return Err(SnapshotError::Io { path: path.to_owned(), source }),
    };
    let body = bytes.strip_prefix(MAGIC).and_then(|rest| {
        let (sum, body) = rest.split_first_chunk::<4>()?;
        (*sum == crc32fast::hash(body).to_le_bytes()).then_some(body)
    });
    let body = body.ok_or_else(|| SnapshotError::Damaged { path: path.to_owned() })?;
    codec::decode::<BYTES_MAX, _>(FORMAT, body).map(Some).map_err(SnapshotError::Form)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn snapshot_round_trips_and_corruption_is_refused() {
        let directory = tempfile::tempdir().expect("a directory");
        assert!(load(directory.path()).expect("nothing is wrong").is_none());
        let (file, _) = SnapshotFile::open(directory.path()).expect("nothing is there");
        file.save(&StoredSnapshot { meta: SnapshotMeta::default(), control: vec![1, 2, 3] }).expect("saved");
        let stored = load(directory.path()).expect("good").expect("there");
        assert_eq!(stored.control, [1, 2, 3]);

        let path = path_in(directory.path());
        let bytes = std::fs::read(&path).expect("there");
        for at in 0..bytes.len() {
            let mut flipped = bytes.clone();
            flipped[at] ^= 1;
            for damaged in [&flipped[..], &bytes[..at]] {
                std::fs::write(&path, damaged).expect("written");
                assert!(matches!(load(directory.path()), Err(SnapshotError::Damaged { .. })), "byte {at}");
            }
        }
    }
}
