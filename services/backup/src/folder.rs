//! A folder of backups: naming, listing and pruning.
//!
//! `hubbub-20261219T213000Z.backup` holds the store as it was at that time (UTC). An encrypted backup ends in
//! `.age`, following the `age` tool's convention. An unfinished one is hidden, has a different name, and is locked
//! by its writer.

use std::{
    fs::{self, File},
    io::{self, Read, Seek, SeekFrom},
    path::{Path, PathBuf},
};

use flate2::read::MultiGzDecoder;
use hubbub_base::failure::Failure;
use hubbub_protocol::time::Timestamp;
use hubbub_storage::transfer::backup::{
    Flaw, Header,
    frame::{Frame, Kind, Splitter},
};
use serde::Serialize;

use crate::sealing;

/// Prefix and suffix of a backup's file name.
const BEGIN: &str = "hubbub-";
const END: &str = ".backup";
const SEALED_END: &str = ".backup.age";
/// Prefix and suffix of an unfinished backup's file name.
pub(crate) const PART_BEGIN: &str = ".hubbub-";
pub(crate) const PART_END: &str = ".part";
/// Maximum bytes read to find the header, which lists the tables and the settings.
const HEADER_BYTES_MAX: usize = 1024 * 1024;
/// The last frame lies within this many bytes of the end of the file.
const END_REACH: u64 = 64;

/// The result of a quick check of a backup file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = BackupState))]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Its start and end are present; `verify` checks the rest.
    Complete,
    /// Encrypted: inspecting it requires the passphrase.
    Sealed,
    /// Its end is missing.
    CutShort,
    /// Written by a later release.
    Newer,
    /// Its beginning cannot be read.
    Damaged,
    /// This user may not read it, or the disk is failing.
    Unreadable,
}

/// A backup in a folder.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = BackupFile))]
pub struct Entry {
    /// The file.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub file: PathBuf,
    /// The time of the snapshot, taken from the file name.
    pub cut: Timestamp,
    /// Its size.
    pub bytes: u64,
    /// The result of a quick check.
    pub state: State,
    /// Version of Hubbub that created it.
    pub hubbub: Option<String>,
    /// The store it was taken from.
    pub store: Option<String>,
    /// Messages and other events in it.
    pub events: Option<u64>,
}

/// The file name for a backup taken at `cut`.
#[must_use]
pub fn name(cut: Timestamp, sealed: bool) -> String {
    let time: String = cut.to_string().chars().filter(|letter| !matches!(letter, '-' | ':')).collect();
    let time = time.split('.').next().unwrap_or_default();
    format!("{BEGIN}{time}Z{}", if sealed { SEALED_END } else { END })
}

/// Parses the time from a backup's file name; `None` for any other name.
pub(crate) fn moment(name: &str) -> Option<Timestamp> {
    let rest = name.strip_prefix(BEGIN)?;
    let time = rest.strip_suffix(SEALED_END).or_else(|| rest.strip_suffix(END))?;
    let (date, time) = time.split_once('T')?;
    let digits = |text: &str, count| text.len() == count && text.bytes().all(|byte| byte.is_ascii_digit());
    let time = time.strip_suffix('Z').filter(|time| digits(time, 6) && digits(date, 8))?;
    let (year, month, day) = (&date[..4], &date[4..6], &date[6..]);
    Timestamp::parse(&format!("{year}-{month}-{day}T{}:{}:{}Z", &time[..2], &time[2..4], &time[4..])).ok()
}

fn read_failure(folder: &Path, error: &io::Error) -> Failure {
    let folder = folder.display();
    match error.kind() {
        io::ErrorKind::NotFound => {
            Failure::NotFound(format!("there is no folder {folder}: name that of the backups"))
        }
        io::ErrorKind::NotADirectory => {
            Failure::Failed(format!("{folder} is no folder: name the one that the backups are in"))
        }
        io::ErrorKind::PermissionDenied => {
            Failure::Failed(format!("cannot read {folder}: {error}: run the command as its owner or as root"))
        }
        _ => Failure::Failed(format!("cannot read {folder}: {error}")),
    }
}

