//! The life cycle of uploaded files.
//!
//! ```text
//! uploading ─► checking ─► scanning ─► processing ─► ready
//!                            ↕
//!                        quarantined          any state ─► rejected
//! ```
//!
//! | module | job |
//! |---|---|
//! | `uploads` | slots, quotas, and receiving content |
//! | `pipeline` | the steps from a complete upload to a ready file |
//! | `scanning` | the virus scanner's verdict |
//! | `access`, [`delivery`] | who may read a file, and where they get it |
//! | `changes`, `holders` | descriptions, avatars, removal and later scans |
//! | [`sweeping`] | removes unused files |
//! | [`health`] | whether the storage has the files, and is the same on all nodes |
//! | `background` | retries, and events for rooms |
//!
//! # Invariants
//!
//! * Only the content of a ready file is served, and it is a copy of the very bytes that were checked.
//! * Every step is recorded in the store and can be repeated, so any node continues after a crash.
//! * Content is deleted only while a removal is recorded for it, and is never stored during that time.

mod access;
pub mod archives;
mod background;
mod changes;
pub mod delivery;
mod fetched;
pub mod health;
mod holders;
pub mod opening;
mod pipeline;
mod scanning;
mod signing;
pub mod sweeping;
mod transfers;
mod uploads;

use std::{
    path::Path,
    sync::{Arc, atomic::AtomicU64},
};

use hubbub_actors::Hub;
use hubbub_base::{config::FileSettings, disk::free_bytes, failure::Failure};
use hubbub_communities::Communities;
use hubbub_files::{
    cloudfront::CloudFrontKey,
    decoder::Decoder,
    scanner::Scanner,
    storage::{Bucket, Storage, StorageError},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::FileId,
    ports::Placement,
    push::Push,
    rest,
};
use hubbub_storage::{ErrorChain, OrUnavailable as _, Store, files::File};
use tokio::{
    sync::{Mutex, Notify, Semaphore},
    time::Instant,
};

use self::{signing::Signer, transfers::Transfers};

/// The job kind that notifies rooms of file state changes.
const ANNOUNCE_FILE: &str = "announce_file";

/// Files that a node works on at once; the others wait in the store.
const JOBS_MAX: usize = 16;

/// Requests that wait for a variant to be made; the next is `busy`.
const WAITING_FOR_VARIANTS_MAX: usize = 256;

/// File outcomes on this node since it started.
#[derive(Debug, Default)]
pub struct FileCounts {
    pub ready: AtomicU64,
    pub rejected: AtomicU64,
    /// Attempts during which the scanner was unavailable.
    pub quarantined: AtomicU64,
    /// Attempts that failed for another reason.
    pub delayed: AtomicU64,
}

/// The files of an installation, as one node handles them.
#[derive(Debug)]
pub struct Files {
    hub: Hub,
    communities: Communities,
    placement: Arc<dyn Placement>,
    settings: FileSettings,
    /// Disk space reserved for the store.
    space_min_bytes: u64,
    storage: Arc<Storage>,
    decoder: Decoder,
    scanner: Option<Scanner>,
    cloudfront: Option<CloudFrontKey>,
    signer: Signer,
    transfers: Transfers,
    jobs: Arc<Semaphore>,
    /// Wakes requests that are waiting for a file.
    advanced: Notify,
    /// The time and result of the bucket's last write probe.
    probed: Mutex<Option<(Instant, Result<(), Refusal>)>>,
    /// Ensures that concurrent requests generate a variant only once.
    variant_locks: [Mutex<()>; 16],
    waiting_for_variants: Semaphore,
    /// For the metrics.
    pub counts: FileCounts,
}

impl Files {
    /// Opens the file storage of the node in `data_dir`, without writing to it or reaching it.
    ///
    /// # Errors
    /// The settings cannot be used.
    pub fn open(
        hub: Hub,
        communities: Communities,
        placement: Arc<dyn Placement>,
        data_dir: &Path,
        settings: FileSettings,
        space_min_bytes: u64,
        decoder: Decoder,
    ) -> Result<Arc<Self>, Failure> {
        let scanner = || Scanner::new(&settings.scanner, settings.scan_within, usize::from(settings.scans));
        Ok(Arc::new(Self {
            signer: Signer::new(hub.store().clone()),
            hub,
            communities,
            placement,
            space_min_bytes,
            storage: opening::storage(data_dir, &settings)?,
            decoder,
            scanner: (!settings.scanner.is_empty()).then(scanner),
            cloudfront: opening::cloudfront_key(&settings)?,
            settings,
            transfers: Transfers::default(),
            jobs: Arc::new(Semaphore::new(JOBS_MAX)),
            advanced: Notify::new(),
            probed: Mutex::default(),
            variant_locks: Default::default(),
            waiting_for_variants: Semaphore::new(WAITING_FOR_VARIANTS_MAX),
            counts: FileCounts::default(),
        }))
    }

    /// Where the bytes are kept.
    #[must_use]
    pub const fn storage(&self) -> &Arc<Storage> {
        &self.storage
    }

    /// The virus scanner, if there is one.
    #[must_use]
    pub const fn scanner(&self) -> Option<&Scanner> {
        self.scanner.as_ref()
    }

    #[must_use]
    pub const fn settings(&self) -> &FileSettings {
        &self.settings
    }

    /// Whether other nodes run that cannot read this node's folder.
    #[must_use]
    pub fn is_unshared(&self) -> bool {
        self.settings.url.is_empty() && !self.placement.live_peers().is_empty()
    }

    fn check_shared(&self) -> Result<(), Refusal> {
        let message = "this cluster has no place for files: ask the operator to set `files.url` on all nodes";
        if self.is_unshared() { Err(Refusal::new(ErrorCode::Conflict, message)) } else { Ok(()) }
    }

    fn store(&self) -> &dyn Store {
        &**self.hub.store()
    }

    /// The bucket, if clients access it directly.
    fn direct_bucket(&self) -> Option<&Bucket> {
        self.storage.bucket().filter(|_| self.settings.direct)
    }

    async fn find(&self, id: FileId) -> Result<File, Refusal> {
        self.store().file(id).await.or_unavailable()?.ok_or_else(|| Refusal::not_found("file"))
    }

    /// Fails unless the local disk can take `bytes` and still leave room for messages.
    fn check_space(&self, bytes: u64) -> Result<(), StorageError> {
        let free = self.storage.temp_folder().ancestors().find_map(free_bytes);
        if free.is_some_and(|free| free < bytes + self.space_min_bytes) {
            Err(StorageError::full())
        } else {
            Ok(())
        }
    }

    /// Notifies the uploader's devices, waiting requests and rooms that a file has changed.
    fn announce(&self, file: &File) {
        self.hub.push(file.owner, &Push::File { file: Box::new(shown(file)) });
        self.advanced.notify_waiters();
        self.hub.jobs().wake(ANNOUNCE_FILE);
    }
}

/// A file as the API shows it.
#[must_use]
pub fn shown(file: &File) -> rest::File {
    let known = file.attachment.clone();
    rest::File {
        id: known.id,
        by: file.owner,
        name: known.name,
        media_type: known.media_type,
        size: known.size,
        state: known.state,
        reason: file.reason.clone(),
        description: known.description,
        width: known.width,
        height: known.height,
        created_at: file.created_at,
    }
}

/// Logs a file storage failure, and converts it to a refusal.
fn unavailable(error: impl Into<StorageError>) -> Refusal {
    let error = error.into();
    tracing::warn!(error = %ErrorChain(&error), "the file storage failed");
    Refusal::new(ErrorCode::FileStorageFailed, error.to_string()).after_ms(5_000)
}
