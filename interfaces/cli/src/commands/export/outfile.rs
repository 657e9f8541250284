//! The output file of a command: what exists at its path decides how it is written.
//!
//! | at the path | what happens |
//! |---|---|
//! | nothing, or a file | it is replaced once the new one is complete, and keeps its mode and owner |
//! | a link | the same for its target; the link stays |
//! | a device or a pipe | it is written to |
//! | `/dev/fd/3` and the like | the caller's open file is appended to |
//! | `-`, `/dev/stdout` | standard output |
//!
//! # Failure
//!
//! An unwritable file fails before any data is read. A failed command leaves the file unchanged. The new content is
//! copied over the old, once complete, only if the file cannot be replaced by one created next to it (a read-only
//! folder, a file that is mounted on its own or has a second hard link).

use std::{
    fs::{self, File, Metadata, OpenOptions},
    io::{self, Seek},
    os::unix::fs::{FileTypeExt, MetadataExt, OpenOptionsExt, PermissionsExt, fchown},
    path::{Path, PathBuf},
    time::Duration,
};

use hubbub_base::{failure::Failure, output, scratch};
use rustix::fs::OFlags;
use tempfile::NamedTempFile;
use tokio::{io::AsyncWrite, time::Instant};

/// How long to wait for a pipe's reader: long enough to start one.
const READER_TIMEOUT: Duration = Duration::from_secs(10);
/// How often to check for the reader.
const READER_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Maximum number of links followed to a missing file; the same as the system's limit.
const LINKS_MAX: usize = 40;
/// The descriptor of standard output.
const STDOUT: u32 = 1;
/// Permissions of a new file, before the umask is applied.
const NEW_MODE: u32 = 0o666;

/// A file that is being written.
#[derive(Debug)]
pub struct OutFile {
    path: PathBuf,
    mode: WriteMode,
}

#[derive(Debug)]
enum WriteMode {
    Stdout,
    /// Written to directly.
    Direct(File),
    /// Written next to the target, then moved into place.
    Replace(NamedTempFile, PathBuf),
    /// Written elsewhere and copied over.
    Overwrite(File, File),
}

/// Why `path` cannot be written, and what to do.
fn unwritten(path: &Path, error: &io::Error) -> Failure {
    let (file, folder) = (path.display(), folder_of(path).display());
    Failure::Failed(match error.kind() {
        io::ErrorKind::NotFound => {
            format!("{file}: there is no folder {folder}: create it, or choose another file")
        }
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => {
            format!("{file} cannot be written by this user: choose another file, or make {folder} writable")
        }
        _ => format!("{file}: {error}"),
    })
}

impl OutFile {
    /// Determines how `path` is written, and checks that it can be.
    ///
    /// # Errors
    /// [`Failure::Failed`] with the path and the reason.
    pub async fn open(path: &Path) -> Result<Self, Failure> {
        let failed = |error: io::Error| unwritten(path, &error);
        let mode = match (path.as_os_str() == "-", descriptor(path)) {
            (true, _) | (_, Some(STDOUT)) => WriteMode::Stdout,
            (_, open) => match fs::metadata(path) {
                Ok(existing) if existing.is_dir() => {
                    return Err(Failure::Usage(format!("{} is a folder: name a file in it", path.display())));
                }
                Ok(existing) if existing.file_type().is_fifo() => WriteMode::Direct(pipe(path).await?),
                // Keep what the caller has already written.
                Ok(existing) if open.is_some() && existing.is_file() => {
                    WriteMode::Direct(OpenOptions::new().append(true).open(path).map_err(failed)?)
                }
                Ok(existing) if !existing.is_file() => {
                    WriteMode::Direct(OpenOptions::new().write(true).open(path).map_err(failed)?)
                }
                Ok(existing) => replace(&fs::canonicalize(path).map_err(failed)?, &existing).map_err(failed)?,
                Err(error) if error.kind() == io::ErrorKind::NotFound => {
                    let to = link_target(path).map_err(failed)?;
                    WriteMode::Replace(new_file_beside(&to).map_err(failed)?, to)
                }
                Err(error) => return Err(failed(error)),
            },
        };
        Ok(Self { path: path.to_owned(), mode })
    }

    /// Where to write the content.
    ///
    /// # Errors
    /// [`Failure::Failed`] when there are too many open files.
    pub fn writer(&self) -> Result<Box<dyn AsyncWrite + Send + Unpin>, Failure> {
        let file = match &self.mode {
            WriteMode::Stdout => return Ok(Box::new(tokio::io::stdout())),
            WriteMode::Direct(file) | WriteMode::Overwrite(file, _) => file.try_clone(),
            WriteMode::Replace(part, _) => part.as_file().try_clone(),
        };
        Ok(Box::new(tokio::fs::File::from_std(file.map_err(|error| self.failed(&error))?)))
    }

