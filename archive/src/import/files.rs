//! Keeps the content of an archive's files on disk until their messages come, and then makes files of it.

use std::{io, sync::Arc};

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    limits::FILES_MAX,
};
use tempfile::TempDir;
use tokio::{fs, io::AsyncWriteExt};

use crate::{
    files::ArchiveFiles,
    line::{ContentLine, Line},
};

/// The files of one import.
#[derive(Debug, Default)]
pub(super) struct ImportedFiles {
    node: Option<Arc<dyn ArchiveFiles>>,
    folder: Option<TempDir>,
}

impl ImportedFiles {
    pub(super) const fn new(node: Option<Arc<dyn ArchiveFiles>>) -> Self {
        Self { node, folder: None }
    }

    /// Appends a piece. One that is missing or out of order shows later, as a wrong hash.
    pub(super) async fn add_content(&mut self, piece: ContentLine) -> Result<(), Refusal> {
        let Some(node) = &self.node else { return Ok(()) };
        let folder = match &mut self.folder {
            Some(folder) => folder,
            none => none.insert(node.temp_folder()?),
        };
        let path = folder.path().join(&piece.sha256);
        let written = async {
            // The stored content may be a link to this file, so one that has been used is never written to again.
            let done = path.with_extension("whole");
            if fs::try_exists(&done).await? {
                return Ok(());
            }
            let mut file = fs::File::options().create(true).append(true).open(&path).await?;
            if file.metadata().await?.len() == piece.offset {
                file.write_all(&piece.data).await?;
            }
            file.flush().await
        };
        written.await.map_err(disk_refusal)
    }

    /// Makes the files of a line, and says whether all could be made.
    pub(super) async fn store(&self, line: &mut Line, owner: UserId) -> Result<bool, Refusal> {
        if line.is_deleted() {
            return Ok(true);
        }
        if let Some((node, folder)) = self.node.as_ref().zip(self.folder.as_ref()) {
            for file in line.files.iter_mut().take(FILES_MAX) {
                let path = folder.path().join(&file.sha256);
                let done = path.with_extension("whole");
                if fs::rename(&path, &done).await.is_ok() || fs::try_exists(&done).await.map_err(disk_refusal)? {
                    file.stored = node.add(owner, file, &done).await?;
                }
            }
        }
        Ok(line.files.iter().all(|file| file.stored.is_some()))
    }
}

fn disk_refusal(error: io::Error) -> Refusal {
    Refusal::new(ErrorCode::Unavailable, format!("cannot keep the archive's files: {error}: make room on the disk"))
}
