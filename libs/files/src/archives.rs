//! Rejects decompression bombs. Only headers are read; nothing is unpacked.

use std::{fs::File, io::BufReader, os::unix::fs::FileExt};

use zip::ZipArchive;

use crate::job::JobError;

const ENTRIES_MAX: usize = 100_000;

/// Logs compress up to 100 times; only a run of one byte reaches 1,000.
const RATIO_MAX: u128 = 500;

/// Up to this size any ratio is harmless.
const HARMLESS_BYTES: u128 = 32 << 20;

/// Checks a file that begins with `head`, if it is a ZIP or gzip archive. One that cannot be read stays a download.
pub(crate) fn check(head: &[u8], file: &File) -> Result<(), JobError> {
    let packed = file.metadata()?.len();
    let unpacked = match head {
        [b'P', b'K', 3, 4, ..] => {
            let Ok(archive) = ZipArchive::new(BufReader::new(file)) else { return Ok(()) };
            if archive.len() > ENTRIES_MAX {
                return Err(JobError::Rejected(format!(
                    "this archive has more than {ENTRIES_MAX} entries: split it"
                )));
            }
            let entries = archive.metadata();
            (0..entries.len()).filter_map(|at| entries.entry(at).ok()).map(|entry| u128::from(entry.size())).sum()
        }
        [0x1f, 0x8b, _, _, ..] => {
            // Deflate cannot shrink more than 1,032-fold, so a higher figure is the random end of a cut file.
            let mut size = [0; 4];
            file.read_exact_at(&mut size, packed - 4)?;
            Some(u128::from(u32::from_le_bytes(size)))
                .filter(|size| *size <= u128::from(packed) * 1_100)
                .unwrap_or(0)
        }
        _ => return Ok(()),
    };
    if unpacked > HARMLESS_BYTES.max(u128::from(packed) * RATIO_MAX) {
        let times = unpacked / u128::from(packed);
        return Err(JobError::Rejected(format!(
            "this archive unpacks to {times} times its size: send its files instead"
        )));
    }
    Ok(())
}
