//! The port through which imports and exports reach the bytes of files.

use std::{fmt::Debug, io, path::Path};

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::stream::BoxStream;
use hubbub_protocol::{attachment::Attachment, error::Refusal, ids::UserId};
use tempfile::TempDir;

use crate::line::LineFile;

/// A node's files. Each method fails with `unavailable`.
#[async_trait]
pub trait ArchiveFiles: Send + Sync + Debug {
    /// The content with this hash, if the node has it.
    async fn read(&self, sha256: &str) -> Result<Option<BoxStream<'static, io::Result<Bytes>>>, Refusal>;

    /// Creates a temporary folder for content whose messages have not been read yet.
    fn temp_folder(&self) -> Result<TempDir, Refusal>;

    /// Creates a file from `content`, which is in a temporary folder. `None` if its hash differs or it is rejected.
    async fn add(&self, owner: UserId, named: &LineFile, content: &Path) -> Result<Option<Attachment>, Refusal>;
}
