//! Converts an export of any known format into an archive, and says beforehand what that holds.
//!
//! The whole export is read once, and its messages are sorted in a temporary file. So a damaged export is refused before
//! anything is imported. All of this blocks, and belongs on a thread of its own.

use std::{
    collections::HashSet,
    io::{self, BufWriter, Read as _, Write},
    path::Path,
    sync::atomic::{AtomicU64, Ordering},
};

use bytes::Bytes;
use hubbub_protocol::names::beginning_of;
use hubbub_textfile::Decoder;
use tokio::sync::mpsc;

use crate::{
    bundle::ChannelWriter,
    convert::{
        detect::{detect, unknown},
        input::{ConvertError, ExportFiles as _, stem_of},
        output::{Options, Output, Spool},
        preview::Preview,
    },
    export::sort::Sorter,
    line::{ContentLine, Entry, PIECE_BYTES},
    packed::Packed,
};

/// Archives within archives that are looked into.
const NESTING_MAX: usize = 3;
/// Begins a spooled reference to a file. A line begins with `{`.
const CONTENT: u8 = b'#';
/// Bytes of lines that are sorted in memory at once.
const RUN_BYTES: usize = 48 * 1024 * 1024;

struct Sorting<'a> {
    sorter: Sorter,
    bytes: u64,
    lines: &'a AtomicU64,
}

impl Spool for Sorting<'_> {
    fn line(&mut self, key: Vec<u8>, mut line: Vec<u8>) -> io::Result<()> {
        self.bytes += line.len() as u64;
        self.lines.fetch_add(1, Ordering::Relaxed);
        line.shrink_to_fit();
        self.sorter.put(key, line)
    }

    fn content(&mut self, key: Vec<u8>, sha256: &str, file: &str) -> io::Result<()> {
        self.sorter.put(key, [&[CONTENT], sha256.as_bytes(), file.as_bytes()].concat())
    }
}

/// An export that has been read and found whole.
#[derive(Debug)]
pub struct Conversion {
    /// What it holds.
    pub preview: Preview,
    /// About how many bytes its archive has.
    pub bytes: u64,
    files: Packed,
    sorter: Sorter,
    /// Archives that follow the sorted lines as they are.
    archives: Vec<String>,
}

impl Conversion {
    /// Reads the file or folder at `path`, which its owner calls `name`. Temporary files go to `scratch`, and `lines`
    /// counts what has been read.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub fn read(
        path: &Path,
        name: &str,
        options: &Options,
        scratch: &Path,
        lines: &AtomicU64,
    ) -> Result<Self, ConvertError> {
        let mut files = Packed::open(path, name, scratch)?;
        let mut detected = detect(&files);
        for _ in 0..NESTING_MAX {
            if detected.is_none() && files.unpack_nested()? {
                detected = detect(&files);
            }
        }
        let mut sorting = Sorting { sorter: Sorter::new(scratch.to_owned(), RUN_BYTES), bytes: 0, lines };
        let (mut preview, archives) =
            detected.ok_or_else(|| unknown(&files))?.convert(Output::new(&files, options, &mut sorting))?;
        files.links.iter().for_each(|link| preview.leave_out("links to other files, which are not followed", link));
        preview.name =
            beginning_of(&preview.name, &beginning_of(stem_of(name.trim_end_matches(".gz")), "Imported"));
        let bytes = sorting.bytes
            + preview.file_bytes / 3 * 4
            + archives.iter().filter_map(|name| files.size(name)).sum::<u64>();
        Ok(Self { preview, bytes, files, sorter: sorting.sorter, archives })
    }

    /// Writes the archive to `out`, on a thread of its own. An error ends it.
    pub fn send(self, out: mpsc::Sender<io::Result<Bytes>>) {
        tokio::task::spawn_blocking(move || {
            let mut writer = BufWriter::with_capacity(64 * 1024, ChannelWriter(out.clone()));
            if let Err(error) = self.write(&mut writer).and_then(|()| writer.flush()) {
                drop(writer);
                // The reader may be gone.
                let _ = out.blocking_send(Err(error));
            }
        });
    }

    /// Writes the archive.
    ///
    /// # Errors
    /// Those of `out`, and of files that have changed since they were read.
    pub fn write(self, out: &mut dyn Write) -> io::Result<()> {
        let (mut written, mut text) = (HashSet::new(), Vec::new());
        for line in self.sorter.sorted()? {
            let line = line?;
            let Some(reference) = line.strip_prefix(&[CONTENT]) else {
                out.write_all(&line)?;
                continue;
            };
            let reference = String::from_utf8_lossy(reference);
            let (sha256, name) = reference
                .split_at_checked(64)
                .filter(|(sha256, _)| written.insert((*sha256).to_owned()))
                .unwrap_or_default();
            let mut from = if name.is_empty() { Box::new(io::empty()) } else { self.files.open(name)? };
            for offset in (0..).step_by(PIECE_BYTES as usize) {
                let mut data = Vec::new();
                if from.by_ref().take(PIECE_BYTES).read_to_end(&mut data)? == 0 {
                    break;
                }
                text.clear();
                Entry::Content(ContentLine { sha256: sha256.to_owned(), offset, data }).write(&mut text);
                out.write_all(&text)?;
            }
        }
        for name in &self.archives {
            io::copy(&mut Decoder::new(self.files.open(name)?), out)?;
            out.write_all(b"\n")?;
        }
        Ok(())
    }
}
