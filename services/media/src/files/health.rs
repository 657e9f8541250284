//! Checks that the file storage has the files that the store names, and that all nodes see the same storage.
//!
//! Each member of a cluster writes the time into an object of its own, and then into the store. Another member that
//! finds no such object, or an older one, is looking at a different folder or bucket.

use std::time::Duration;

use futures_util::{TryStreamExt, future::try_join_all};
use hubbub_files::storage::{StorageError, key};
use hubbub_jobs::JobError;
use hubbub_protocol::{
    attachment::FileState,
    error::Refusal,
    ids::{FileId, NodeId},
};
use hubbub_storage::{
    OrUnavailable as _, StoreError,
    files::{File, FileFilter},
};
use tokio::time::timeout;

use super::{Files, unavailable};

pub(super) const CHECK_FILE_STORAGE: &str = "check_file_storage";
const CHECK_INTERVAL: Duration = Duration::from_mins(5);
const CHECK_AGAIN_AFTER: Duration = Duration::from_mins(1);
const CHECK_TIMEOUT: Duration = Duration::from_secs(10);
/// How often a node without peers checks for new ones.
const PEER_POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How many of the oldest files are sampled, in addition to those found by bisection.
const OLDEST: usize = 4;

/// What a check of the file storage has found.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StorageHealth {
    /// How many stored files were read.
    pub sampled: usize,
    /// Sampled files that are missing from the storage.
    pub missing: Vec<FileId>,
    /// How many other nodes' markers were looked for.
    pub compared: usize,
    /// Compared nodes that use a different storage.
    pub elsewhere: Vec<NodeId>,
    /// Whether each node of this cluster has only its own folder.
    pub is_unshared: bool,
}

impl StorageHealth {
    /// What is wrong and the remedy, if members cannot read all files through all nodes.
    #[must_use]
    pub fn fault(&self) -> Option<(String, &'static str)> {
        let share = "give all nodes the same bucket or shared folder in `files.url`, and copy the existing files there \
                     (docs/files.md)";
        if let Some(first) = self.missing.first() {
            let (missing, sampled) = (self.missing.len(), self.sampled);
            let found = format!("{missing} of {sampled} sampled files are missing or damaged, such as {first}");
            let restore = "mount the disk, correct `files.url`, or copy the files there; `hubbub file list --missing` \
                           lists them, and `hubbub file remove` gives one up";
            Some((found, if self.is_unshared || !self.elsewhere.is_empty() { share } else { restore }))
        } else if self.is_unshared {
            (self.sampled > 0).then(|| ("the uploaded files can be read only through this node".to_owned(), share))
        } else {
            let node = self.elsewhere.first()?;
            Some((format!("node {node} uses a different file storage than this node"), share))
        }
    }
}

fn marker_name(node: NodeId) -> String {
    format!("file-storage-marker-{node}")
}

fn time_in(bytes: &[u8]) -> Option<i64> {
    std::str::from_utf8(bytes).ok()?.parse().ok()
}

impl Files {
    /// Reads a sample of the files and the other nodes' markers. The outcome also counts for the job's status.
    ///
    /// # Errors
    /// Why the store or the storage cannot be read.
    pub async fn check_health(&self) -> Result<StorageHealth, String> {
        let health = timeout(CHECK_TIMEOUT, self.read_health()).await;
        let health = health.unwrap_or_else(|_| Err(format!("no response within {} s", CHECK_TIMEOUT.as_secs())));
        let meter = self.hub.jobs().meter(CHECK_FILE_STORAGE);
        match health.as_ref().map(StorageHealth::fault) {
            Ok(None) => meter.done(1),
            Ok(Some((found, _))) => meter.failed(&found),
            Err(why) => meter.failed(why),
        }
        health
    }