/// The files in a folder that are named like backups, newest first.
///
/// # Errors
/// The folder cannot be read.
pub fn files(folder: &Path) -> Result<Vec<(Timestamp, PathBuf)>, Failure> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).map_err(|error| read_failure(folder, &error))? {
        let path = entry.map_err(|error| read_failure(folder, &error))?.path();
        let cut = path.file_name().and_then(|name| moment(name.to_str()?));
        found.extend(cut.filter(|_| path.is_file()).map(|cut| (cut, path)));
    }
    found.sort_by(|one, other| other.cmp(one));
    Ok(found)
}

/// Lists up to `most` backups in a folder, newest first.
///
/// # Errors
/// The folder cannot be read.
pub fn list(folder: &Path, most: usize) -> Result<Vec<Entry>, Failure> {
    let entry = |(cut, file): (Timestamp, PathBuf)| {
        // Skip a file that has just been removed.
        let bytes = fs::metadata(&file).ok()?.len();
        let (state, header) = inspect(&file).unwrap_or((State::Unreadable, None));
        let (hubbub, store, events) = match header {
            Some(header) => (Some(header.hubbub), Some(header.store), Some(header.events)),
            None => (None, None, None),
        };
        Some(Entry { file, cut, bytes, state, hubbub, store, events })
    };
    Ok(files(folder)?.into_iter().filter_map(entry).take(most).collect())
}

fn inspect(path: &Path) -> io::Result<(State, Option<Header>)> {
    let mut file = File::open(path)?;
    let mut begin = vec![0; sealing::MAGIC.len()];
    if file.read_exact(&mut begin).is_ok() && begin == sealing::MAGIC {
        return Ok((State::Sealed, None));
    }
    file.rewind()?;
    let header = match header(&mut MultiGzDecoder::new(&file)) {
        Ok((header, _)) => header,
        Err(Flaw::Unread(error)) => return Err(error),
        Err(Flaw::Newer(_)) => return Ok((State::Newer, None)),
        Err(Flaw::CutShort) => return Ok((State::CutShort, None)),
        Err(_) => return Ok((State::Damaged, None)),
    };
    let mut end = Vec::new();
    let length = file.metadata()?.len();
    file.seek(SeekFrom::Start(length.saturating_sub(END_REACH)))?;
    file.read_to_end(&mut end)?;
    let last = Frame::bytes(Kind::End, &header.rows.to_le_bytes());
    // It is followed by gzip's eight-byte trailer.
    let whole = end.len().checked_sub(8).is_some_and(|until| end[..until].windows(last.len()).any(|at| at == last));
    Ok((if whole { State::Complete } else { State::CutShort }, Some(header)))
}

/// Reads the header of a decompressed backup, and also returns the bytes consumed.
///
/// # Errors
/// [`Flaw`].
pub fn header(backup: &mut impl Read) -> Result<(Header, Vec<u8>), Flaw> {
    let (mut frames, mut taken) = (Splitter::default(), Vec::new());
    let mut buffer = vec![0; 16 * 1024];
    loop {
        let read = match backup.read(&mut buffer) {
            Err(error) if taken.is_empty() && error.kind() == io::ErrorKind::InvalidInput => {
                return Err(Flaw::NoBackup);
            }
            read => read?,
        };
        let bytes = buffer.get(..read).unwrap_or_default();
        taken.extend_from_slice(bytes);
        frames.push(bytes);
        match frames.next_frame()? {
            Some(frame) => return frame.header().map(|header| (header, taken)),
            None if read == 0 => return Err(frames.end().err().unwrap_or(Flaw::CutShort)),
            None if taken.len() > HEADER_BYTES_MAX => return Err(Flaw::Damaged("its header has no end")),
            None => {}
        }
    }
}

