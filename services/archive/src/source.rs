//! Reads an archive's bytes as numbered lines: unzips gzip, decodes text in common encodings, and parses object by
//! object.
//!
//! The reader runs on its own thread, so that unzipping and parsing continue while earlier lines are committed.
//!
//! # Failure
//!
//! The first line that cannot be read ends the archive, with its number; earlier ones are returned.

use std::{
    cell::Cell,
    io::{self, BufReader, Read},
    rc::Rc,
};

use bytes::Bytes;
use flate2::read::MultiGzDecoder;
use hubbub_textfile::{Decoder, NotText};
use tokio::sync::mpsc;

use super::{
    line::{Entry, LINE_BYTES_MAX, LineError},
    seen_ids::{SeenBefore, SeenIds},
};
use crate::convert::{foreign, jsonl::Objects};

/// Lines per batch: about 2,300 events or 1 MB, which take a tenth of a second to commit.
pub const BATCH_LINES: usize = 2_000;
/// Byte limit of a batch, for archives with long lines; one line may exceed it.
const BATCH_BYTES: usize = 8 * 1024 * 1024;
/// Batches read ahead of the one that is being committed.
const BATCHES_AHEAD: usize = 2;
/// Chunks of bytes read ahead: 64 of at most 64 KiB are 4 MiB.
pub const CHUNKS_AHEAD: usize = 64;
const GZIP: &[u8] = &[0x1f, 0x8b];
/// Magic bytes and names of other compressed formats.
const PACKED: [(&[u8], &str); 6] = [
    (b"PK\x03\x04", "zip"),
    (b"PK\x05\x06", "zip"),
    (b"BZh", "bzip2"),
    (b"\xfd7zXZ", "xz"),
    (b"\x28\xb5\x2f\xfd", "zstd"),
    (b"7z\xbc\xaf", "7z"),
];
/// Length of the longest magic byte sequence.
const SNIFF_BYTES: usize = 5;
/// Advice for an export from another product.
const CONVERT: &str = "is imported without `jsonl`: `hubbub import FILE`";

/// A line with its place in the archive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArchiveLine<T> {
    /// The number of the line on which it starts, counted from 1.
    pub number: u64,
    /// Whether its id appeared earlier.
    pub id_seen: SeenBefore,
    pub content: T,
}

/// Lines in the order of the archive.
#[derive(Debug, Default)]
pub struct Batch {
    pub entries: Vec<ArchiveLine<Entry>>,
    /// Raw bytes read from the archive so far.
    pub bytes: u64,
}