    async fn read_health(&self) -> Result<StorageHealth, String> {
        let (of_store, of_storage) =
            (|error: StoreError| error.to_string(), |error: StorageError| error.for_operators());
        let sample = self.sample().await.map_err(of_store)?;
        let stored = try_join_all(sample.iter().map(|file| self.is_stored(file))).await.map_err(of_storage)?;
        let mut health =
            StorageHealth { sampled: sample.len(), is_unshared: self.is_unshared(), ..StorageHealth::default() };
        for (file, is_stored) in sample.iter().zip(stored) {
            // It may have been deleted since it was sampled.
            if !is_stored
                && self.store().file(file.id()).await.map_err(of_store)?.is_some_and(|now| now.state().is_ready())
            {
                health.missing.push(file.id());
            }
        }
        // With no files to sample, only this detects an unreachable bucket.
        self.marked_at(self.placement.this_node()).await.map_err(of_storage)?;
        for node in self.placement.live_peers().to_vec() {
            let stored = self.store().secret(&marker_name(node)).await.map_err(of_store)?;
            let Some(expected) = stored.as_deref().and_then(time_in) else { continue };
            health.compared += 1;
            if self.marked_at(node).await.map_err(of_storage)? < Some(expected) {
                health.elsewhere.push(node);
            }
        }
        Ok(health)
    }

    /// The oldest ready files, and those met while bisecting the ids for the newest: at most 64 more.
    async fn sample(&self) -> Result<Vec<File>, StoreError> {
        let ready = FileFilter { state: Some(FileState::Ready), ..FileFilter::default() };
        let mut sample = self.store().list_files(&ready, None, OLDEST).await?;
        let mut high = self.hub.next_id();
        while let Some(low) = sample.last().map(|file| file.id().raw()).filter(|low| *low < high) {
            let middle = low.midpoint(high);
            match self.store().list_files(&ready, Some(FileId::from_raw(middle)), 1).await?.pop() {
                Some(file) => sample.push(file),
                None => high = middle,
            }
        }
        Ok(sample)
    }

    /// Whether a ready file's content can be opened, and has its size.
    async fn is_stored(&self, file: &File) -> Result<bool, StorageError> {
        let Some(sha256) = &file.sha256 else { return Ok(false) };
        match self.storage.read(&key::content(sha256), None).await {
            Ok((size, _)) => Ok(size == file.attachment.size),
            Err(error) if error.is_missing() => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Whether a file is ready according to the store, but absent from the storage or of another size there.
    ///
    /// # Errors
    /// `unavailable`, `file_storage_failed`.
    pub async fn is_missing(&self, id: FileId) -> Result<bool, Refusal> {
        match self.store().file(id).await.or_unavailable()? {
            Some(file) if file.state().is_ready() => Ok(!self.is_stored(&file).await.map_err(unavailable)?),
            _ => Ok(false),
        }
    }

    async fn marked_at(&self, node: NodeId) -> Result<Option<i64>, StorageError> {
        match self.storage.read(&key::marker(node), None).await {
            Ok((_, mut bytes)) => Ok(bytes.try_next().await?.as_deref().and_then(time_in)),
            Err(error) if error.is_missing() => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// One round of the periodic check.
    pub(super) async fn check_round(&self) -> Duration {
        let is_well = self.check_health().await.is_ok_and(|health| health.fault().is_none());
        if is_well { CHECK_INTERVAL } else { CHECK_AGAIN_AFTER }
    }

    /// Renews this node's marker, if it has peers.
    pub(super) async fn mark_round(&self) -> Result<Duration, JobError> {
        if self.placement.live_peers().is_empty() {
            return Ok(PEER_POLL_INTERVAL);
        }
        let (node, now) = (self.placement.this_node(), self.hub.now().0.to_string());
        let written = self.storage.put_text(&key::marker(node), now.clone()).await;
        written.map_err(|error| JobError::transient(error.for_operators()))?;
        self.store().put_secret(&marker_name(node), now.as_bytes()).await?;
        Ok(CHECK_INTERVAL)
    }
}
