//! The export that an operator uploads through the browser: upload, preview, import.
//!
//! A node holds one upload at a time, in its data directory. Each step runs in the background while the browser
//! polls its state. After a restart the file must be uploaded again, and the import resumes where it stopped.

use std::{
    io::{self, SeekFrom},
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use axum::body::BodyDataStream;
use futures_util::StreamExt as _;
use hubbub_actors::Hub;
use hubbub_archive::{
    conversion::Conversion,
    convert::{output::Options, preview::Preview},
    files::ArchiveFiles,
    import::{community, importer::Importer},
    progress::Progress,
    source::{BATCH_LINES, Chunks, batches},
};
use hubbub_base::{config::units, disk};
use hubbub_communities::Communities;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::CommunityId,
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tempfile::NamedTempFile;
use tokio::io::{AsyncSeekExt as _, AsyncWriteExt as _};

/// Name prefix of the uploaded file.
const PREFIX: &str = "import-upload-";

/// What is happening to an upload.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum ImportStep {
    /// Bytes are missing, or no preview has been asked for.
    Uploading,
    /// It is being read.
    Reading,
    /// The preview is there.
    Previewed,
    /// It is being imported.
    Importing,
    /// It has been imported.
    Done,
    /// Reading or importing has failed, and can be tried again.
    Failed,
}

/// `PUT /v1/admin/import/upload`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ImportFile {
    /// The file's name. IRC logs and Gitter's files name their room by it.
    pub name: String,
    /// Its size in bytes.
    pub size: u64,
    /// Anything that tells it from another file of this name and size, such as the time of its last change.
    #[serde(default)]
    pub version: String,
}

/// `POST /v1/admin/import/upload/read`.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ReadImport {
    /// The community to import into; it is created if necessary. Without one there is only a preview.
    #[serde(default)]
    pub community: Option<String>,
    /// Rooms and categories to make private.
    #[serde(default)]
    pub private: Vec<String>,
    /// The first day of an IRC log that has no dates.
    #[serde(default)]
    pub date: Option<String>,
}

/// The state of an upload.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ImportUpload {
    /// The file.
    pub file: ImportFile,
    /// Bytes received; the next piece begins there.
    pub received: u64,
    /// What is happening.
    pub step: ImportStep,
    /// Lines read, while it is being read.
    pub lines: u64,
    /// What it holds.
    pub preview: Option<Preview>,
    /// What has been imported.
    pub progress: Option<Progress>,
    /// What `progress.bytes` will be at the end, roughly.
    pub total_bytes: u64,
    /// The community that it was imported into.
    pub community: Option<CommunityId>,
    /// Why it has failed, with the remedy.
    pub error: Option<String>,
}

#[derive(Debug)]
pub struct UploadedExport {
    folder: PathBuf,
    space_min_bytes: u64,
    /// Locked while the file is written or read.
    file: Arc<tokio::sync::Mutex<Option<NamedTempFile>>>,
    state: Mutex<Option<ImportUpload>>,
    lines: AtomicU64,
}

fn in_use() -> Refusal {
    Refusal::new(ErrorCode::Conflict, "this node is busy with an upload or its import: wait until that has ended")
}

fn disk_refusal(error: io::Error) -> Refusal {
    Refusal::new(
        ErrorCode::Unavailable,
        format!("cannot keep the upload ({error}): free up disk space, and continue"),
    )
}

impl UploadedExport {
    /// Keeps uploads in `folder`, as long as `space_min_bytes` stay free there.
    #[must_use]
    pub fn new(folder: &Path, space_min_bytes: u64) -> Arc<Self> {
        Arc::new(Self {
            folder: folder.to_owned(),
            space_min_bytes,
            file: Arc::default(),
            state: Mutex::default(),
            lines: AtomicU64::new(0),
        })
    }

