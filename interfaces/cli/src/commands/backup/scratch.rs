//! The folder in which `backup verify` does a trial restore.
//!
//! It holds the installation's keys and password hashes unencrypted, so nobody else can read it, and each `verify`
//! removes anything left by one that was killed.

use std::{
    fs::{self, File, Permissions},
    io,
    os::unix::fs::{MetadataExt, PermissionsExt},
    path::{Path, PathBuf},
};

use rustix::process::geteuid;
use tempfile::TempDir;

const PREFIX: &str = "hubbub-verify-";

/// The folder, locked until it is removed.
#[derive(Debug)]
pub(super) struct Scratch {
    folder: TempDir,
    _lock: File,
}

impl Scratch {
    /// Creates one in `parent`.
    pub(super) fn below(parent: &Path) -> io::Result<Self> {
        remove_abandoned(parent);
        let only_ours = Permissions::from_mode(0o700);
        let folder = tempfile::Builder::new().prefix(PREFIX).permissions(only_ours).tempdir_in(parent)?;
        let lock = File::open(folder.path())?;
        lock.lock()?;
        Ok(Self { folder, _lock: lock })
    }

    /// The store in it.
    pub(super) fn store(&self) -> PathBuf {
        self.folder.path().join("hubbub.sqlite")
    }
}

fn remove_abandoned(parent: &Path) {
    let ours = |entry: &fs::DirEntry| {
        let is_named = entry.file_name().to_str().is_some_and(|name| name.starts_with(PREFIX));
        is_named && entry.metadata().is_ok_and(|about| about.is_dir() && about.uid() == geteuid().as_raw())
    };
    for entry in fs::read_dir(parent).into_iter().flatten().flatten().filter(ours) {
        let path = entry.path();
        // An empty folder may have just been created and not locked yet.
        let is_filled = fs::read_dir(&path).is_ok_and(|mut files| files.next().is_some());
        if is_filled && File::open(&path).is_ok_and(|folder| folder.try_lock().is_ok()) {
            // A folder that cannot be removed only wastes space, and stays unreadable to others.
            let _ = fs::remove_dir_all(&path);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scratch_store_is_private_and_cleaned_up() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let abandoned = parent.path().join("hubbub-verify-x");
        fs::create_dir(&abandoned).expect("a writable folder");
        fs::write(abandoned.join("hubbub.sqlite"), "keys").expect("a writable folder");
        let one = Scratch::below(parent.path()).expect("a writable folder");
        assert!(!abandoned.exists(), "a killed one has left it");
        fs::write(one.store(), "keys").expect("a writable folder");
        let mode = fs::metadata(one.folder.path()).expect("it is there").permissions().mode();
        assert_eq!(mode & 0o777, 0o700);
        let _other = Scratch::below(parent.path()).expect("a writable folder");
        assert!(one.store().exists(), "it is in use");
    }
}