/// Why reading an archive failed.
#[derive(Debug, thiserror::Error)]
pub enum SourceError {
    /// An invalid line.
    #[error(
        "line {line}: {source}: correct or remove that line, then import again; lines already taken in are skipped"
    )]
    Line {
        /// Its number.
        line: u64,
        source: LineError,
    },
    /// The text cannot be decoded.
    #[error("{0}")]
    Text(#[from] NotText),
    /// An unsupported compression format.
    #[error("this is a {0} file: unpack it if it holds an archive in lines of JSON; an export {CONVERT}")]
    Packed(&'static str),
    /// An export from another product.
    #[error("this looks like an export of {0}, which {CONVERT}")]
    Foreign(&'static str),
    /// An I/O error.
    #[error("after line {line}: {source}: the file is cut off or damaged; import it again when it is whole")]
    Read {
        /// The last whole line.
        line: u64,
        source: io::Error,
    },
}

/// Received chunks of bytes as a blocking reader.
#[derive(Debug)]
pub struct Chunks {
    chunks: mpsc::Receiver<io::Result<Bytes>>,
    rest: Bytes,
}

impl Chunks {
    /// Creates a reader and the sender that feeds it.
    #[must_use]
    pub fn channel() -> (mpsc::Sender<io::Result<Bytes>>, Self) {
        let (sender, chunks) = mpsc::channel(CHUNKS_AHEAD);
        (sender, Self { chunks, rest: Bytes::new() })
    }
}

impl Read for Chunks {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.rest.is_empty() {
            match self.chunks.blocking_recv() {
                Some(chunk) => self.rest = chunk?,
                None => return Ok(0),
            }
        }
        let taken = self.rest.len().min(out.len());
        out[..taken].copy_from_slice(&self.rest.split_to(taken));
        Ok(taken)
    }
}

/// Reads `archive` on its own thread, in batches of at most `lines`, until it ends or an error occurs.
pub fn batches(archive: Chunks, lines: usize) -> mpsc::Receiver<Result<Batch, SourceError>> {
    let (sender, batches) = mpsc::channel(BATCHES_AHEAD);
    tokio::task::spawn_blocking(move || {
        let mut counted = CountingReader { inner: archive, bytes_read: Rc::default() };
        let taken = counted.bytes_read.clone();
        let mut beginning = Vec::with_capacity(SNIFF_BYTES);
        if let Err(source) = counted.by_ref().take(SNIFF_BYTES as u64).read_to_end(&mut beginning) {
            let _ = sender.blocking_send(Err(SourceError::Read { line: 0, source }));
            return;
        }
        if let Some((_, name)) = PACKED.iter().find(|(begins, _)| beginning.starts_with(begins)) {
            let _ = sender.blocking_send(Err(SourceError::Packed(name)));
            return;
        }
        let zipped = beginning.starts_with(GZIP);
        let whole = io::Cursor::new(beginning).chain(counted);
        if zipped {
            read_lines(Decoder::new(MultiGzDecoder::new(whole)), lines, &taken, &sender);
        } else {
            read_lines(Decoder::new(whole), lines, &taken, &sender);
        }
    });
    batches
}

struct CountingReader<R> {
    inner: R,
    bytes_read: Rc<Cell<u64>>,
}

impl<R: Read> Read for CountingReader<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let read = self.inner.read(out)?;
        self.bytes_read.set(self.bytes_read.get() + read as u64);
        Ok(read)
    }
}

fn read_lines(from: impl Read, lines: usize, taken: &Cell<u64>, to: &mpsc::Sender<Result<Batch, SourceError>>) {
    let mut objects = Objects::new(BufReader::with_capacity(1 << 16, from));
    let (mut batch, mut bytes, mut ids) = (Batch::default(), 0, SeenIds::default());
    let (mut text, mut is_first) = (Vec::new(), true);
    let end = loop {
        let number = match objects.next(&mut text) {
            Ok(Some(number)) => number,
            Ok(None) => break None,
            Err(source) => break Some(read_error(objects.line(), source)),
        };
        match read_entry(&text) {
            Ok(entry) => {
                let id_seen = if let Entry::Message(line) = &entry { ids.insert(line) } else { SeenBefore::Not };
                batch.entries.push(ArchiveLine { number, id_seen, content: entry });
            }
            Err(_) if is_first && foreign::is_tar(&text) => break Some(SourceError::Packed("tar")),
            Err(_) if is_first && foreign::product_of(&text).is_some() => {
                break foreign::product_of(&text).map(SourceError::Foreign);
            }
            Err(_) if str::from_utf8(&text).is_err() => break Some(NotText::Utf8(number).into()),
            Err(source) => break Some(SourceError::Line { line: number, source }),
        }
        is_first = false;
        bytes += text.len();
        if batch.entries.len() >= lines || bytes >= BATCH_BYTES {
            batch.bytes = taken.get();
            bytes = 0;
            // The import has ended.
            if to.blocking_send(Ok(std::mem::take(&mut batch))).is_err() {
                return;
            }
        }
    };
    batch.bytes = taken.get();
    let last = (end.is_none() || !batch.entries.is_empty()).then_some(Ok(batch));
    for sent in last.into_iter().chain(end.map(Err)) {
        // The import has ended.
        if to.blocking_send(sent).is_err() {
            return;
        }
    }
}

