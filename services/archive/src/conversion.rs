//! Converts an export of any known format into an archive, with a preview of its content.
//!
//! The whole export is read first, and its messages are sorted in a temporary file. So a damaged export is refused before
//! anything is imported. All of this blocks, and belongs on a thread of its own.
//!
//! # Invariant
//!
//! Every file is either opened by a converter or listed in the preview. If the unread files include archives or further
//! exports, these are added and the conversion starts again; an ordinary export takes one pass.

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
        detect::{Converted, Detected, detect, unknown, why_unread},
        input::{ConvertError, ExportFiles as _, is_media, stem_of},
        output::{Options, Spool},
        preview::Preview,
    },
    export::sort::Sorter,
    line::{ContentLine, Entry, PIECE_BYTES},
    packed::Packed,
};

/// Maximum depth of nested archives.
const NESTING_MAX: usize = 3;
/// Maximum passes over an export: one per format and nesting level. Files still unread after that are listed.
const PASSES_MAX: usize = 16;
const NOT_UNPACKED: &str =
    "archives that are damaged, encrypted, too large or of an unknown kind; unpack them, and import again";
/// First byte of a spooled file reference. A JSON line starts with `{`.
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

/// Detects the export, and unpacks archives until there is one. `nesting` counts their levels.
fn find_export(files: &mut Packed, nesting: &mut usize) -> Result<Detected, ConvertError> {
    loop {
        if let Some(detected) = detect(files) {
            return Ok(detected);
        }
        let names = files.names().to_vec();
        if *nesting == NESTING_MAX || !files.unpack(names.iter())? {
            return Err(files.tried.values().flatten().next().cloned().unwrap_or_else(|| unknown(files)));
        }
        *nesting += 1;
    }
}

/// An export that has been read and validated.
#[derive(Debug)]
pub struct Conversion {
    pub preview: Preview,
    /// Approximate size of the resulting archive.
    pub bytes: u64,
    files: Packed,
    sorter: Sorter,
    /// Native archives, appended unchanged after the sorted lines.
    archives: Vec<String>,
}

impl Conversion {
    /// Reads the file or folder at `path`, whose original name is `name`. Temporary files go to `scratch`, and
    /// `lines` counts the lines read.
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
        let (mut files, mut nesting, mut passes) = (Packed::open(path, name, scratch)?, 0, 1);
        let mut detected = find_export(&mut files, &mut nesting)?;
        let (Converted { mut preview, archives, unread, refusal }, sorting) = loop {
            lines.store(0, Ordering::Relaxed);
            let mut sorting = Sorting { sorter: Sorter::new(scratch.to_owned(), RUN_BYTES), bytes: 0, lines };
            let converted = detected.convert(&files, options, &mut sorting)?;
            passes += 1;
            if passes > PASSES_MAX {
                break (converted, sorting);
            }
            // Further exports come first: an unread archive may be their attachment.
            if detected.widen(&files, &converted.unread) {
                continue;
            }
            if nesting == NESTING_MAX || !files.unpack(converted.unread.iter().filter(|name| !is_media(name)))? {
                break (converted, sorting);
            }
            nesting += 1;
        };
        refusal.map_or(Ok(()), Err)?;
        for file in &unread {
            let is_packed = files.tried.get(file).is_some_and(Option::is_some);
            preview.leave_out_file(if is_packed { NOT_UNPACKED } else { why_unread(&files, file) }, file);
        }
        files
            .links
            .iter()
            .for_each(|link| preview.leave_out_file("links to other files, which are not followed", link));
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
    /// Writing to `out` fails, or a file has changed since it was read.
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
