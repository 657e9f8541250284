//! Crash-safe file operations: files are replaced atomically, and their directory is synced before a call returns.
//!
//! After a power cut a reader finds either the old or the new content. Files are private to their owner. [`step`]
//! is called before each change to a file or directory, so that tests can simulate a kill at that point.

#[cfg(feature = "testing")]
pub mod kills;

use std::{
    ffi::OsStr,
    fs::{self, DirBuilder, File, OpenOptions},
    io::{self, Write as _},
    os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _},
    path::{Path, PathBuf},
};

/// Marks the start of a change to a file or its directory. Does nothing outside tests.
#[cfg(not(feature = "testing"))]
pub const fn step(_path: &Path) -> io::Result<()> {
    Ok(())
}

#[cfg(feature = "testing")]
pub use kills::step;

/// The temporary file for replacing `path`. It keeps the extension, so that no two files share one.
#[must_use]
pub fn unfinished(path: &Path) -> PathBuf {
    let mut name = path.file_name().map(OsStr::to_owned).unwrap_or_default();
    name.push(".new");
    path.with_file_name(name)
}

/// Atomically replaces `path` with `bytes`, and returns the file positioned at its end.
///
/// # Errors
/// Any I/O error; `path` is then either unchanged or complete.
pub fn replace(path: &Path, bytes: &[u8]) -> io::Result<File> {
    let unfinished = unfinished(path);
    // A leftover from an interrupted write may have the wrong permissions.
    step(path)?;
    match fs::remove_file(&unfinished) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        Ok(()) | Err(_) => {}
    }
    step(path)?;
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&unfinished)?;
    step(path)?;
    file.write_all(bytes)?;
    step(path)?;
    file.sync_all()?;
    rename(&unfinished, path)?;
    Ok(file)
}

/// Renames an already synced file, and syncs the directory.
///
/// # Errors
/// Any I/O error.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    step(to)?;
    fs::rename(from, to)?;
    sync_folder_of(to)
}

/// Deletes `path`, which may be gone already.
///
/// # Errors
/// Any I/O error.
pub fn remove(path: &Path) -> io::Result<()> {
    step(path)?;
    match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
        Ok(()) => sync_folder_of(path),
    }
}

/// Creates a folder and any missing parents.
///
/// # Errors
/// Any I/O error.
pub fn make_folder(path: &Path) -> io::Result<()> {
    let is_missing = |folder: &&Path| !folder.as_os_str().is_empty() && !folder.exists();
    let missing: Vec<&Path> = path.ancestors().take_while(is_missing).collect();
    DirBuilder::new().recursive(true).mode(0o700).create(path)?;
    for made in missing {
        match sync_folder_of(made) {
            // The parent is writable but not readable.
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {}
            synced => synced?,
        }
    }
    Ok(())
}

/// Syncs the parent directory of `path`, which makes a creation, rename or deletion durable.
///
/// # Errors
/// Any I/O error.
pub fn sync_folder_of(path: &Path) -> io::Result<()> {
    step(path)?;
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    match File::open(folder)?.sync_all() {
        // Some file systems cannot sync a directory.
        Err(error) if matches!(error.kind(), io::ErrorKind::InvalidInput | io::ErrorKind::Unsupported) => Ok(()),
        synced => synced,
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).expect("it is there").permissions().mode() & 0o777
    }

    #[test]
    fn replaced_file_is_complete_and_owner_only() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("a.json");
        fs::write(&path, "old and long").expect("written");
        // A world-writable leftover from an interrupted write.
        fs::write(unfinished(&path), "half").expect("written");
        fs::set_permissions(unfinished(&path), PermissionsExt::from_mode(0o666)).expect("ours");
        let mut file = replace(&path, b"new").expect("replaced");
        file.write_all(b"er").expect("written on");
        assert_eq!(fs::read_to_string(&path).expect("read"), "newer");
        assert_eq!(mode(&path), 0o600);
        assert!(!unfinished(&path).exists());
    }

    #[test]
    fn make_folder_creates_missing_parents() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("a/b/c");
        for _ in 0..2 {
            make_folder(&path).expect("made, or there");
        }
        assert_eq!((mode(&path), mode(&folder.path().join("a"))), (0o700, 0o700));
        sync_folder_of(Path::new("a-name-alone")).expect("it is in this folder");
        let below_a_file = folder.path().join("file");
        fs::write(&below_a_file, "").expect("written");
        make_folder(&below_a_file.join("x")).expect_err("no folder");
    }
}