    /// Deletes uploads left behind by a killed node.
    pub fn remove_leftovers(&self) {
        let entries = std::fs::read_dir(&self.folder).into_iter().flatten().flatten();
        for entry in entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(PREFIX)) {
            // Best effort: a leftover only wastes space.
            let _ = std::fs::remove_file(entry.path());
        }
    }

    /// The state of the current upload.
    ///
    /// # Errors
    /// `not_found` if there is no upload.
    pub fn state(&self) -> Result<ImportUpload, Refusal> {
        let state = self.state.lock().clone().ok_or_else(|| Refusal::not_found("upload"))?;
        Ok(ImportUpload { lines: self.lines.load(Ordering::Relaxed), ..state })
    }

    fn update(&self, change: impl FnOnce(&mut ImportUpload)) {
        self.state.lock().as_mut().map(change);
    }

    /// Starts a new upload, or resumes the current one if it is for the same file.
    ///
    /// # Errors
    /// `conflict`, `too_large` if the disk has no room for it, `unavailable`.
    pub fn begin(&self, request: ImportFile) -> Result<ImportUpload, Refusal> {
        if let Some(same) =
            self.state().ok().filter(|state| state.file == request && state.step != ImportStep::Done)
        {
            return Ok(same);
        }
        let mut file = self.file.try_lock().map_err(|_| in_use())?;
        (*file, *self.state.lock()) = (None, None);
        // The file, its sorted messages, and the same again in the store.
        let needed = request.size.saturating_mul(3).saturating_add(self.space_min_bytes);
        if let Some(free) = disk::free_bytes(&self.folder).filter(|free| *free < needed) {
            let (free, needed) = (units::of_size(free), units::of_size(needed));
            return Err(Refusal::new(
                ErrorCode::TooLarge,
                format!("this import needs {needed} on the node's disk, which has {free}: free up space there"),
            ));
        }
        *file = Some(tempfile::Builder::new().prefix(PREFIX).tempfile_in(&self.folder).map_err(disk_refusal)?);
        let step = ImportStep::Uploading;
        *self.state.lock() = Some(ImportUpload {
            file: request,
            received: 0,
            step,
            lines: 0,
            preview: None,
            progress: None,
            total_bytes: 0,
            community: None,
            error: None,
        });
        self.state()
    }

    /// Writes a piece at `offset`. What has arrived is kept if the connection breaks.
    ///
    /// # Errors
    /// `not_found`, `conflict` for another offset than `received`, `bad_request`, `unavailable`.
    pub async fn append(&self, offset: u64, mut body: BodyDataStream) -> Result<ImportUpload, Refusal> {
        let (held, state) = (self.file.try_lock().map_err(|_| in_use())?, self.state()?);
        let (Some(file), true) = (held.as_ref(), offset == state.received) else {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                format!("the upload continues at byte {}", state.received),
            ));
        };
        let (mut file, mut received) = (tokio::fs::File::from_std(file.reopen().map_err(disk_refusal)?), offset);
        file.seek(SeekFrom::Start(offset)).await.map_err(disk_refusal)?;
        while let Ok(Some(Ok(chunk))) = tokio::time::timeout(Duration::from_secs(20), body.next()).await {
            received += chunk.len() as u64;
            if received > state.file.size {
                return Err(Refusal::new(
                    ErrorCode::BadRequest,
                    "this is more than the file's size: choose the file again",
                ));
            }
            file.write_all(&chunk).await.map_err(disk_refusal)?;
            file.flush().await.map_err(disk_refusal)?;
            self.update(|state| state.received = received);
        }
        self.state()
    }

    /// Deletes the upload.
    ///
    /// # Errors
    /// `conflict` while it is being read or imported.
    pub fn discard(&self) -> Result<(), Refusal> {
        (*self.file.try_lock().map_err(|_| in_use())?, *self.state.lock()) = (None, None);
        Ok(())
    }

    /// Reads the upload in the background, and imports it if a community is named. `turn` serialises imports.
    ///
    /// # Errors
    /// `not_found`, `conflict`.
    pub fn read(
        self: &Arc<Self>,
        request: ReadImport,
        hub: Hub,
        communities: Communities,
        files: Arc<dyn ArchiveFiles>,
        turn: Arc<tokio::sync::Mutex<()>>,
    ) -> Result<ImportUpload, Refusal> {
        let (mut held, state) = (self.file.clone().try_lock_owned().map_err(|_| in_use())?, self.state()?);
        let Some(path) =
            held.as_ref().map(|file| file.path().to_owned()).filter(|_| state.received == state.file.size)
        else {
            return Err(Refusal::new(ErrorCode::Conflict, "the file is not there in full: choose it again"));
        };
        self.lines.store(0, Ordering::Relaxed);
        self.update(|state| (state.step, state.error, state.progress) = (ImportStep::Reading, None, None));
        let this = self.clone();
        tokio::spawn(async move {
            let work = async {
                let conversion = this
                    .convert(path, state.file.name, Options { private: request.private, date: request.date })
                    .await?;
                let Some(name) = request.community else { return Ok(ImportStep::Previewed) };
                let _turn = turn.lock().await;
                this.import(conversion, hub, communities, files, &name)
                    .await
                    .map(|()| ImportStep::Done)
                    .map_err(|refusal| refusal.message)
            };
            let ended = Box::pin(work).await;
            held.take_if(|_| ended == Ok(ImportStep::Done));
            drop(held);
            this.update(|state| {
                (state.step, state.error) = (ended.clone().unwrap_or(ImportStep::Failed), ended.err())
            });
        });
        self.state()
    }

    async fn convert(
        self: &Arc<Self>,
        path: PathBuf,
        name: String,
        options: Options,
    ) -> Result<Conversion, String> {
        let this = self.clone();
        let read = tokio::task::spawn_blocking(move || {
            Conversion::read(&path, &name, &options, &this.folder, &this.lines)
        });
        let conversion = read
            .await
            .map_err(|_| "something broke while reading the file: please report it".to_owned())?
            .map_err(|error| error.0)?;
        self.update(|state| {
            (state.preview, state.total_bytes) = (Some(conversion.preview.clone()), conversion.bytes)
        });
        Ok(conversion)
    }

    async fn import(
        &self,
        conversion: Conversion,
        hub: Hub,
        communities: Communities,
        files: Arc<dyn ArchiveFiles>,
        name: &str,
    ) -> Result<(), Refusal> {
        self.update(|state| state.step = ImportStep::Importing);
        let (chunks, archive) = Chunks::channel();
        conversion.send(chunks);
        let report = |progress| self.update(|state| state.progress = Some(progress));
        let progress = Importer::import_with_files(
            hub.clone(),
            communities,
            files,
            name,
            batches(archive, BATCH_LINES),
            report,
        )
        .await?;
        let community = community::find(&**hub.store(), name).await?.map(|community| community.id);
        self.update(|state| (state.progress, state.community) = (Some(progress), community));
        Ok(())
    }
}
