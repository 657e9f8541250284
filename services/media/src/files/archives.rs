//! Reads files for exports, and adds files from imports.

use std::path::Path;

use hubbub_files::{
    media_type,
    storage::{ByteStream, key, sha256_of},
};
use hubbub_protocol::{
    attachment::{Attachment, FileState, Voice},
    error::Refusal,
    file_name,
    ids::{FileId, UserId},
};
use hubbub_storage::{OrUnavailable as _, files::File};
use tempfile::TempDir;

use super::{Files, unavailable, uploads::description};

/// The metadata of a file that is added without an upload.
#[derive(Debug, Clone, Copy)]
pub struct ImportedFile<'a> {
    pub name: &'a str,
    /// The expected SHA-256 of the content, in hex.
    pub sha256: &'a str,
    pub description: Option<&'a str>,
    pub voice: Option<&'a Voice>,
}

impl Files {
    /// The content with this hash, if the file storage has it.
    pub async fn export_content(&self, sha256: &str) -> Result<Option<ByteStream>, Refusal> {
        match self.storage.read(&key::content(sha256), None).await {
            Err(error) if error.is_missing() => {
                tracing::warn!(sha256, "export skips a file that is missing from the file storage");
                Ok(None)
            }
            found => Ok(Some(found.map_err(unavailable)?.1)),
        }
    }

    /// Creates a temporary folder for the content of an import.
    pub fn import_folder(&self) -> Result<TempDir, Refusal> {
        // This creates the parent folder.
        self.storage.temp_file().map_err(unavailable)?;
        tempfile::tempdir_in(self.storage.temp_folder()).map_err(unavailable)
    }

    /// An imported file takes the same steps as an uploaded one. Quotas and a community's rules do not apply to it.
    /// Returns `None` if the content has a different hash or is rejected.
    pub async fn import_file(
        &self,
        owner: UserId,
        named: ImportedFile<'_>,
        content: &Path,
    ) -> Result<Option<Attachment>, Refusal> {
        self.check_shared()?;
        let (sha256, size) = sha256_of(content).await.map_err(unavailable)?;
        if sha256 != named.sha256 || size == 0 {
            return Ok(None);
        }
        let id = FileId::from_raw(self.hub.next_id());
        let attachment = Attachment {
            description: named.description.and_then(|text| description(text.to_owned()).ok().flatten()),
            voice: named.voice.cloned().and_then(|voice| voice.checked().ok()),
            state: FileState::Checking,
            ..Attachment::new(id, file_name::shown(named.name), media_type::UNKNOWN, size)
        };
        self.storage.put(&key::part(id, 0), content, media_type::UNKNOWN).await.map_err(unavailable)?;
        let file = File { due_at: Some(self.lease_end()), ..File::new(attachment, owner, self.hub.now()) };
        self.store().add_file(&file).await.or_unavailable()?;
        self.work(file).await;
        let file = self.find(id).await?;
        match file.state() {
            FileState::Rejected => Ok(None),
            FileState::Checking => Err(hubbub_actors::room::files::not_ready(&file)),
            _ => Ok(Some(file.attachment.with_voice_only_if_audio())),
        }
    }
}
