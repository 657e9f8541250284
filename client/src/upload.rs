//! Uploads a file: in parts if it is large, and resuming after a lost connection.

use std::{
    io::{self, SeekFrom},
    path::Path,
    time::Duration,
};

use hubbub_protocol::{
    attachment::FileState,
    ids::RoomId,
    rest::{CreateFile, File, UploadPart, UploadSlot},
};
use reqwest::Method;
use tokio::io::{AsyncReadExt, AsyncSeekExt};

use crate::rest::{Rest, RestError};

/// Failures in a row after which an upload is given up. The pause between them grows by a second each time.
const FAILURES_MAX: u64 = 5;

/// The time for one part: 8 MiB at 15 kB a second.
const PART_TIMEOUT: Duration = Duration::from_secs(600);

/// The node holds `complete` for up to 20 s.
const COMPLETE_TIMEOUT: Duration = Duration::from_secs(40);

/// Maximum calls to `complete` while the file is being checked.
const COMPLETES_MAX: usize = 60;

/// Why an upload failed.
#[derive(Debug, thiserror::Error)]
pub enum UploadError {
    /// The file cannot be read.
    #[error(transparent)]
    Read(#[from] io::Error),
    /// The node refused the file or could not be reached.
    #[error(transparent)]
    Node(#[from] RestError),
    /// The storage rejected the bytes, although the node reports no fault.
    #[error(
        "the upload failed ({0}): try again, or ask the operator whether the file storage has room and can be reached"
    )]
    Transfer(String),
}

impl Rest {
    /// Uploads the file at `path`, and returns it once it can be sent. `progress` gets the bytes sent and all bytes.
    ///
    /// # Errors
    /// [`UploadError`]. The upload is then cancelled.
    pub async fn upload(
        &self,
        path: &Path,
        room: Option<RoomId>,
        description: Option<String>,
        progress: impl FnMut(u64, u64),
    ) -> Result<File, UploadError> {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        self.upload_as(path, CreateFile { name, description, room, ..CreateFile::default() }, progress).await
    }

    /// The same under the name in `new_file`, whose size is ignored.
    ///
    /// # Errors
    /// [`UploadError`].
    pub async fn upload_as(
        &self,
        path: &Path,
        new_file: CreateFile,
        progress: impl FnMut(u64, u64),
    ) -> Result<File, UploadError> {
        let mut content = tokio::fs::File::open(path).await?;
        let size = content.metadata().await?.len();
        let slot: UploadSlot = self.post("/v1/files", &CreateFile { size, ..new_file }).await?;
        let address = format!("/v1/files/{}", slot.id);
        if let Err(error) = self.send_parts(&mut content, size, slot, progress).await {
            // Otherwise the node removes it within a day.
            let _ = self.delete(&address).await;
            return Err(error);
        }
        let complete = || {
            self.read::<File>(self.request(Method::POST, &format!("{address}/complete")).timeout(COMPLETE_TIMEOUT))
        };
        let mut file = complete().await?;
        for _ in 0..COMPLETES_MAX {
            if file.state != FileState::Checking || file.reason.is_some() {
                break;
            }
            file = complete().await?;
        }
        Ok(file)
    }

    async fn send_parts(
        &self,
        content: &mut tokio::fs::File,
        size: u64,
        mut slot: UploadSlot,
        mut progress: impl FnMut(u64, u64),
    ) -> Result<(), UploadError> {
        let mut failures = 0;
        'slot: loop {
            let whole = || vec![UploadPart { offset: 0, size, upload: slot.upload.clone() }];
            for part in slot.parts.clone().unwrap_or_else(whole) {
                progress(part.offset, size);
                let mut bytes = vec![0; usize::try_from(part.size.min(size)).unwrap_or_default()];
                content.seek(SeekFrom::Start(part.offset)).await?;
                content.read_exact(&mut bytes).await?;
                let Err(why) = self.send_part(&part, bytes).await else {
                    failures = 0;
                    continue;
                };
                failures += 1;
                if failures >= FAILURES_MAX {
                    return Err(UploadError::Transfer(why));
                }
                tokio::time::sleep(Duration::from_secs(failures)).await;
                // This gives new signatures, or the reason why the storage rejects uploads.
                match self.get(&format!("/v1/files/{}/upload", slot.id)).await {
                    Ok(fresh) => slot = fresh,
                    Err(error @ RestError::Refused(_)) => return Err(error.into()),
                    Err(_) => {
                        slot.parts.iter_mut().for_each(|parts| parts.retain(|left| left.offset >= part.offset))
                    }
                }
                continue 'slot;
            }
            return Ok(());
        }
    }

    async fn send_part(&self, part: &UploadPart, bytes: Vec<u8>) -> Result<(), String> {
        let mut request = self.put_without_token(&part.upload.url).timeout(PART_TIMEOUT).body(bytes);
        for (name, value) in &part.upload.headers {
            request = request.header(name, value);
        }
        // The address holds a signature, which must not reach a terminal's history or a log.
        let response = request.send().await.map_err(|error| error.without_url().to_string())?;
        if response.status().is_success() { Ok(()) } else { Err(response.status().to_string()) }
    }
}
