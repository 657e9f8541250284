//! Takes a complete upload to a ready file: check, scan, clean, store.
//!
//! A node holds a file by a lease in the store. When the node dies the lease ends, and whichever node takes the file
//! next skips the steps that its state shows to be done.

use std::{
    path::Path,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Duration,
};

use hubbub_files::{
    job::{Job, JobError, Variant},
    scanner::Verdict,
    storage::{StorageError, key, sha256_of},
};
use hubbub_protocol::{attachment::FileState, error::Refusal, time::Timestamp};
use hubbub_storage::{ErrorChain, OrUnavailable as _, StoreError, files::File, jobs::PROCESS_FILE};
use tempfile::TempPath;
use tokio::sync::{Mutex, OwnedSemaphorePermit};

use super::Files;

const LEASE_MS: i64 = 10_000;
const RENEW_INTERVAL: Duration = Duration::from_secs(3);

/// The pause before another attempt is a tenth of the file's age, within these bounds.
const PAUSE_MS_MIN: u64 = 2_000;
const PAUSE_MS_MAX: u64 = 60_000;

/// A file is abandoned after this many failures that it may have caused, or after a week of any failures.
const ATTEMPTS_MAX: u32 = 10;
const GIVEN_UP_AFTER_MS: u64 = 7 * 24 * 3_600_000;

const QUARANTINED: &str =
    "the virus scanner does not answer: the file is held back, and is scanned as soon as it does";

/// Why the steps ended before the file was ready.
#[derive(Debug)]
enum Stop {
    Rejected(String),
    Infected(String),
    /// Another attempt may succeed. `counts` is true if the file may be the cause.
    Later {
        state: Option<FileState>,
        reason: String,
        counts: bool,
    },
    /// The file was removed, another node holds it, or the store is unavailable and the lease will expire.
    Lost,
}

impl From<StoreError> for Stop {
    fn from(_: StoreError) -> Self {
        Self::Lost
    }
}

impl From<StorageError> for Stop {
    fn from(error: StorageError) -> Self {
        tracing::warn!(error = %ErrorChain(&error), "file processing is delayed");
        Self::Later { state: None, reason: error.to_string(), counts: false }
    }
}

impl From<JobError> for Stop {
    fn from(error: JobError) -> Self {
        let JobError::Rejected(reason) = error else {
            tracing::warn!(%error, "file processing is delayed");
            let reason = "the server could not read the file just now, and tries again".to_owned();
            return Self::Later { state: None, reason, counts: true };
        };
        Self::Rejected(reason)
    }
}

/// The work on one file.
struct Work<'a> {
    files: &'a Files,
    /// The stored row, shared by the processing steps and the lease renewal.
    file: Mutex<File>,
}

impl Files {
    pub(super) fn lease_end(&self) -> Timestamp {
        self.hub.now().plus_ms(LEASE_MS)
    }

    /// Marks an upload as complete, and processes it immediately if the node has capacity.
    pub(super) async fn begin(self: &Arc<Self>, mut file: File) -> Result<(), Refusal> {
        let permit = self.jobs.clone().try_acquire_owned().ok();
        file.attachment.state = FileState::Checking;
        file.due_at = Some(if permit.is_some() { self.lease_end() } else { self.hub.now() });
        if self.store().advance_file(&file, FileState::Uploading).await.or_unavailable()? {
            self.announce(&file);
            if let Some(permit) = permit {
                self.spawn_work(file, permit);
            }
        }
        Ok(())
    }

    pub(super) fn spawn_work(self: &Arc<Self>, file: File, permit: OwnedSemaphorePermit) {
        let files = self.clone();
        tokio::spawn(async move {
            files.work(file).await;
            drop(permit);
            files.hub.jobs().wake(PROCESS_FILE);
        });
    }

    /// Works on a file whose lease this node has, until it is ready or rejected or must wait.
    pub(super) async fn work(&self, file: File) {
        let work = Work { files: self, file: Mutex::new(file) };
        let outcome = tokio::select! {
            outcome = Box::pin(work.steps()) => outcome,
            () = work.renew_lease() => Err(Stop::Lost),
        };
        if let Err(refusal) = self.conclude(work.file.into_inner(), outcome).await {
            tracing::debug!(%refusal, "could not record a file's outcome; it will be retried");
        }
    }