    /// Moves the file into place and syncs it; the writer must be flushed. Otherwise the old file stays.
    ///
    /// # Errors
    /// [`Failure::Failed`] with the path and the reason.
    pub fn finish(self) -> Result<(), Failure> {
        let Self { path, mode } = self;
        let failed = |error: io::Error| unwritten(&path, &error);
        match mode {
            WriteMode::Stdout | WriteMode::Direct(_) => Ok(()),
            WriteMode::Replace(part, to) => move_into_place(part, &to).map_err(failed),
            WriteMode::Overwrite(whole, target) => copy_over(whole, target).map_err(failed),
        }
    }

    fn failed(&self, error: &io::Error) -> Failure {
        unwritten(&self.path, error)
    }
}

/// Opens a pipe once it has a reader.
async fn pipe(path: &Path) -> Result<File, Failure> {
    let failed = |error: io::Error| Failure::Failed(format!("{}: {error}", path.display()));
    let until = Instant::now() + READER_TIMEOUT;
    let flag = OFlags::NONBLOCK.bits().cast_signed();
    let mut notified = false;
    loop {
        match OpenOptions::new().write(true).custom_flags(flag).open(path) {
            Ok(pipe) => {
                // Writing waits for a slow reader.
                rustix::fs::fcntl_setfl(&pipe, OFlags::empty()).map_err(|error| failed(error.into()))?;
                return Ok(pipe);
            }
            Err(error) if error.raw_os_error() != Some(rustix::io::Errno::NXIO.raw_os_error()) => {
                return Err(failed(error));
            }
            Err(_) if Instant::now() >= until => {
                let pipe = path.display();
                return Err(Failure::Failed(format!("the pipe {pipe} has no reader: start its reader first")));
            }
            Err(_) => {}
        }
        if !std::mem::replace(&mut notified, true) {
            output::to_stderr(&format!("waiting for a reader of the pipe {}", path.display()));
        }
        tokio::time::sleep(READER_POLL_INTERVAL).await;
    }
}

/// The descriptor in a path such as `/dev/fd/3`.
fn descriptor(path: &Path) -> Option<u32> {
    let own = fs::canonicalize("/proc/self/fd").ok()?;
    let mut to = path.to_owned();
    for _ in 0..LINKS_MAX {
        if fs::canonicalize(folder_of(&to)).is_ok_and(|folder| folder == own) {
            return to.file_name()?.to_str()?.parse().ok();
        }
        to = folder_of(&to).join(fs::read_link(&to).ok()?);
    }
    None
}

/// The missing file that a path leads to, through its links.
fn link_target(path: &Path) -> io::Result<PathBuf> {
    let mut to = path.to_owned();
    for _ in 0..LINKS_MAX {
        match fs::read_link(&to) {
            Ok(next) => to = folder_of(&to).join(next),
            Err(_) => return Ok(to),
        }
    }
    Err(io::Error::other("too many levels of symbolic links"))
}

fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// A temporary file in the folder of `to`, removed unless it is moved into place.
fn new_file_beside(to: &Path) -> io::Result<NamedTempFile> {
    let name = to.file_name().ok_or(io::ErrorKind::InvalidInput)?.to_string_lossy();
    // File names are limited to 255 bytes.
    let name: String = name.chars().take(40).collect();
    let prefix = format!(".{name}.");
    let mode = fs::Permissions::from_mode(NEW_MODE);
    tempfile::Builder::new().prefix(&prefix).suffix(".part").permissions(mode).tempfile_in(folder_of(to))
}

/// Prepares a file with the same mode and owner to replace an existing one.
fn replace(to: &Path, existing: &Metadata) -> io::Result<WriteMode> {
    // The user must be allowed to write to the old file too.
    let target = OpenOptions::new().write(true).open(to)?;
    let alike = |part: &NamedTempFile| {
        let new = part.as_file().metadata()?;
        if (new.uid(), new.gid()) != (existing.uid(), existing.gid()) {
            fchown(part.as_file(), Some(existing.uid()), Some(existing.gid()))?;
        }
        part.as_file().set_permissions(existing.permissions())
    };
    let part = new_file_beside(to).and_then(|part| alike(&part).map(|()| part));
    match part {
        Ok(part) if existing.nlink() == 1 && !is_mounted(to, existing) => {
            Ok(WriteMode::Replace(part, to.to_owned()))
        }
        _ => Ok(WriteMode::Overwrite(tempfile::tempfile_in(scratch::folder(&[folder_of(to)]))?, target)),
    }
}

/// Whether a file is mounted on its own, as in containers, and so cannot be replaced.
fn is_mounted(file: &Path, existing: &Metadata) -> bool {
    fs::metadata(folder_of(file)).is_ok_and(|folder| folder.dev() != existing.dev())
}

fn move_into_place(part: NamedTempFile, to: &Path) -> io::Result<()> {
    part.as_file().sync_all()?;
    part.persist(to).map_err(|error| error.error)?;
    File::open(folder_of(to))?.sync_all()
}

