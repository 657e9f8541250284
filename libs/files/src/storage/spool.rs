//! Writes streams to local files and hashes them, off the threads that serve messages.

use std::{
    fs::File,
    io::{self, BufReader, Write},
    path::Path,
};

use bytes::Bytes;
use futures_util::{TryStreamExt, stream::BoxStream};
use ring::digest::{Context, SHA256};
use tempfile::{NamedTempFile, TempPath};
use tokio::task::spawn_blocking;

/// Bytes that are gathered for one write, while the previous write runs.
const BATCH_BYTES: usize = 512 * 1024;

/// Computes a SHA-256 of what is written to it.
pub struct Hasher(Context);

impl std::fmt::Debug for Hasher {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Hasher")
    }
}

impl Default for Hasher {
    fn default() -> Self {
        Self(Context::new(&SHA256))
    }
}

impl Hasher {
    /// Adds bytes.
    pub fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    /// The hash in hexadecimal.
    #[must_use]
    pub fn finish(self) -> String {
        self.0.finish().as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

impl Write for Hasher {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.update(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A local file's SHA-256 in hexadecimal, and its size.
///
/// # Errors
/// It cannot be read.
pub async fn sha256_of(file: &Path) -> io::Result<(String, u64)> {
    let file = File::open(file)?;
    let hash = move || {
        let mut hasher = Hasher::default();
        let size = io::copy(&mut BufReader::with_capacity(BATCH_BYTES, file), &mut hasher)?;
        Ok((hasher.finish(), size))
    };
    spawn_blocking(hash).await?
}

pub(super) async fn write(
    file: NamedTempFile,
    mut bytes: BoxStream<'static, io::Result<Bytes>>,
) -> io::Result<TempPath> {
    let start = |mut file: NamedTempFile, batch: Vec<Bytes>| {
        spawn_blocking(move || batch.iter().try_for_each(|chunk| file.write_all(chunk)).map(|()| file))
    };
    let (mut writing, mut batch, mut size) = (start(file, Vec::new()), Vec::new(), 0);
    while let Some(chunk) = bytes.try_next().await? {
        // A tiny chunk can keep a whole network buffer alive.
        size += chunk.len().max(BATCH_BYTES / 64);
        batch.push(chunk);
        if size >= BATCH_BYTES {
            (writing, size) = (start(writing.await??, std::mem::take(&mut batch)), 0);
        }
    }
    Ok(start(writing.await??, batch).await??.into_temp_path())
}
