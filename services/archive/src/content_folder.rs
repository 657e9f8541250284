//! Keeps an archive's file content on disk until the messages that use it are read.

use std::{io, path::PathBuf};

use tempfile::TempDir;
use tokio::{fs, io::AsyncWriteExt};

use crate::line::ContentLine;

/// A temporary folder with a file for each hash.
#[derive(Debug)]
pub(crate) struct ContentFolder(pub(crate) TempDir);

impl ContentFolder {
    /// Appends a piece. One that is missing or out of order shows later, as a wrong hash.
    pub(crate) async fn add(&self, piece: &ContentLine) -> io::Result<()> {
        let path = self.0.path().join(&piece.sha256);
        // The stored content may be a link to this file, so one that has been used is never written to again.
        if fs::try_exists(path.with_extension("whole")).await? {
            return Ok(());
        }
        let mut file = fs::File::options().create(true).append(true).open(&path).await?;
        if file.metadata().await?.len() == piece.offset {
            file.write_all(&piece.data).await?;
        }
        file.flush().await
    }

    /// Returns the file assembled for this hash, if any. Later pieces are ignored.
    pub(crate) async fn close(&self, sha256: &str) -> io::Result<Option<PathBuf>> {
        let path = self.0.path().join(sha256);
        let whole = path.with_extension("whole");
        let is_there = fs::try_exists(&whole).await?
            || fs::rename(&path, &whole).await.is_ok()
            || fs::try_exists(&whole).await?;
        Ok(is_there.then_some(whole))
    }
}