fn copy_over(mut whole: File, mut target: File) -> io::Result<()> {
    whole.rewind()?;
    target.set_len(0)?;
    io::copy(&mut whole, &mut target)?;
    target.sync_all()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use tempfile::TempDir;
    use tokio::io::AsyncWriteExt;

    use super::*;

    async fn write(path: &Path, text: &str) -> Result<(), Failure> {
        let file = OutFile::open(path).await?;
        let mut out = file.writer()?;
        out.write_all(text.as_bytes()).await.expect("free disk space");
        out.flush().await.expect("free disk space");
        file.finish()
    }

    fn folder() -> TempDir {
        tempfile::tempdir().expect("a temporary folder")
    }

    fn names(folder: &TempDir) -> Vec<String> {
        let names = fs::read_dir(folder.path()).expect("a folder");
        let mut names: Vec<String> =
            names.map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }

    #[tokio::test]
    async fn file_is_replaced_atomically_and_keeps_mode() {
        let folder = folder();
        let path = folder.path().join("a");
        fs::write(&path, "old").expect("written");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).expect("ours");
        let begun = OutFile::open(&path).await.expect("a file");
        begun.writer().expect("a file").write_all(b"half").await.expect("free disk space");
        drop(begun);
        assert_eq!(fs::read_to_string(&path).expect("a file"), "old");
        write(&path, "new").await.expect("written");
        assert_eq!(fs::read_to_string(&path).expect("a file"), "new");
        assert_eq!(fs::metadata(&path).expect("a file").mode() & 0o7777, 0o600);
        assert_eq!(names(&folder), ["a"]);
    }

    #[tokio::test]
    async fn symlink_is_kept_and_target_written() {
        let folder = folder();
        let at = |name: &str| folder.path().join(name);
        fs::write(at("real"), "old").expect("written");
        symlink("real", at("link")).expect("a link");
        symlink("new", at("nowhere")).expect("a link");
        symlink("nowhere", at("further")).expect("a link");
        for (link, real) in [("link", "real"), ("further", "new")] {
            write(&at(link), "new").await.expect("written");
            assert!(fs::symlink_metadata(at(link)).expect("a link").is_symlink());
            assert_eq!(fs::read_to_string(at(real)).expect("a file"), "new");
        }
        symlink("circle", at("circle")).expect("a link");
        assert!(write(&at("circle"), "new").await.is_err());
    }

    #[tokio::test]
    async fn hard_link_is_preserved() {
        let folder = folder();
        let (one, other) = (folder.path().join("one"), folder.path().join("other"));
        fs::write(&one, "old and long").expect("written");
        fs::hard_link(&one, &other).expect("a second name");
        write(&one, "new").await.expect("written");
        assert_eq!(fs::read_to_string(&other).expect("a file"), "new");
        assert_eq!(names(&folder), ["one", "other"]);
    }

    #[tokio::test]
    async fn open_descriptor_is_appended_to() {
        let folder = folder();
        let path = folder.path().join("log");
        let mut open = File::create(&path).expect("a file");
        io::Write::write_all(&mut open, b"before, ").expect("written");
        let named = format!("/dev/fd/{}", std::os::fd::AsRawFd::as_raw_fd(&open));
        symlink(&named, folder.path().join("link")).expect("a link");
        write(Path::new(&named), "one, ").await.expect("written");
        write(&folder.path().join("link"), "two").await.expect("written");
        assert_eq!(fs::read_to_string(&path).expect("a file"), "before, one, two");
        for stdout in ["-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"] {
            let file = OutFile::open(Path::new(stdout)).await.expect("standard output");
            assert!(matches!(file.mode, WriteMode::Stdout), "{stdout}");
        }
    }

    #[tokio::test]
    async fn pipe_is_written_to() {
        let folder = folder();
        let path = folder.path().join("pipe");
        let mode = rustix::fs::Mode::from_raw_mode(0o600);
        rustix::fs::mknodat(rustix::fs::CWD, &path, rustix::fs::FileType::Fifo, mode, 0).expect("a pipe");
        let reader = path.clone();
        let read = tokio::task::spawn_blocking(move || fs::read_to_string(reader));
        write(&path, "through").await.expect("written");
        assert_eq!(read.await.expect("no panic").expect("a pipe"), "through");
        assert!(fs::metadata(&path).expect("a pipe").file_type().is_fifo());
    }

    #[tokio::test(start_paused = true)]
    async fn pipe_without_reader_times_out() {
        let folder = folder();
        let path = folder.path().join("pipe");
        let mode = rustix::fs::Mode::from_raw_mode(0o600);
        rustix::fs::mknodat(rustix::fs::CWD, &path, rustix::fs::FileType::Fifo, mode, 0).expect("a pipe");
        let refused = write(&path, "x").await.expect_err("nobody reads");
        assert!(refused.to_string().contains("start its reader first"), "{refused}");
    }

    #[tokio::test]
    async fn folder_is_refused() {
        let refused = write(folder().path(), "x").await.expect_err("a folder");
        assert_eq!(refused.exit_code(), 2);
        let refused = write(&folder().path().join("no/file"), "x").await.expect_err("no such folder");
        assert!(refused.to_string().contains("there is no folder"), "{refused}");
    }
}