/// Removes all but the newest `keep` backups, and returns the removed files. `made` always counts among the newest,
/// whatever its name, because the clock may have been wrong when the others were created.
///
/// # Errors
/// The folder cannot be read, or a file cannot be removed.
pub fn prune(folder: &Path, keep: usize, made: &Path) -> Result<Vec<PathBuf>, Failure> {
    let others =
        files(folder)?.into_iter().map(|(_, file)| file).filter(|file| file.file_name() != made.file_name());
    let old: Vec<PathBuf> = others.skip(keep.max(1) - 1).collect();
    for file in &old {
        fs::remove_file(file).map_err(|error| {
            Failure::Failed(format!("cannot remove the old backup {}: {error}", file.display()))
        })?;
    }
    Ok(old)
}

/// Removes files left behind by interrupted backups.
pub(crate) fn remove_unfinished(folder: &Path) {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let parts = entries.filter(|entry| {
        let name = entry.file_name();
        name.to_str().is_some_and(|name| name.starts_with(PART_BEGIN) && name.ends_with(PART_END))
    });
    for part in parts {
        // A locked file is still being written. One that cannot be removed only takes space.
        if File::open(part.path()).is_ok_and(|file| file.try_lock().is_ok()) {
            let _ = fs::remove_file(part.path());
        }
    }
}

/// The default backup folder within a data directory.
pub const FOLDER: &str = "backups";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_name_encodes_backup_time() {
        let cut = Timestamp::parse("2026-12-19T21:30:05.123Z").expect("a time");
        for sealed in [false, true] {
            let name = name(cut, sealed);
            assert!(name.starts_with("hubbub-20261219T213005Z.backup"), "{name}");
            assert_eq!(moment(&name), Some(Timestamp(cut.0 - 123)));
        }
        for other in
            ["hubbub.toml", "hubbub-.backup", "hubbub-2026121öT213005Z.backup", "hubbub-20261219T213005.backup"]
        {
            assert_eq!(moment(other), None, "{other}");
        }
    }

    #[test]
    fn prune_keeps_newest_backups_and_unrelated_files() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let at = |name: &str| folder.path().join(name);
        let days = ["01", "02", "03", "04"].map(|day| format!("hubbub-202612{day}T030000Z.backup"));
        for name in days.iter().map(String::as_str).chain(["notes.txt", ".hubbub-x.part"]) {
            fs::write(at(name), "").expect("a writable folder");
        }
        let gone = prune(folder.path(), 2, &at(&days[3])).expect("they can be removed");
        assert_eq!(gone, [at(&days[1]), at(&days[0])]);
        assert!(at(&days[3]).exists() && at(&days[2]).exists() && at("notes.txt").exists());
        // The existing backups were created while the clock was ahead.
        fs::write(at(&days[0]), "").expect("a writable folder");
        prune(folder.path(), 1, &at(&days[0])).expect("they can be removed");
        assert!(at(&days[0]).exists() && !at(&days[3]).exists());
        let held = File::create(at(".hubbub-y.part")).expect("a writable folder");
        held.lock().expect("nobody has it");
        remove_unfinished(folder.path());
        assert!(!at(".hubbub-x.part").exists() && at(".hubbub-y.part").exists());
    }

    #[test]
    fn file_named_like_backup_hides_no_real_backup() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let at = |day: &str| folder.path().join(format!("hubbub-202612{day}T030000Z.backup"));
        fs::write(at("01"), "").expect("a writable folder");
        fs::create_dir(at("02")).expect("a writable folder");
        std::os::unix::fs::symlink("/nonexistent", at("03")).expect("a writable folder");
        let found = list(folder.path(), usize::MAX).expect("it can be read");
        assert_eq!(
            found.iter().map(|entry| (&entry.file, entry.state)).collect::<Vec<_>>(),
            [(&at("01"), State::CutShort)]
        );
    }
}
