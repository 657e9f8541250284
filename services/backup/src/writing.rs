//! Writes a backup to a hidden, locked file, and renames it once it is complete and synced.
//!
//! # Failure
//!
//! If it ends early, there is no backup. A killed process leaves a hidden file, which the next backup removes.
//! A backup that lacks uploaded files or events is a failure too ([`super::incomplete`]).

use std::{
    fs::{self, File, Permissions},
    io::{self, BufWriter, ErrorKind, Write},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use bytes::Bytes;
use flate2::{Compression, write::GzEncoder};
use hubbub_base::{disk::Disk, failure::Failure};
use hubbub_disk as disk;
use hubbub_protocol::ids::NodeId;
use hubbub_storage::transfer::backup::{
    Damage, FrameInspection, Header,
    frame::{Frame, Kind, MARK, Splitter},
};
use tempfile::NamedTempFile;
use tokio::sync::mpsc;

use crate::{
    content::FileCounter,
    files::FileReport,
    folder::{PART_BEGIN, PART_END, name, remove_unfinished},
    incomplete,
    sealing::{Passphrase, Sealer},
    spare::SpareRoom,
    status::LastBackup,
};

/// Chunks queued for the disk; a full queue slows down reading from the store.
pub const CHUNKS_AHEAD: usize = 4;

#[derive(Debug)]
pub struct FinishedBackup {
    pub file: PathBuf,
    pub bytes: u64,
    pub header: Header,
    /// Its uploaded files.
    pub files: FileReport,
}

impl FinishedBackup {
    /// The store's record of this backup, made on `node`.
    #[must_use]
    pub fn record(&self, node: NodeId) -> LastBackup {
        LastBackup { cut: self.header.cut, file: self.file.display().to_string(), bytes: self.bytes, node }
    }
}

/// Progress callback: rows done and total rows.
pub type Step<'a> = &'a mut (dyn FnMut(u64, u64) + Send);

/// The destination of the compressed backup.
enum Output {
    Plain(BufWriter<File>),
    Sealed(Box<Sealer<BufWriter<File>>>),
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::Plain(out) => out.write(bytes),
            Self::Sealed(out) => out.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Self::Plain(out) => out.flush(),
            Self::Sealed(out) => out.flush(),
        }
    }
}

impl Output {
    fn finish(self) -> io::Result<()> {
        let mut out = match self {
            Self::Plain(out) => out,
            Self::Sealed(out) => out.finish()?,
        };
        out.flush()?;
        out.get_ref().sync_all()
    }
}

fn failed(folder: &Path, error: &io::Error) -> Failure {
    let folder = folder.display();
    Failure::Failed(match error.kind() {
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge => {
            format!("the disk of {folder} is full: free up space, or name another folder; no backup was made")
        }
        ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => {
            format!("cannot write to {folder}: make it writable for this user, or name another folder ({error})")
        }
        ErrorKind::NotADirectory | ErrorKind::AlreadyExists => format!("{folder} is no folder: name one"),
        _ => format!("cannot write a backup to {folder}: {error}"),
    })
}

/// Writes all `chunks`, leaving space for the store on the disk `store`. Blocks.
///
/// # Errors
/// A sentence with the remedy; there is no complete backup then.
pub fn write(
    folder: &Path,
    store: &Disk,
    passphrase: Option<&Passphrase>,
    chunks: mpsc::Receiver<Bytes>,
    step: Step<'_>,
) -> Result<FinishedBackup, Failure> {
    disk::make_folder(folder).map_err(|error| failed(folder, &error))?;
    remove_unfinished(folder);
    let part = tempfile::Builder::new()
        .prefix(PART_BEGIN)
        .suffix(PART_END)
        .permissions(Permissions::from_mode(0o600))
        .tempfile_in(folder)
        .map_err(|error| failed(folder, &error))?;
    let spare = SpareRoom::beside(store, folder);
    let (header, files, damage) = fill(&part, spare.as_ref(), passphrase, chunks, step).map_err(|stop| match stop {
        Stop::Disk(error) => failed(folder, &error),
        Stop::Source(why) => Failure::Failed(why),
        Stop::Store => Failure::Failed(format!(
            "the disk of {} has no room for a backup beside what the store needs: free up space, or name a folder on another \
             disk; no backup was made",
            folder.display()
        )),
    })?;
    let missing = files.missing.saturating_add(damage.count());
    let made = publish(part, folder, header, files, missing, passphrase.is_some())
        .map_err(|error| failed(folder, &error))?;
    incomplete::remove_superseded(&made.file, missing);
    incomplete::failure(&made.file, &made.files, &damage).map_or(Ok(made), Err)
}