fn read_entry(text: &[u8]) -> Result<Entry, LineError> {
    if text.len() >= LINE_BYTES_MAX { Err(LineError::Long) } else { Entry::read(text) }
}

fn read_error(line: u64, source: io::Error) -> SourceError {
    match source.downcast::<NotText>() {
        Ok(error) => error.into(),
        Err(source) => SourceError::Read { line: line - 1, source },
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    const LINE: &str = r#"{"id":"a","room":"r","user":"u","ts":"2015-06-06T10:00:00Z","text":"x"}"#;

    async fn read(bytes: Vec<u8>, chunk: usize) -> Result<Vec<u64>, String> {
        let (sender, chunks) = Chunks::channel();
        let mut batches = batches(chunks, BATCH_LINES);
        tokio::spawn(async move {
            for chunk in bytes.chunks(chunk) {
                if sender.send(Ok(Bytes::copy_from_slice(chunk))).await.is_err() {
                    return;
                }
            }
        });
        let mut numbers = Vec::new();
        while let Some(batch) = batches.recv().await {
            let batch = batch.map_err(|error| error.to_string())?;
            numbers.extend(batch.entries.iter().map(|entry| entry.number));
        }
        Ok(numbers)
    }

    #[tokio::test]
    async fn gzip_is_detected_by_content() {
        let plain = format!("{LINE}\n\n{LINE}\r\n{LINE}\n").into_bytes();
        let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        gzip.write_all(&plain).expect("memory");
        let gzip = gzip.finish().expect("memory");
        assert_eq!(read(plain.clone(), 7).await, Ok(vec![1, 3, 4]));
        assert_eq!(read(gzip.clone(), 7).await, Ok(vec![1, 3, 4]));
        assert_eq!(read([gzip.clone(), gzip].concat(), 7).await, Ok(vec![1, 3, 4, 5, 7, 8]), "in two parts");
        assert_eq!(read(plain[..plain.len() - 1].to_vec(), 7).await, Ok(vec![1, 3, 4]), "without its last end");
        assert_eq!(read(Vec::new(), 1).await, Ok(Vec::new()));
    }

    #[tokio::test]
    async fn bad_line_and_truncated_file_are_reported() {
        let bad = read(format!("{LINE}\n{{}}\n").into_bytes(), 1_000).await.expect_err("a bad line");
        assert!(bad.starts_with("line 2: not a line of an archive: missing field `id`"), "{bad}");
        let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        gzip.write_all(format!("{LINE}\n").repeat(500).as_bytes()).expect("memory");
        let mut cut = gzip.finish().expect("memory");
        cut.truncate(cut.len() - 9);
        let cut = read(cut, 1_000).await.expect_err("cut off");
        assert!(cut.contains("cut off or damaged"), "{cut}");
        let long =
            read([b"{\"id\":\"", &[b'x'; LINE_BYTES_MAX][..]].concat(), 1 << 16).await.expect_err("too long");
        assert!(long.contains("longer than"), "{long}");
    }

    #[tokio::test]
    async fn archive_is_read_in_common_saved_forms() {
        let lines = format!("\u{feff}{LINE},\r\n  \r\n{LINE}\r\n");
        let utf16 = lines.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [lines.clone().into_bytes(), utf16] {
            assert_eq!(read(bytes, 7).await, Ok(vec![1, 3]));
        }
        assert_eq!(read(format!("[{LINE},\n{LINE}]").into_bytes(), 7).await, Ok(vec![1, 2]));
        let windows = format!("{LINE}\n{}\n", LINE.replace('x', "?")).into_bytes();
        let windows = windows.into_iter().map(|byte| if byte == b'?' { 0xe9 } else { byte }).collect();
        let refused = read(windows, 7).await.expect_err("a code page");
        assert!(refused.starts_with("line 2 is not UTF-8 text"), "{refused}");
        let zip = read(b"PK\x03\x04rest".to_vec(), 3).await.expect_err("a zip file");
        assert!(zip.contains("zip file: unpack it"), "{zip}");
    }
}
