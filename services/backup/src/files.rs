//! Verifies and restores the uploaded files of a backup.

use std::{io::Read, path::Path};

use futures_util::TryStreamExt;
use hubbub_base::failure::Failure;
use hubbub_files::storage::{Hasher, Storage, StorageError, key};
use hubbub_storage::transfer::backup::{
    Flaw, NamedContent,
    frame::{Frame, Kind, Splitter},
};
use serde::Serialize;
use tempfile::TempPath;
use tokio::{fs::File, io::AsyncWriteExt, sync::mpsc, task::spawn_blocking};

use crate::opening::{OpenBackup, flawed};

/// Hashes of missing content that are listed; the rest are only counted.
const LISTED_MAX: usize = 5;

/// The result of checking a backup's files. Files with the same content count once.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct FileReport {
    /// Files whose content is in the backup.
    pub included: u64,
    /// Files that the backup only references, and the file storage has.
    pub found: u64,
    /// Files that are in neither place, or are damaged.
    pub missing: u64,
    /// The keys of the first missing files.
    pub missing_keys: Vec<String>,
}

impl FileReport {
    pub(crate) fn add_missing(&mut self, named: &NamedContent) {
        self.missing += 1;
        if self.missing_keys.len() < LISTED_MAX {
            self.missing_keys.push(key::content(&named.sha256));
        }
    }
}

/// What is done with the files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// All bytes are compared with their hashes, and nothing is written.
    Verify,
    /// Included files are written to the storage; the others are checked for presence and size.
    Restore,
}

/// The content that is being read.
struct Current {
    named: NamedContent,
    /// Created when the first bytes arrive.
    hasher: Option<Hasher>,
    copy: Option<(File, TempPath)>,
}

fn failed(error: impl Into<StorageError>) -> Failure {
    Failure::Failed(format!("{}: check the `[files]` settings and the free space", error.into().for_operators()))
}

/// Reads the backup at `path` for its files.
///
/// # Errors
/// The backup is damaged, or the file storage cannot be used.
pub async fn read(
    path: &Path,
    backup: OpenBackup,
    storage: &Storage,
    purpose: Purpose,
) -> Result<FileReport, Failure> {
    let (to, mut frames) = mpsc::channel(4);
    let reading = spawn_blocking(move || send_frames(backup.content, &to));
    let (mut report, mut current) = (FileReport::default(), None::<Current>);
    let damaged = || flawed(path, &Flaw::Damaged("the name of a file cannot be read"));
    while let Some(frame) = frames.recv().await {
        if frame.kind == Kind::Bytes {
            current.as_mut().ok_or_else(damaged)?.add(&frame.content, storage, purpose).await.map_err(failed)?;
            continue;
        }
        if let Some(done) = current.take() {
            done.finish(storage, purpose, &mut report).await.map_err(failed)?;
        }
        if frame.kind == Kind::File {
            let named = serde_json::from_slice(&frame.content).ok();
            let named = named.filter(|named: &NamedContent| key::is_sha256(&named.sha256)).ok_or_else(damaged)?;
            current = Some(Current { named, hasher: None, copy: None });
        }
    }
    let read = reading.await.map_err(|panicked| Failure::Failed(panicked.to_string()))?;
    read.map(|()| report).map_err(|flaw| flawed(path, &flaw))
}

fn send_frames(mut backup: impl Read, to: &mpsc::Sender<Frame>) -> Result<(), Flaw> {
    let (mut frames, mut buffer) = (Splitter::default(), vec![0; 256 * 1024]);
    loop {
        while let Some(frame) = frames.next_frame()? {
            if matches!(frame.kind, Kind::File | Kind::Bytes | Kind::End) && to.blocking_send(frame).is_err() {
                return Ok(());
            }
        }
        match backup.read(&mut buffer)? {
            0 => return frames.end(),
            read => frames.push(&buffer[..read]),
        }
    }
}

impl Current {
    async fn add(&mut self, bytes: &[u8], storage: &Storage, purpose: Purpose) -> Result<(), StorageError> {
        if purpose == Purpose::Restore && self.copy.is_none() {
            let path = storage.temp_file()?;
            self.copy = Some((File::options().write(true).open(&path).await?, path));
        }
        self.hasher.get_or_insert_default().update(bytes);
        if let Some((file, _)) = &mut self.copy {
            file.write_all(bytes).await?;
        }
        Ok(())
    }

    async fn finish(
        self,
        storage: &Storage,
        purpose: Purpose,
        report: &mut FileReport,
    ) -> Result<(), StorageError> {
        let key = key::content(&self.named.sha256);
        if self.hasher.is_some_and(|hasher| hasher.finish() == self.named.sha256) {
            if let Some((mut file, path)) = self.copy {
                file.flush().await?;
                storage.put(&key, &path, &self.named.media_type).await?;
            }
            report.included += 1;
        } else if is_stored(storage, &self.named, purpose).await? {
            report.found += 1;
        } else {
            report.add_missing(&self.named);
        }
        Ok(())
    }
}

async fn is_stored(storage: &Storage, named: &NamedContent, purpose: Purpose) -> Result<bool, StorageError> {
    let key = key::content(&named.sha256);
    let has_size = storage.find(&key).await?.is_some_and(|found| found.size == named.size);
    if !has_size || purpose == Purpose::Restore {
        return Ok(has_size);
    }
    let (mut hasher, (_, mut bytes)) = (Hasher::default(), storage.read(&key, None).await?);
    while let Some(chunk) = bytes.try_next().await? {
        hasher.update(&chunk);
    }
    Ok(hasher.finish() == named.sha256)
}