    async fn conclude(&self, mut file: File, outcome: Result<(), Stop>) -> Result<(), Refusal> {
        let (now, from) = (self.hub.now(), file.state());
        let age_ms = now.ms_since(file.created_at);
        let meter = self.hub.jobs().meter(PROCESS_FILE);
        let is_hopeless = file.attempts >= ATTEMPTS_MAX || age_ms > GIVEN_UP_AFTER_MS;
        match &outcome {
            Err(Stop::Lost) => {}
            Err(Stop::Later { reason, .. }) if is_hopeless => meter.given_up(reason),
            Err(Stop::Later { reason, .. }) => meter.failed(reason),
            _ => meter.done(1),
        }
        match outcome {
            Ok(()) => {
                self.counts.ready.fetch_add(1, Relaxed);
                self.delete_upload(file.id()).await;
                Ok(())
            }
            // Its content may have been stored after the file was removed.
            Err(Stop::Lost) => match &file.sha256 {
                Some(sha256) => self.store().note_file_removal(sha256, false).await.or_unavailable(),
                None => Ok(()),
            },
            Err(Stop::Rejected(reason)) => self.reject(file, &reason).await,
            Err(Stop::Infected(malware)) => self.reject_infected(file, &malware).await,
            Err(Stop::Later { .. }) if is_hopeless => {
                self.reject(
                    file,
                    "the server has given up checking this file: upload it again, or ask the operator",
                )
                .await
            }
            Err(Stop::Later { state, reason, counts }) => {
                let count = if state.is_some() { &self.counts.quarantined } else { &self.counts.delayed };
                count.fetch_add(1, Relaxed);
                let is_news = file.reason.as_ref() != Some(&reason);
                file.attachment.state = state.unwrap_or(from);
                (file.reason, file.attempts) = (Some(reason), file.attempts + u32::from(counts));
                file.due_at = Some(now.plus_ms((age_ms / 10).clamp(PAUSE_MS_MIN, PAUSE_MS_MAX).cast_signed()));
                if self.store().advance_file(&file, from).await.or_unavailable()? && is_news {
                    self.announce(&file);
                }
                Ok(())
            }
        }
    }
}