enum Stop {
    Disk(io::Error),
    Source(String),
    /// The remaining space is reserved for the store.
    Store,
}

impl From<io::Error> for Stop {
    fn from(error: io::Error) -> Self {
        Self::Disk(error)
    }
}

fn fill(
    part: &NamedTempFile,
    spare: Option<&SpareRoom>,
    passphrase: Option<&Passphrase>,
    mut chunks: mpsc::Receiver<Bytes>,
    step: Step<'_>,
) -> Result<(Header, FileReport, Damage), Stop> {
    let file = part.as_file().try_clone()?;
    file.lock()?;
    let out = BufWriter::new(file);
    let out = match passphrase {
        Some(passphrase) => Output::Sealed(Box::new(Sealer::new(out, passphrase)?)),
        None => Output::Plain(out),
    };
    let mut out = GzEncoder::new(out, Compression::fast());
    out.write_all(MARK)?;
    let source =
        |why: &dyn std::fmt::Display| Stop::Source(format!("what the node sends {why}: no backup was made"));
    let (mut frames, mut header, mut rows) = (Splitter::default(), None::<Header>, 0);
    let (mut is_packing, mut files) = (true, FileCounter::default());
    let mut inspection = FrameInspection::default();
    while let Some(chunk) = chunks.blocking_recv() {
        frames.push(&chunk);
        while let Some(frame) = frames.next_frame().map_err(|flaw| source(&flaw))? {
            if frame.kind == Kind::Header {
                header = Some(frame.header().map_err(|flaw| source(&flaw))?);
            }
            files.add(&frame).map_err(|flaw| source(&flaw))?;
            if let Some(header) = &header {
                inspection.add(header, &frame).map_err(|flaw| source(&flaw))?;
            }
            rows += frame.rows();
            step(rows, header.as_ref().map_or(0, |header| header.rows));
            // Most uploads are already compressed, and `folder::list` needs the end frame uncompressed.
            if frame.kind == Kind::End || frame.kind == Kind::Bytes && std::mem::take(&mut is_packing) {
                out = GzEncoder::new(out.finish()?, Compression::none());
            }
            out.write_all(&Frame::bytes(frame.kind, &frame.content))?;
            if spare.is_some_and(SpareRoom::is_reached) {
                return Err(Stop::Store);
            }
        }
    }
    let cut = || Stop::Source("the node could not go on, its log says why: no backup was made".to_owned());
    frames.end().map_err(|_| cut())?;
    out.finish()?.finish()?;
    Ok((header.ok_or_else(cut)?, files.report, inspection.finish()))
}

/// Gives the file its final name. If two backups share a second, the later one's time is advanced.
fn publish(
    mut part: NamedTempFile,
    folder: &Path,
    header: Header,
    files: FileReport,
    missing: u64,
    sealed: bool,
) -> io::Result<FinishedBackup> {
    let bytes = part.as_file().metadata()?.len();
    let mut cut = header.cut;
    loop {
        let file = folder.join(incomplete::name(name(cut, sealed), missing));
        match part.persist_noclobber(&file) {
            Ok(_) => {
                disk::sync_folder_of(&file)?;
                return Ok(FinishedBackup { file: fs::canonicalize(&file).unwrap_or(file), bytes, header, files });
            }
            Err(error) if error.error.kind() == ErrorKind::AlreadyExists => part = error.file,
            Err(error) => return Err(error.error),
        }
        cut.0 += 1_000;
    }
}
