//! Keeps a data directory its owner's when root runs a command in it.
//!
//! An operator restores as root, since only root can read the backup, and the service then runs as another user. So
//! what a command of root's has made or changed there is given to the directory's owner when the command ends.
//!
//! # Invariants
//!
//! * Only what belongs to root and has changed since the command began is given away.
//! * The owner can put anything into the directory meanwhile. So no symbolic link is followed, a file with a second
//!   name is left alone, and each file is judged and changed through one descriptor.
//!
//! # Failure
//!
//! What a killed command leaves stays root's. The node's next start names the file and the cure: see [`check`].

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

/// Levels of folders that are looked into; the node's own are three deep.
const DEPTH_MAX: usize = 8;

/// A command that root runs in the data directory of another user.
#[derive(Debug)]
pub struct Handover {
    data_dir: PathBuf,
    owner: Metadata,
    /// When the command began, in seconds; one early, since file systems have a coarser clock.
    since: i64,
}

impl Handover {
    /// `None` unless this process is root's and `data_dir` is somebody else's.
    #[must_use]
    pub fn begin(data_dir: &Path) -> Option<Self> {
        let owner = fs::metadata(data_dir).ok().filter(|about| geteuid().is_root() && about.uid() != 0)?;
        let now = SystemTime::now().duration_since(UNIX_EPOCH).ok()?.as_secs().cast_signed();
        Some(Self { data_dir: data_dir.to_owned(), owner, since: now - 1 })
    }

    /// Gives the owner everything that the command has made in the directory.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub fn finish(self) -> Result<(), Failure> {
        if !DataDir::has_data(&self.data_dir) {
            return Ok(());
        }
        let given = File::open(&self.data_dir).and_then(|folder| self.give_all(&folder, DEPTH_MAX));
        given.map_err(|error| self.failed(&self.data_dir, &error))
    }

    /// Gives the owner one file or folder that the command has made, wherever it is.
    ///
    /// # Errors
    /// A sentence with the remedy.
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
