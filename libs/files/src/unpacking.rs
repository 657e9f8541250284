//! Checks that an archive's contents are within a virus scanner's limits.
//!
//! clamd skips what lies beyond its limits inside an archive, and reports the file as clean. Headers may lie about
//! sizes, so ZIP, gzip and tar archives are unpacked in memory, with the archives in them.

use std::io::{BufRead, Cursor, Read, Seek};

use flate2::read::{DeflateDecoder, MultiGzDecoder};
use zip::{CompressionMethod, ZipArchive};

/// clamd's `MaxFiles`, and half its `MaxRecursion`, which also counts layers of documents.
const ENTRIES_MAX: u64 = 10_000;
const DEPTH_MAX: usize = 8;
/// clamd's `MaxScanSize` is by default four times its `MaxFileSize`.
const TOTAL_FACTOR: u64 = 4;
const TAR_BLOCK: usize = 512;

/// A limit is exceeded.
struct Exceeded;

/// What is left of the limits.
struct Budget {
    entry_bytes: u64,
    total_bytes: u64,
    entries: u64,
}

/// Whether a file holds an entry of more than `entry_bytes`, or too much in all. A damaged archive counts as far as it
/// can be read.
pub(crate) fn exceeds(file: impl BufRead + Seek, size: u64, entry_bytes: u64) -> bool {
    let total_bytes = entry_bytes.saturating_mul(TOTAL_FACTOR).saturating_sub(size);
    Budget { entry_bytes, total_bytes, entries: ENTRIES_MAX }.archive(file, 0).is_err()
}

fn is_tar(head: &[u8]) -> bool {
    head.get(257..262) == Some(b"ustar")
}

impl Budget {
    fn archive(&mut self, mut file: impl BufRead + Seek, depth: usize) -> Result<(), Exceeded> {
        let head = file.fill_buf().unwrap_or_default();
        if head.starts_with(&[0x1f, 0x8b]) {
            self.entry(&mut MultiGzDecoder::new(file), depth)
        } else if is_tar(head) {
            self.tar(file, depth)
        } else {
            // A ZIP archive may follow anything, such as a program or a picture.
            self.zip(file, depth)
        }
    }

    fn zip(&mut self, file: impl Read + Seek, depth: usize) -> Result<(), Exceeded> {
        let Ok(mut archive) = ZipArchive::new(file) else { return Ok(()) };
        for index in 0..archive.len() {
            let Ok(mut entry) = archive.by_index_raw(index) else { continue };
            match entry.compression() {
                _ if entry.size() > self.entry_bytes => return Err(Exceeded),
                CompressionMethod::Stored => self.entry(&mut entry, depth)?,
                CompressionMethod::Deflated => self.entry(&mut DeflateDecoder::new(entry), depth)?,
                _ => self.spend(entry.size())?,
            }
        }
        Ok(())
    }

    fn tar(&mut self, mut file: impl Read + Seek, depth: usize) -> Result<(), Exceeded> {
        let mut header = [0; TAR_BLOCK];
        while file.read_exact(&mut header).is_ok() && is_tar(&header) {
            let digits = String::from_utf8_lossy(&header[124..136]);
            let size = u64::from_str_radix(digits.trim_matches(['\0', ' ']), 8).map_err(|_| Exceeded)?;
            self.entry(&mut file.by_ref().take(size), depth)?;
            let padding = size.next_multiple_of(TAR_BLOCK as u64) - size;
            file.seek_relative(padding.cast_signed()).map_err(|_| Exceeded)?;
        }
        Ok(())
    }

    fn entry(&mut self, content: &mut dyn Read, depth: usize) -> Result<(), Exceeded> {
        let mut bytes = Vec::new();
        // After an error, `bytes` has what came before it.
        let _ = content.take(self.entry_bytes + 1).read_to_end(&mut bytes);
        if bytes.len() as u64 > self.entry_bytes || depth >= DEPTH_MAX {
            return Err(Exceeded);
        }
        self.spend(bytes.len() as u64)?;
        self.archive(Cursor::new(bytes), depth + 1)
    }

    fn spend(&mut self, bytes: u64) -> Result<(), Exceeded> {
        self.total_bytes = self.total_bytes.checked_sub(bytes).ok_or(Exceeded)?;
        self.entries = self.entries.checked_sub(1).ok_or(Exceeded)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::{Compression, write::GzEncoder};
    use zip::{ZipWriter, write::SimpleFileOptions};

    use super::*;

    const LIMIT: usize = 10_000;

    fn zipped(entries: &[&[u8]]) -> Vec<u8> {
        let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
        for (number, entry) in entries.iter().enumerate() {
            archive.start_file(number.to_string(), SimpleFileOptions::default()).expect("memory");
            archive.write_all(entry).expect("memory");
        }
        archive.finish().expect("memory").into_inner()
    }

    fn gzipped(content: &[u8]) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(content).expect("memory");
        encoder.finish().expect("memory")
    }

    fn tarred(content: &[u8]) -> Vec<u8> {
        let mut header = [0; TAR_BLOCK];
        header[124..135].copy_from_slice(format!("{:011o}", content.len()).as_bytes());
        header[257..262].copy_from_slice(b"ustar");
        [&header, content].concat()
    }

    fn is_too_much(file: &[u8]) -> bool {
        exceeds(Cursor::new(file), file.len() as u64, LIMIT as u64)
    }

    /// Malware behind 26 MiB of zeros in a small ZIP archive passed as clean.
    #[test]
    fn oversized_entry_is_found_in_any_archive_format() {
        for (size, expected) in [(LIMIT, false), (LIMIT + 1, true)] {
            let content = vec![0; size];
            let (zip, mut lying) = (zipped(&[b"first", &content]), zipped(&[&content]));
            let directory = lying.windows(4).position(|bytes| bytes == b"PK\x01\x02").expect("a directory");
            lying[directory + 24..directory + 28].copy_from_slice(&[1, 0, 0, 0]);
            let packed = [
                gzipped(&content),
                [gzipped(&content[1..]), gzipped(&[0])].concat(),
                zipped(&[&zip]),
                gzipped(&tarred(&zip)),
                [b"MZ a program", &zip[..]].concat(),
                lying,
                zip,
            ];
            assert_eq!(packed.map(|file| is_too_much(&file)), [expected; 7], "{size}");
        }
    }

    #[test]
    fn total_size_and_depth_are_limited() {
        let entry = &[0; LIMIT][..];
        assert_eq!([is_too_much(&zipped(&[entry; 3])), is_too_much(&zipped(&[entry; 5]))], [false, true]);
        let nested = |depth| (0..depth).fold(b"core".to_vec(), |inner, _| gzipped(&inner));
        assert_eq!([is_too_much(&nested(DEPTH_MAX)), is_too_much(&nested(DEPTH_MAX + 1))], [false, true]);
    }
}
