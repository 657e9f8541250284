//! Creates files from an archive's content when their messages are imported.

use std::{io, sync::Arc};

use hubbub_protocol::{
    attachment::Attachment,
    error::{ErrorCode, Refusal},
    ids::UserId,
    limits::FILES_MAX,
};
use hubbub_storage::Store;

use crate::{
    content_folder::ContentFolder,
    files::ArchiveFiles,
    line::{ContentLine, Line, LineFile},
    refusals::or_unavailable,
};

/// The files of one import.
#[derive(Debug, Default)]
pub(super) struct ImportedFiles {
    node: Option<Arc<dyn ArchiveFiles>>,
    folder: Option<ContentFolder>,
}

impl ImportedFiles {
    pub(super) const fn new(node: Option<Arc<dyn ArchiveFiles>>) -> Self {
        Self { node, folder: None }
    }

    pub(super) const fn has_content(&self) -> bool {
        self.folder.is_some()
    }

    pub(super) async fn add_content(&mut self, piece: &ContentLine) -> Result<(), Refusal> {
        let Some(node) = &self.node else { return Ok(()) };
        let folder = match &mut self.folder {
            Some(folder) => folder,
            none => none.insert(ContentFolder(node.temp_folder()?)),
        };
        folder.add(piece).await.map_err(disk_refusal)
    }

    /// Makes an avatar or the picture of an emoji, and returns its id. `holder` is the user or the community.
    pub(super) async fn picture(
        &self,
        file: Option<&LineFile>,
        owner: UserId,
        holder: u64,
        store: &dyn Store,
    ) -> Result<Option<String>, Refusal> {
        let (Some(file), Some(node), Some(folder)) = (file, &self.node, &self.folder) else { return Ok(None) };
        let Some(content) = folder.close(&file.sha256).await.map_err(disk_refusal)? else { return Ok(None) };
        let Some(picture) = node.add(owner, file, &content).await?.filter(Attachment::is_picture) else {
            return Ok(None);
        };
        Ok(or_unavailable(store.hold_file(picture.id, holder).await)?.then(|| picture.id.to_string()))
    }

    /// Creates a line's files, and returns whether all succeeded.
    pub(super) async fn store(&self, line: &mut Line, owner: UserId) -> Result<bool, Refusal> {
        if line.is_deleted() {
            return Ok(true);
        }
        if let Some((node, folder)) = self.node.as_ref().zip(self.folder.as_ref()) {
            for file in line.files.iter_mut().take(FILES_MAX) {
                if let Some(done) = folder.close(&file.sha256).await.map_err(disk_refusal)? {
                    file.stored = node.add(owner, file, &done).await?;
                }
            }
        }
        Ok(line.files.iter().all(|file| file.stored.is_some()))
    }
}

fn disk_refusal(error: io::Error) -> Refusal {
    Refusal::new(ErrorCode::Unavailable, format!("cannot keep the archive's files: {error}: free up disk space"))
}
