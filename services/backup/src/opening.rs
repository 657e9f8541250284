//! Opens a plain or encrypted backup and reads its header.

use std::{
    fs::{self, File},
    io::{self, BufReader, Chain, Cursor, Read, Seek},
    path::Path,
};

use flate2::read::MultiGzDecoder;
use hubbub_base::failure::Failure;
use hubbub_storage::transfer::backup::{Flaw, Header};

use crate::{
    folder,
    sealing::{self, OpenError, Opener, Passphrase},
};

/// How to give a passphrase.
const PASSPHRASE_HINT: &str = "with --passphrase-file FILE or the variable HUBBUB_BACKUP_PASSPHRASE";

/// The magic bytes of gzip.
const GZIP: &[u8] = &[0x1f, 0x8b];

/// A backup that can be read.
pub struct OpenBackup {
    pub header: Header,
    /// The whole backup, including the header.
    pub content: Chain<Cursor<Vec<u8>>, Box<dyn Read + Send>>,
}

impl std::fmt::Debug for OpenBackup {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Opened").field("header", &self.header).finish_non_exhaustive()
    }
}

/// Converts a flaw in `file` to the failure with the matching exit code.
#[must_use]
pub fn flawed(file: &Path, flaw: &Flaw) -> Failure {
    let text = format!("{} {flaw}", file.display());
    if matches!(flaw, Flaw::Unread(_)) { Failure::Failed(text) } else { Failure::Damaged(text) }
}

/// Finds the real cause of a header `flaw`. A corrupt byte can look like a newer release or another file type, and
/// only the checksums at the end distinguish these.
fn cause(flaw: Flaw, rest: &mut impl Read) -> Flaw {
    match flaw {
        Flaw::Newer(_) | Flaw::NoBackup => io::copy(rest, &mut io::sink()).map_or_else(Flaw::from, |_| flaw),
        _ => flaw,
    }
}

/// Accepts only regular files: a pipe could block forever, and a backup is read twice.
fn ensure_file(file: &Path) -> Result<(), Failure> {
    let kind = fs::metadata(file).map_err(|error| Failure::unread(file, &error))?.file_type();
    let name = file.display();
    match (kind.is_file(), kind.is_dir()) {
        (true, _) => Ok(()),
        (_, true) => Err(Failure::Failed(format!(
            "{name} is a folder: name one of the backups in it, which `hubbub backup list {name}` shows"
        ))),
        _ => Err(Failure::Failed(format!("{name} is no file on a disk: copy the backup to one first"))),
    }
}

/// Opens `file`. Blocks for a few tenths of a second if it is encrypted.
///
/// # Errors
/// A sentence with the remedy.
pub fn open(file: &Path, passphrase: Option<&Passphrase>) -> Result<OpenBackup, Failure> {
    let unread = |error| Failure::unread(file, &error);
    ensure_file(file)?;
    let mut sealed = File::open(file).map_err(unread)?;
    let mut mark = Vec::new();
    (&mut sealed).take(sealing::MAGIC.len() as u64).read_to_end(&mut mark).map_err(unread)?;
    let is_sealed = mark == sealing::MAGIC;
    // A file truncated within the magic bytes still counts as a backup.
    if ![GZIP, sealing::MAGIC].iter().any(|begin| begin.iter().zip(&mark).all(|(one, other)| one == other)) {
        return Err(flawed(file, &Flaw::NoBackup));
    }
    sealed.rewind().map_err(unread)?;
    let content: Box<dyn Read + Send> = match (is_sealed, passphrase) {
        (false, _) => Box::new(sealed),
        (true, None) => {
            return Err(Failure::Usage(format!(
                "{} is sealed: give its passphrase {PASSPHRASE_HINT}",
                file.display()
            )));
        }
        (true, Some(passphrase)) => {
            let opened = Opener::new(BufReader::new(sealed), passphrase).map_err(|error| {
                let text = format!("{} {error}", file.display());
                match error {
                    OpenError::Passphrase => Failure::Refused(text),
                    OpenError::Unknown => Failure::Damaged(text),
                    OpenError::Io(error) => flawed(file, &error.into()),
                }
            })?;
            Box::new(opened)
        }
    };
    let mut content: Box<dyn Read + Send> = Box::new(MultiGzDecoder::new(content));
    let (header, taken) = folder::header(&mut content).map_err(|flaw| flawed(file, &cause(flaw, &mut content)))?;
    Ok(OpenBackup { header, content: Cursor::new(taken).chain(content) })
}

#[cfg(test)]
mod tests {
    use std::{fs, io::Write as _};

    use flate2::{Compression, write::GzEncoder};
    use hubbub_protocol::time::Timestamp;
    use hubbub_storage::transfer::backup::{
        Schemas,
        frame::{Frame, Kind, MARK},
    };

    use super::*;

    #[test]
    fn corrupt_byte_is_not_reported_as_newer_version() {
        let header = serde_json::json!({
            "hubbub": "0.1.0", "cut": Timestamp(5), "store": "sqlite", "rows": 0, "events": 0, "shard_bits": 6, "settings": "",
            "schema": Schemas::KNOWN, "tables": [],
        });
        let frames = [Frame::bytes(Kind::Header, header.to_string().as_bytes()), Frame::bytes(Kind::End, &[0; 8])];
        let mut packed = GzEncoder::new(Vec::new(), Compression::none());
        packed.write_all(&[MARK.as_slice(), &frames.concat()].concat()).expect("memory");
        let whole = packed.finish().expect("memory");
        let folder = tempfile::tempdir().expect("a temporary folder");
        let file = folder.path().join("backup");
        let opened = |bytes: &[u8]| {
            fs::write(&file, bytes).expect("a writable folder");
            open(&file, None).map(|backup| backup.header.hubbub)
        };
        assert_eq!(opened(&whole).expect("it is whole"), "0.1.0");
        for at in 0..whole.len() {
            let mut changed = whole.clone();
            changed[at] ^= 1;
            // Corruption that opening misses is detected when the file is read to its end.
            let Err(failure) = opened(&changed) else { continue };
            assert!(!failure.to_string().contains("newer"), "byte {at}: {failure}");
        }
    }
}
