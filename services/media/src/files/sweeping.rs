//! Removes unused files, unreferenced content, and leftovers from interrupted work.

use std::{fs, os::unix::fs::MetadataExt, time::Duration};

use futures_util::TryStreamExt;
use hubbub_base::clock::millis;
use hubbub_files::{job::Variant, storage::key};
use hubbub_protocol::{attachment::FileState, error::Refusal, ids::UserId, time::Timestamp};
use hubbub_storage::{
    OrUnavailable as _,
    files::{File, FileFilter},
};
use serde::{Deserialize, Serialize};

use super::{Files, unavailable};

const PAGE: usize = 500;

/// How long a local temporary file may be in use: longer than any upload or import.
const TEMPORARY_S: i64 = 24 * 3_600;

/// `POST /v1/admin/files/remove-unused`.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default, deny_unknown_fields)]
pub struct RemoveUnused {
    /// For how many seconds a file must have been unused; `files.unused_for` when absent.
    pub older_than_s: Option<u32>,
    /// Whether to remove content that the store does not know too, as after an older backup was restored.
    pub unknown: bool,
    /// Whether to count only.
    pub dry_run: bool,
}

/// What was removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RemovedFiles {
    /// Files.
    pub files: u64,
    /// Their size. Content that other files share stays in the storage.
    pub bytes: u64,
    /// Objects in the storage that belonged to no file.
    pub objects: u64,
}

impl Files {
    /// Removes what has been unused for long enough.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn remove_unused(&self, request: RemoveUnused) -> Result<RemovedFiles, Refusal> {
        let older_than =
            request.older_than_s.map_or(self.settings.unused_for, |seconds| Duration::from_secs(seconds.into()));
        let now = self.hub.now();
        let (before, mut removed) = (now.plus_ms(-millis(older_than).cast_signed()), RemovedFiles::default());
        let (filter, mut after) = (FileFilter { in_no_message: true, ..FileFilter::default() }, None);
        loop {
            let page = self.store().list_files(&filter, after, PAGE).await.or_unavailable()?;
            for file in &page {
                let is_old = self.unused_since(file, now).await?.is_some_and(|since| since <= before);
                if is_old && (request.dry_run || self.delete(file).await?) && file.state() != FileState::Rejected {
                    (removed.files, removed.bytes) = (removed.files + 1, removed.bytes + file.attachment.size);
                }
            }
            after = page.last().map(File::id);
            if page.len() < PAGE {
                break;
            }
        }
        for prefix in std::iter::once(key::UPLOADS).chain(request.unknown.then_some(key::CONTENT)) {
            removed.objects += self.remove_objects(prefix, before, request.dry_run).await?;
        }
        Ok(removed)
    }

    /// Immediately removes a user's files that neither a message nor a community's picture uses.
    ///
    /// # Errors
    /// `unavailable`, `file_storage_failed`.
    pub async fn remove_unused_of(&self, owner: UserId) -> Result<(), Refusal> {
        let (filter, mut after) =
            (FileFilter { owner: Some(owner), in_no_message: true, ..FileFilter::default() }, None);
        loop {
            let page = self.store().list_files(&filter, after, PAGE).await.or_unavailable()?;
            for file in &page {
                if !self.is_held(file, None).await? {
                    self.delete(file).await?;
                }
            }
            after = page.last().map(File::id);
            if page.len() < PAGE {
                return Ok(());
            }
        }
    }

    /// When a sweep first found this unattached file unused.
    async fn unused_since(&self, file: &File, now: Timestamp) -> Result<Option<Timestamp>, Refusal> {
        if self.is_held(file, None).await? {
            return Ok(None);
        }
        if file.unused_since.is_none() {
            self.store().set_file_unused(file.id(), now).await.or_unavailable()?;
        }
        Ok(file.unused_since.or(Some(now)))
    }

    async fn delete(&self, file: &File) -> Result<bool, Refusal> {
        let is_deleted = self.store().delete_file(file.id()).await.or_unavailable()?;
        if is_deleted && !file.state().is_ready() {
            self.delete_upload(file.id()).await;
        }
        if let Some(sha256) = &file.sha256 {
            self.finish_removal(sha256).await?;
        }
        Ok(is_deleted)
    }

    async fn has_files(&self, sha256: &str) -> Result<bool, Refusal> {
        let same = FileFilter { sha256: Some(sha256.to_owned()), ..FileFilter::default() };
        Ok(!self.store().list_files(&same, None, 1).await.or_unavailable()?.is_empty())
    }

    /// Deletes content whose removal is noted, unless a file still has it.
    pub(super) async fn finish_removal(&self, sha256: &str) -> Result<(), Refusal> {
        if !self.has_files(sha256).await? {
            for key in
                Variant::ALL.map(|variant| key::variant(sha256, variant)).into_iter().chain([key::content(sha256)])
            {
                self.storage.delete(&key).await.map_err(unavailable)?;
            }
        }
        self.store().note_file_removal(sha256, true).await.or_unavailable()
    }

    /// Finishes removals that a crash or a failure has interrupted.
    pub(super) async fn finish_removals(&self) -> Result<(), Refusal> {
        for sha256 in self.store().file_removals("", PAGE).await.or_unavailable()? {
            self.finish_removal(&sha256).await?;
        }
        Ok(())
    }

    /// Removes the objects below `prefix` that were written until `before` and that no file needs.
    async fn remove_objects(&self, prefix: &str, before: Timestamp, dry_run: bool) -> Result<u64, Refusal> {
        let (mut objects, mut count) = (self.storage.list(prefix), 0);
        while let Some(object) = objects.try_next().await.map_err(unavailable)? {
            let sha256 = key::sha256_in(&object.key);
            let is_needed = match (sha256, key::upload_of(&object.key)) {
                _ if object.written_ms > before.0 => true,
                (Some(sha256), _) => self.has_files(sha256).await?,
                (_, Some(id)) => self
                    .store()
                    .file(id)
                    .await
                    .or_unavailable()?
                    .is_some_and(|file| !matches!(file.state(), FileState::Ready | FileState::Rejected)),
                (None, None) => !key::is_probe(&object.key),
            };
            count += u64::from(!is_needed);
            match sha256 {
                _ if is_needed || dry_run => {}
                Some(sha256) => {
                    self.store().note_file_removal(sha256, false).await.or_unavailable()?;
                    self.finish_removal(sha256).await?;
                }
                None => self.storage.delete(&object.key).await.map_err(unavailable)?,
            }
        }
        Ok(count)
    }

    /// Removes the local temporary files of a process that was killed.
    pub(super) async fn remove_temporary_files(&self) {
        let (folder, before_s) = (self.storage.temp_folder().to_owned(), self.hub.now().0 / 1_000 - TEMPORARY_S);
        let remove = move || {
            let entries = fs::read_dir(folder).into_iter().flatten().flatten();
            // A hard link shares its file's mtime, but creating it updates the ctime.
            for entry in entries.filter(|entry| entry.metadata().is_ok_and(|about| about.ctime() < before_s)) {
                let _ = fs::remove_file(entry.path()).or_else(|_| fs::remove_dir_all(entry.path()));
            }
        };
        // Best effort: the next sweep tries again.
        let _ = tokio::task::spawn_blocking(remove).await;
    }
}
