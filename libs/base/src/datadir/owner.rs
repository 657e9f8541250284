//! Preserves the ownership of a data directory when root runs a command in it.
//!
//! Operators restore as root, because only root can read the backup, but the service runs as another user. So when
//! a command run by root ends, the files it created or changed are transferred to the directory's owner.
//!
//! # Invariants
//!
//! * Only files that belong to root and have changed since the command began are transferred.
//! * The owner can put anything in the directory meanwhile. So symbolic links are never followed, files with more
//!   than one hard link are skipped, and each file is checked and changed through the same descriptor.
//!
//! # Failure
//!
//! Files left by a killed command still belong to root. The node's next start reports the file and the remedy: see
//! `access::check`.

use std::{
    fs::{self, File, Metadata},
    io,
    os::unix::fs::{MetadataExt, fchown},
    path::{Path, PathBuf},
    time::{SystemTime, UNIX_EPOCH},
};

use rustix::{
    fs::{CWD, Dir, FileType, Mode, OFlags, openat},
    process::geteuid,
};

use super::{DataDir, access::chown};
use crate::failure::Failure;

/// Maximum folder depth to traverse; the node's own folders are three deep.
const DEPTH_MAX: usize = 8;

/// A command that root runs in the data directory of another user.
#[derive(Debug)]
pub struct Handover {
    data_dir: PathBuf,
    owner: Metadata,
    /// When the command began, in seconds, minus one because file systems have a coarser clock.
    since: i64,
}

impl Handover {
    /// `None` unless this process runs as root and `data_dir` belongs to another user.
    #[must_use]
    pub fn begin(data_dir: &Path) -> Option<Self> {
        let owner = fs::metadata(data_dir).ok().filter(|about| geteuid().is_root() && about.uid() != 0)?;
        let now = SystemTime::now().duration_since(UNIX_EPOCH).ok()?.as_secs().cast_signed();
        Some(Self { data_dir: data_dir.to_owned(), owner, since: now - 1 })
    }

    /// Transfers everything that the command created in the directory to its owner.
    ///
    /// # Errors
    /// A message with the remedy.
    pub fn finish(self) -> Result<(), Failure> {
        if !DataDir::has_data(&self.data_dir) {
            return Ok(());
        }
        let given = File::open(&self.data_dir).and_then(|folder| self.give_all(&folder, DEPTH_MAX));
        given.map_err(|error| self.failed(&self.data_dir, &error))
    }

    /// Transfers one file or folder that the command created, in any location, to the owner.
    ///
    /// # Errors
    /// A message with the remedy.
    pub fn give(&self, path: &Path) -> Result<(), Failure> {
        let file = openat(CWD, path, open_flags(), Mode::empty()).map_err(io::Error::from);
        file.and_then(|file| self.give_open(&file.into())).map_err(|error| self.failed(path, &error))
    }

    fn give_all(&self, folder: &File, depth: usize) -> io::Result<()> {
        for entry in Dir::read_from(folder)? {
            let entry = entry?;
            let is_plain =
                matches!(entry.file_type(), FileType::RegularFile | FileType::Directory | FileType::Unknown);
            if !is_plain || [c".", c".."].contains(&entry.file_name()) {
                continue;
            }
            // A running node may have removed it.
            let Ok(file) = openat(folder, entry.file_name(), open_flags(), Mode::empty()) else { continue };
            let file = File::from(file);
            if depth > 0 && file.metadata()?.is_dir() {
                self.give_all(&file, depth - 1)?;
            }
            self.give_open(&file)?;
        }
        Ok(())
    }

    fn give_open(&self, file: &File) -> io::Result<()> {
        let about = file.metadata()?;
        let has_one_name = about.is_dir() || (about.is_file() && about.nlink() == 1);
        if about.uid() == 0 && about.ctime() >= self.since && has_one_name {
            fchown(file, Some(self.owner.uid()), Some(self.owner.gid()))?;
        }
        Ok(())
    }

    fn failed(&self, path: &Path, error: &io::Error) -> Failure {
        let cure = chown(self.owner.uid(), self.owner.gid(), path);
        Failure::Failed(format!("cannot give {} to the node's user ({error}): run {cure}", path.display()))
    }
}

fn open_flags() -> OFlags {
    OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC
}
