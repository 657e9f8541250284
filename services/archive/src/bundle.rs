//! Writes an export as a zip file with a manifest of hashes, while it is being sent.
//!
//! The zip file is valid only once [`Bundle::finish`] has written its directory, so a broken export cannot pass for a
//! whole one.

use std::{
    collections::BTreeMap,
    io::{self, BufWriter, Write},
    path::Path,
};

use bytes::Bytes;
use futures_util::StreamExt as _;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    time::Timestamp,
};
use sha2::{Digest as _, Sha256};
use tokio::sync::mpsc;
use zip::{ZipArchive, ZipWriter, write::SimpleFileOptions};

use crate::{
    convert::own::{FILES, MANIFEST, Manifest, ManifestEntry},
    files::ArchiveFiles,
    names::hex,
};

/// Capacity of the compression thread's queue.
const PIECES_AHEAD: usize = 8;

/// Sends what is written to it; fails once the receiver is gone.
#[derive(Debug)]
pub(crate) struct ChannelWriter(pub(crate) mpsc::Sender<io::Result<Bytes>>);

impl Write for ChannelWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.blocking_send(Ok(Bytes::copy_from_slice(bytes))).map_err(|_| io::ErrorKind::BrokenPipe)?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[derive(Debug)]
enum Piece {
    File(String),
    Bytes(Bytes),
    End,
}

/// An export that is being written.
#[derive(Debug)]
pub struct Bundle(mpsc::Sender<Piece>);

fn pack(
    mut pieces: mpsc::Receiver<Piece>,
    mut manifest: Manifest,
    out: &mpsc::Sender<io::Result<Bytes>>,
) -> io::Result<()> {
    let mut zip = ZipWriter::new_stream(BufWriter::with_capacity(64 * 1024, ChannelWriter(out.clone())));
    let (options, mut hash) = (SimpleFileOptions::default().large_file(true), Sha256::new());
    loop {
        let Some(piece) = pieces.blocking_recv() else {
            // The error has to come before the directory, which dropping the writer adds.
            let _ = out.blocking_send(Err(io::Error::other("the export was broken off")));
            return Ok(());
        };
        if let Some(last) = manifest.files.last_mut() {
            match &piece {
                Piece::Bytes(bytes) => last.size += bytes.len() as u64,
                Piece::File(_) | Piece::End => last.sha256 = hex(&hash.finalize_reset()),
            }
        }
        match piece {
            Piece::File(path) => {
                // Most uploads are already compressed.
                let level = if path.starts_with(FILES) { 1 } else { 3 };
                zip.start_file(&path, options.compression_level(Some(level)))?;
                manifest.files.push(ManifestEntry { path, size: 0, sha256: String::new() });
            }
            Piece::Bytes(bytes) => {
                hash.update(&bytes);
                zip.write_all(&bytes)?;
            }
            Piece::End => {
                zip.start_file(MANIFEST, options)?;
                zip.write_all(&serde_json::to_vec_pretty(&manifest)?)?;
                return zip.finish()?.flush();
            }
        }
    }
}

/// The path of a file in an export. Only types that a browser displays without running code get an extension.
#[must_use]
pub fn file_path(sha256: &str, media_type: &str) -> String {
    let shown = ["png", "jpeg", "gif", "webp", "mp4", "webm", "ogg", "wav", "pdf"];
    let extension =
        media_type.split_once('/').map(|(_, subtype)| subtype).filter(|subtype| shown.contains(subtype));
    format!("{FILES}{sha256}{}", extension.map(|extension| format!(".{extension}")).unwrap_or_default())
}

impl Bundle {
    /// Begins an export of this `format` and `name`, whose bytes go to `out`.
    #[must_use]
    pub fn begin(format: &str, name: &str, created_at: Timestamp, out: mpsc::Sender<io::Result<Bytes>>) -> Self {
        let manifest = Manifest {
            format: format.to_owned(),
            version: 1,
            name: name.to_owned(),
            created_at,
            files: Vec::new(),
        };
        let (sender, pieces) = mpsc::channel(PIECES_AHEAD);
        tokio::task::spawn_blocking(move || {
            if let Err(error) = pack(pieces, manifest, &out) {
                // The reader may be gone.
                let _ = out.blocking_send(Err(error));
            }
        });
        Self(sender)
    }

    async fn send(&self, piece: Piece) -> Result<(), Refusal> {
        self.0
            .send(piece)
            .await
            .map_err(|_| Refusal::new(ErrorCode::Unavailable, "the export is no longer being read"))
    }

    /// Begins the next file, with its first bytes.
    ///
    /// # Errors
    /// `unavailable` once the reader is gone, as for all methods.
    pub async fn file(&self, path: &str, bytes: Vec<u8>) -> Result<(), Refusal> {
        self.send(Piece::File(path.to_owned())).await?;
        self.write(bytes.into()).await
    }

    /// Adds to the current file.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn write(&self, bytes: Bytes) -> Result<(), Refusal> {
        self.send(Piece::Bytes(bytes)).await
    }

    /// Adds uploaded files, given as media types by hash.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn add_content(
        &self,
        files: &dyn ArchiveFiles,
        content: &BTreeMap<String, String>,
    ) -> Result<(), Refusal> {
        for (sha256, media_type) in content {
            let Some(mut bytes) = files.read(sha256).await? else { continue };
            self.file(&file_path(sha256, media_type), Vec::new()).await?;
            while let Some(chunk) = bytes.next().await {
                self.write(chunk.map_err(|error| {
                    Refusal::new(ErrorCode::Unavailable, format!("a file cannot be read: {error}"))
                })?)
                .await?;
            }
        }
        Ok(())
    }

    /// Writes the manifest and ends the export.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn finish(self) -> Result<(), Refusal> {
        self.send(Piece::End).await
    }
}

/// Unpacks an export that a node has just made into an empty `folder`.
///
/// # Errors
/// When it cannot be read or written.
pub fn unpack(export: std::fs::File, folder: &Path) -> io::Result<()> {
    Ok(ZipArchive::new(io::BufReader::new(export))?.extract(folder)?)
}
