//! The data directory: one node's files, and the lock that keeps a second node out.

mod access;
pub mod owner;
pub mod socket;

use std::{
    fs::{self, File, OpenOptions, Permissions, TryLockError},
    io::{self, Read, Seek, Write},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use hubbub_disk as disk;

use self::access::FORMAT_FILE;
use crate::failure::Failure;

pub use self::socket::admin_socket;

/// The layout this program writes.
const FORMAT: u32 = 1;

/// A data directory, locked by this process until dropped.
#[derive(Debug)]
pub struct DataDir {
    path: PathBuf,
    _lock: File,
}

impl DataDir {
    /// Locks `path`, creating it if it is missing.
    ///
    /// # Errors
    /// A message with the remedy: the directory is in use, not writable, or from a newer version.
    pub fn lock(path: &Path) -> Result<Self, Failure> {
        let unfit = |error: io::Error| unwritable(path, &error);
        access::check(path)?;
        // It holds keys and password hashes, so only this user may access it.
        disk::make_folder(path).map_err(unfit)?;
        let file = path.join("lock");
        let mut lock =
            OpenOptions::new().read(true).write(true).create(true).truncate(false).open(&file).map_err(unfit)?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(in_use(path, &mut lock)),
            Err(TryLockError::Error(error)) => return Err(unfit(error)),
        }
        lock.set_len(0).map_err(unfit)?;
        lock.rewind().map_err(unfit)?;
        write!(lock, "{}", std::process::id()).map_err(unfit)?;
        check_format(path)?;
        Ok(Self { path: path.to_owned(), _lock: lock })
    }

    /// Whether `path` contains a node's data.
    #[must_use]
    pub fn has_data(path: &Path) -> bool {
        path.join(FORMAT_FILE).exists()
    }

    /// Unlocks the directory and removes the socket for commands.
    pub fn release(self) {
        let _ = fs::remove_file(admin_socket(&self.path));
    }

    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The embedded store's file.
    #[must_use]
    pub fn store(&self) -> PathBuf {
        self.path.join("hubbub.sqlite")
    }
}

/// Creates a private folder in the data directory, or makes an existing one private, wherever the directory is
/// located.
///
/// # Errors
/// Any I/O error.
pub fn make_private(folder: &Path) -> io::Result<()> {
    disk::make_folder(folder)?;
    let mode = fs::metadata(folder)?.permissions().mode();
    fs::set_permissions(folder, Permissions::from_mode(mode & !0o007))
}

fn in_use(path: &Path, lock: &mut File) -> Failure {
    let mut holder = String::new();
    // The holder's process id is only used to improve the error message.
    let _ = lock.read_to_string(&mut holder);
    let holder = if holder.is_empty() { "another process".to_owned() } else { format!("process {holder}") };
    Failure::Conflict(format!(
        "the data directory {} is in use by {holder}: stop that node first, or choose another --data-dir",
        path.display()
    ))
}

fn unwritable(path: &Path, error: &io::Error) -> Failure {
    let path = path.display();
    Failure::Failed(match error.kind() {
        io::ErrorKind::StorageFull => format!("the disk of {path} is full: free up space and start again"),
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => {
            format!("cannot write to the data directory {path}: make it writable for this user ({error})")
        }
        io::ErrorKind::AlreadyExists | io::ErrorKind::NotADirectory => {
            format!("the data directory {path} is no directory, or lies below a file: choose another --data-dir")
        }
        _ => format!("cannot use the data directory {path}: choose another --data-dir ({error})"),
    })
}

fn check_format(path: &Path) -> Result<(), Failure> {
    let file = path.join(FORMAT_FILE);
    let text = match fs::read_to_string(&file) {
        Ok(text) => text.trim().to_owned(),
        Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
        Err(error) => return Err(unwritable(path, &error)),
    };
    // In older versions, a power cut during the first start could leave it empty.
    if text.is_empty() {
        return disk::replace(&file, format!("{FORMAT}\n").as_bytes())
            .map(drop)
            .map_err(|error| unwritable(path, &error));
    }
    match text.parse::<u32>() {
        Ok(format) if format <= FORMAT => Ok(()),
        Ok(format) => Err(Failure::Damaged(format!(
            "the data directory {} was written by a newer version of Hubbub (format {format}, this program knows \
             {FORMAT}): start that version",
            path.display()
        ))),
        Err(_) => Err(Failure::Damaged(format!(
            "{} does not say which format the data directory has: restore it from a backup",
            file.display()
        ))),
    }
}

/// The file of the embedded store in `data_dir`.
#[must_use]
pub fn embedded_file(data_dir: &Path) -> PathBuf {
    data_dir.join("hubbub.sqlite")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directory_lock_is_exclusive() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let path = folder.path().join("data");
        let held = DataDir::lock(&path).expect("a fresh directory");
        let refused = DataDir::lock(&path).expect_err("held already");
        assert_eq!(refused.exit_code(), 6);
        assert!(refused.to_string().contains(&std::process::id().to_string()), "{refused}");
        drop(held);
        DataDir::lock(&path).expect("given up");
    }

    #[test]
    fn new_directory_is_owner_only() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let path = folder.path().join("data");
        let _held = DataDir::lock(&path).expect("a fresh directory");
        let mode = fs::metadata(&path).expect("it is there").permissions().mode();
        assert_eq!(mode & 0o777, 0o700);
    }

    #[test]
    fn readable_folder_is_made_owner_only() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let mode = |path: &Path| fs::metadata(path).expect("it is there").permissions().mode() & 0o777;
        let (new, old) = (folder.path().join("new"), folder.path().join("old"));
        fs::create_dir(&old).expect("a writable folder");
        fs::set_permissions(&old, Permissions::from_mode(0o755)).expect("ours");
        make_private(&new).expect("a writable folder");
        make_private(&old).expect("ours");
        assert_eq!((mode(&new), mode(&old)), (0o700, 0o750), "what the group may do is left as it is");
    }

    #[test]
    fn newer_format_is_left_untouched() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        fs::write(folder.path().join("format"), "2").expect("a writable folder");
        let refused = DataDir::lock(folder.path()).expect_err("newer");
        assert_eq!(refused.exit_code(), 7);
    }

    #[test]
    fn interrupted_first_start_is_completed() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let file = folder.path().join("format");
        fs::write(&file, "").expect("a writable folder");
        DataDir::lock(folder.path()).expect("nothing is lost");
        assert_eq!(fs::read_to_string(&file).expect("it is there"), "1\n");
    }

    #[test]
    fn file_in_place_of_directory_is_reported() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let path = folder.path().join("data");
        fs::write(&path, "not a directory").expect("a writable folder");
        let refused = DataDir::lock(&path).expect_err("no directory");
        assert!(refused.to_string().contains("data"), "{refused}");
        assert_eq!(refused.exit_code(), 1);
    }
}
