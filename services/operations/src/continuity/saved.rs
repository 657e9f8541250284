//! The file `witness` in the data directory: the store's state as this node last saw it.

use std::{
    fs,
    io::{self, Write as _},
    os::unix::fs::{MetadataExt as _, OpenOptionsExt as _},
    path::Path,
    time::SystemTime,
};

use hubbub_disk as disk;
use hubbub_protocol::time::Timestamp;
use hubbub_storage::witness::{Lineage, Position, Seen};
use serde::{Deserialize, Serialize};

const FILE: &str = "witness";

/// The inode and the time of creation of a file, which a copy does not keep.
type FileId = (u64, Option<SystemTime>);

fn id_of(file: &fs::Metadata) -> FileId {
    (file.ino(), file.created().ok())
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Saved {
    pub(super) seen: Seen,
    pub(super) lineage: Lineage,
    pub(super) is_synchronous: bool,
    pub(super) restored_at: Option<Timestamp>,
    /// When the store last had all of `seen`.
    pub(super) whole_at: Timestamp,
    /// Events that the running node found missing. Other nodes may have filled the logs since.
    pub(super) lost: u64,
    /// Whether the node shut down cleanly. Otherwise its last second is missing from `seen`.
    pub(super) is_complete: bool,
    file: Option<FileId>,
    /// Whether the file that was read is a copy.
    #[serde(skip)]
    pub(super) is_copy: bool,
    /// Whether the file has these values.
    #[serde(skip)]
    pub(super) is_written: bool,
}

impl Saved {
    pub(super) const fn new(seen: Seen, stored: &Position, restored_at: Option<Timestamp>, now: Timestamp) -> Self {
        Self {
            seen,
            lineage: stored.lineage,
            is_synchronous: stored.is_synchronous,
            restored_at,
            whole_at: now,
            lost: 0,
            is_complete: false,
            file: None,
            is_copy: false,
            is_written: true,
        }
    }

    /// A file that cannot be read is logged, and leaves the node knowing as little as a new one.
    pub(super) fn read(data_dir: &Path) -> Option<Self> {
        let path = data_dir.join(FILE);
        let read = fs::read(&path).and_then(|bytes| serde_json::from_slice(&bytes).map_err(io::Error::from));
        let saved: Self = match read {
            Ok(saved) => saved,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
            Err(error) => {
                let path = path.display();
                tracing::error!(%error, "cannot read {path}: a rollback since this node last ran may go unnoticed");
                return None;
            }
        };
        Some(Self { is_copy: saved.file != fs::metadata(&path).ok().as_ref().map(id_of), ..saved })
    }

    /// Replaces the file. Without `sync`, a power loss may restore an older version, which is safe.
    pub(super) fn write(&self, data_dir: &Path, sync: bool) {
        let path = data_dir.join(FILE);
        let part = disk::unfinished(&path);
        let write = || -> io::Result<()> {
            let mut file = fs::File::options().write(true).create(true).truncate(true).mode(0o600).open(&part)?;
            file.write_all(&serde_json::to_vec(&Self { file: Some(id_of(&file.metadata()?)), ..self.clone() })?)?;
            // Otherwise a loss of power could keep the new name without its content.
            file.sync_data()?;
            if sync { disk::rename(&part, &path) } else { fs::rename(&part, &path) }
        };
        if let Err(error) = write() {
            // A full disk is reported elsewhere, and is no reason not to serve.
            tracing::debug!(%error, "cannot write {}", path.display());
            let _ = fs::remove_file(&part);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copy_is_detected_even_when_overwriting_original() {
        let (here, there) = (tempfile::tempdir().expect("a folder"), tempfile::tempdir().expect("a folder"));
        let is_copy = |folder: &Path| Saved::read(folder).expect("a file").is_copy;
        let saved = Saved::new(Seen::default(), &Position::default(), None, Timestamp(1));
        saved.write(here.path(), true);
        fs::copy(here.path().join(FILE), there.path().join(FILE)).expect("a copy");
        assert!(!is_copy(here.path()) && is_copy(there.path()));
        saved.write(here.path(), false);
        assert!(!is_copy(here.path()));
        fs::copy(there.path().join(FILE), here.path().join(FILE)).expect("a copy");
        assert!(is_copy(here.path()));
    }
}
