//! Uploads the files of a line as its author.

use std::{
    io::{self, Read},
    path::PathBuf,
};

use hubbub_client::{rest::RestError, upload::UploadError};
use hubbub_protocol::{limits::FILES_MAX, rest::CreateFile};
use sha2::{Digest, Sha256};
use tokio::{sync::OnceCell, task::spawn_blocking};

use super::{author_clients::ClientLease, node::ReplayError};
use crate::{
    content_folder::ContentFolder,
    line::{ContentLine, LineFile},
};

/// The content that a replay has read so far.
#[derive(Debug, Default)]
pub(super) struct ReplayedFiles(OnceCell<ContentFolder>);

impl ReplayedFiles {
    pub(super) async fn add_content(&self, piece: &ContentLine) -> Result<(), ReplayError> {
        let folder = self.0.get_or_try_init(async || tempfile::tempdir().map(ContentFolder)).await;
        folder.map_err(disk_failure)?.add(piece).await.map_err(disk_failure)
    }

    /// The ids of the files that the node has taken. Those that are missing, damaged or refused are left out.
    pub(super) async fn upload(
        &self,
        author: &ClientLease,
        files: &[LineFile],
    ) -> Result<Vec<String>, ReplayError> {
        let (Some(folder), mut ids) = (self.0.get(), Vec::new()) else { return Ok(Vec::new()) };
        for file in files.iter().take(FILES_MAX) {
            let Some(path) = folder.close(&file.sha256).await.map_err(disk_failure)? else { continue };
            if sha256_of(path.clone()).await.map_err(disk_failure)? != file.sha256 {
                continue;
            }
            let request = CreateFile {
                name: file.name.clone(),
                description: file.description.clone(),
                voice: file.voice.clone().and_then(|voice| voice.checked().ok()),
                ..CreateFile::default()
            };
            match author.rest().await?.upload_as(&path, request, |_, _| {}).await {
                Ok(stored) => ids.push(stored.id.to_string()),
                Err(UploadError::Node(RestError::Refused(refusal))) if !refusal.retryable => {}
                Err(error) => {
                    return Err(ReplayError::Failed(format!("{}: {error}; then replay again", file.name)));
                }
            }
        }
        Ok(ids)
    }
}

async fn sha256_of(path: PathBuf) -> io::Result<String> {
    let hash = move || {
        let (mut file, mut hasher, mut buffer) = (std::fs::File::open(path)?, Sha256::new(), vec![0; 64 * 1024]);
        while let read @ 1.. = file.read(&mut buffer)? {
            hasher.update(&buffer[..read]);
        }
        Ok(hasher.finalize().iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().concat())
    };
    spawn_blocking(hash).await?
}

fn disk_failure(error: io::Error) -> ReplayError {
    ReplayError::Failed(format!(
        "cannot keep the archive's files: {error}: set TMPDIR to a folder with room for them"
    ))
}
