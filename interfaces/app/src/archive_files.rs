//! Connects imports and exports to the node's files, so that neither service depends on the other.

use std::{io, path::Path, sync::Arc};

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::stream::BoxStream;
use hubbub_archive::{files::ArchiveFiles, line::LineFile};
use hubbub_media::files::{Files, archives::ImportedFile};
use hubbub_protocol::{attachment::Attachment, error::Refusal, ids::UserId};
use tempfile::TempDir;

/// Wraps `files` for an import or an export.
#[must_use]
pub fn of(files: &Arc<Files>) -> Arc<dyn ArchiveFiles> {
    Arc::new(Adapter(files.clone()))
}

#[derive(Debug)]
struct Adapter(Arc<Files>);

#[async_trait]
impl ArchiveFiles for Adapter {
    async fn read(&self, sha256: &str) -> Result<Option<BoxStream<'static, io::Result<Bytes>>>, Refusal> {
        self.0.export_content(sha256).await
    }

    fn temp_folder(&self) -> Result<TempDir, Refusal> {
        self.0.import_folder()
    }

    async fn add(&self, owner: UserId, named: &LineFile, content: &Path) -> Result<Option<Attachment>, Refusal> {
        let file = ImportedFile {
            name: &named.name,
            sha256: &named.sha256,
            description: named.description.as_deref(),
            voice: named.voice.as_ref(),
        };
        self.0.import_file(owner, file, content).await
    }
}