impl Work<'_> {
    /// Returns only if the lease is lost.
    async fn renew_lease(&self) {
        loop {
            tokio::time::sleep(RENEW_INTERVAL).await;
            let (mut file, until) = (self.file.lock().await, self.files.lease_end());
            let Some(seen) = file.due_at else { continue };
            if !self.files.store().lease_file(file.id(), seen, until).await.unwrap_or(false) {
                return;
            }
            file.due_at = Some(until);
        }
    }

    async fn current(&self) -> File {
        self.file.lock().await.clone()
    }

    /// Stores the file in `state`, with `change` applied.
    async fn advance(&self, state: FileState, change: impl FnOnce(&mut File)) -> Result<(), Stop> {
        let mut file = self.file.lock().await;
        let mut next = File { reason: None, ..file.clone() };
        next.attachment.state = state;
        change(&mut next);
        if !self.files.store().advance_file(&next, file.state()).await? {
            return Err(Stop::Lost);
        }
        if state != file.state() {
            self.files.announce(&next);
        }
        *file = next;
        Ok(())
    }

    async fn steps(&self) -> Result<(), Stop> {
        let file = self.current().await;
        if file.state() == FileState::Quarantined {
            // Check first, to avoid downloading an upload that cannot be scanned.
            self.check_scanner().await?;
        }
        let (upload, sha256) = self.fetch(&file).await?;
        if file.state() == FileState::Checking {
            self.check(&upload, &sha256).await?;
        }
        if self.current().await.state() != FileState::Processing {
            self.scan(&upload).await?;
        }
        self.store(&upload, sha256).await
    }

    /// A local copy of the upload, and its hash. A signed address can write to the bucket until it expires, so the
    /// upload is compared with what was checked before.
    async fn fetch(&self, file: &File) -> Result<(TempPath, String), Stop> {
        let changed = || {
            Stop::Rejected("the upload is gone or has changed since it was completed: upload the file again".into())
        };
        let keys = self.files.uploaded_keys(file).await?.ok_or_else(changed)?;
        if keys.len() > 1 || self.files.storage.bucket().is_some() {
            self.files.check_space(file.attachment.size)?;
        }
        let upload = self.files.storage.fetch(keys).await?;
        let (sha256, size) = sha256_of(&upload).await.map_err(StorageError::from)?;
        if size != file.attachment.size || file.upload_sha256.as_ref().is_some_and(|checked| *checked != sha256) {
            return Err(changed());
        }
        Ok((upload, sha256))
    }

    async fn check(&self, upload: &Path, sha256: &str) -> Result<(), Stop> {
        let found = self.files.decoder.run(Job::Inspect, upload, None).await?;
        let next = if self.files.scanner.is_some() { FileState::Scanning } else { FileState::Processing };
        let note = |file: &mut File| {
            (file.attachment.width, file.attachment.height) = found.dimensions.unzip();
            (file.attachment.media_type, file.attachment.animated) = (found.media_type, found.animated);
            file.upload_sha256 = Some(sha256.to_owned());
        };
        self.advance(next, note).await
    }

    async fn check_scanner(&self) -> Result<(), Stop> {
        let Some(scanner) = &self.files.scanner else { return Ok(()) };
        scanner.ping().await.map_err(|_| quarantine(false))
    }

    async fn scan(&self, upload: &Path) -> Result<(), Stop> {
        let (settings, file) = (&self.files.settings, self.current().await);
        if let Some(scanner) = &self.files.scanner {
            match self.files.verdict(scanner, upload, file.attachment.size).await {
                Ok(Verdict::Clean) => {}
                Ok(Verdict::Infected(malware)) => return Err(Stop::Infected(malware)),
                Ok(Verdict::TooLarge) if settings.accept_unscanned => {}
                Ok(Verdict::TooLarge) => {
                    return Err(Stop::Rejected(
                        "this file, or what it unpacks to, is too large for the virus scanner: send a smaller one"
                            .into(),
                    ));
                }
                Err(error) => {
                    tracing::warn!(%error, "a file is quarantined: check clamd, and `files.scan_size_max` against its limits");
                    self.check_scanner().await?;
                    return Err(quarantine(true));
                }
            }
        }
        self.advance(FileState::Processing, |_| {}).await
    }

    async fn store(&self, upload: &Path, upload_sha256: String) -> Result<(), Stop> {
        let (files, shown) = (self.files, self.current().await.attachment);
        let (mut sha256, mut size, mut placeholder, mut picture) = (upload_sha256, shown.size, None, None);
        if shown.is_picture() {
            let (cleaned, variant) = (files.storage.temp_file()?, files.storage.temp_file()?);
            files.decoder.run(Job::Clean, upload, Some(&cleaned)).await?;
            placeholder =
                files.decoder.run(Job::Resize(Variant::Medium), &cleaned, Some(&variant)).await?.placeholder;
            (sha256, size) = sha256_of(&cleaned).await.map_err(StorageError::from)?;
            picture = Some((cleaned, variant));
        }
        // A removal is recorded before it checks for files that use the content, and a file records its content
        // before it checks for a removal. At least one therefore sees the other.
        self.advance(FileState::Processing, |file| file.sha256 = Some(sha256.clone())).await?;
        if files.store().file_removals(&sha256, 1).await?.contains(&sha256) {
            let reason = "the file waits for an earlier copy to be removed".to_owned();
            return Err(Stop::Later { state: None, reason, counts: false });
        }
        if let Some((_, variant)) = &picture {
            files.storage.put(&key::variant(&sha256, Variant::Medium), variant, "image/webp").await?;
        }
        let key = key::content(&sha256);
        if files.storage.find(&key).await?.is_none_or(|known| known.size != size) {
            let content = picture.as_ref().map_or(upload, |(cleaned, _)| cleaned);
            files.storage.put(&key, content, &shown.media_type).await?;
        }
        let finish = |file: &mut File| {
            (file.attachment.size, file.attachment.placeholder, file.due_at) = (size, placeholder, None)
        };
        self.advance(FileState::Ready, finish).await
    }
}

fn quarantine(counts: bool) -> Stop {
    Stop::Later { state: Some(FileState::Quarantined), reason: QUARANTINED.to_owned(), counts }
}
