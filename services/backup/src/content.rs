//! Supplies uploaded files to a new backup, and counts them.

use std::{collections::HashMap, io, sync::Arc};

use async_trait::async_trait;
use futures_util::TryStreamExt;
use hubbub_base::config::values::BackupFiles;
use hubbub_files::storage::{Hasher, Storage, StorageError, key};
use hubbub_protocol::attachment::FileState;
use hubbub_storage::{
    Store,
    files::FileFilter,
    transfer::backup::{
        Content, ContentSource, Flaw, NamedContent,
        frame::{Frame, Kind},
    },
};
use tokio::sync::OnceCell;

use crate::files::FileReport;

#[derive(Debug)]
struct FromStorage {
    storage: Arc<Storage>,
    includes_bytes: bool,
    /// The store of a running node, where files may be deleted while the backup is made.
    live_store: Option<Arc<dyn Store>>,
    /// The sizes of all objects by key. A listing needs a thousandth of the requests of individual lookups.
    sizes: OnceCell<HashMap<String, u64>>,
}

/// The source of files for one backup. `requested` says whether it includes their bytes.
#[must_use]
pub fn source(
    storage: &Arc<Storage>,
    requested: BackupFiles,
    live_store: Option<Arc<dyn Store>>,
) -> Arc<dyn ContentSource> {
    let includes_bytes =
        requested == BackupFiles::Include || requested == BackupFiles::Auto && storage.bucket().is_none();
    Arc::new(FromStorage { storage: storage.clone(), includes_bytes, live_store, sizes: OnceCell::new() })
}

impl FromStorage {
    async fn find(&self, named: &NamedContent) -> Result<Option<Content>, StorageError> {
        let key = key::content(&named.sha256);
        if !self.includes_bytes {
            let list = || self.storage.list(key::CONTENT).map_ok(|found| (found.key, found.size)).try_collect();
            let sizes = self.sizes.get_or_try_init(list).await?;
            return Ok((sizes.get(&key) == Some(&named.size)).then_some(Content::Named));
        }
        match self.storage.read(&key, None).await {
            Ok((size, bytes)) => Ok((size == named.size).then_some(Content::Bytes(bytes))),
            Err(error) if error.is_missing() => Ok(None),
            Err(error) => Err(error),
        }
    }

    async fn was_deleted(&self, named: &NamedContent) -> io::Result<bool> {
        let Some(store) = &self.live_store else { return Ok(false) };
        let same = FileFilter {
            sha256: Some(named.sha256.clone()),
            state: Some(FileState::Ready),
            ..FileFilter::default()
        };
        Ok(store.list_files(&same, None, 1).await.map_err(io::Error::other)?.is_empty())
    }
}

#[async_trait]
impl ContentSource for FromStorage {
    async fn read(&self, named: &NamedContent) -> io::Result<Content> {
        match self.find(named).await.map_err(|error| io::Error::other(error.for_operators()))? {
            Some(content) => Ok(content),
            None if self.was_deleted(named).await? => Ok(Content::Named),
            None => Ok(Content::Missing),
        }
    }
}

/// Counts the files in the frames of a backup, and compares included ones with their hashes.
#[derive(Default)]
pub(crate) struct FileCounter {
    pub(crate) report: FileReport,
    /// The file whose frames are arriving, with a hasher from its first bytes on.
    current: Option<(NamedContent, Option<Hasher>)>,
}

impl FileCounter {
    pub(crate) fn add(&mut self, frame: &Frame) -> Result<(), Flaw> {
        if let (Kind::Bytes, Some((_, hasher))) = (frame.kind, &mut self.current) {
            hasher.get_or_insert_default().update(&frame.content);
            return Ok(());
        }
        if let Some((named, hasher)) = self.current.take() {
            match hasher.map(|hasher| hasher.finish() == named.sha256) {
                Some(true) => self.report.included += 1,
                None if !named.missing => self.report.found += 1,
                _ => self.report.add_missing(&named),
            }
        }
        if frame.kind == Kind::File {
            let named = serde_json::from_slice(&frame.content);
            self.current = Some((named.map_err(|_| Flaw::Damaged("the name of a file cannot be read"))?, None));
        }
        Ok(())
    }
}
