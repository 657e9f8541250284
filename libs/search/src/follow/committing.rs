//! Holds the index and its writer. Everything here blocks, and none of it is called from the runtime.

use std::{
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use hubbub_protocol::shard::ShardBits;
use parking_lot::Mutex;

use crate::{
    index::{Batch, Index, Pace, Segments, Watermarks, Writer},
    tail::Tail,
};

/// The state that searches read: a commit and the tail after it. Both change together.
#[derive(Debug, Clone, Default)]
pub(crate) struct View {
    /// `None` until the index has been opened.
    pub(crate) segments: Option<Arc<Segments>>,
    /// Changes that are not committed yet.
    pub(crate) tail: Arc<Tail>,
}

/// The write side of the index.
pub(super) struct Committer {
    folder: PathBuf,
    bits: ShardBits,
    open: Mutex<Option<Open>>,
    /// The size of the index on disk.
    bytes: AtomicU64,
    pub(super) pace: Arc<Pace>,
}

struct Open {
    index: Index,
    writer: Option<Writer>,
}

impl Committer {
    pub(super) fn new(folder: PathBuf, bits: ShardBits) -> Self {
        Self { folder, bits, open: Mutex::new(None), bytes: AtomicU64::new(0), pace: Arc::default() }
    }

    /// Opens the index, or replaces it with an empty one if that fails.
    pub(super) fn open(&self) -> tantivy::Result<(Segments, Watermarks)> {
        self.try_open().or_else(|error| {
            tracing::warn!(%error, "cannot open the search index; rebuilding it");
            self.reset_index()
        })
    }

    /// Begins with an empty index.
    pub(super) fn reset_index(&self) -> tantivy::Result<(Segments, Watermarks)> {
        *self.open.lock() = None;
        Index::remove(&self.folder)?;
        self.try_open()
    }

    fn try_open(&self) -> tantivy::Result<(Segments, Watermarks)> {
        let index = Index::open(&self.folder, self.pace.clone())?;
        let opened = (index.segments()?, index.watermarks()?);
        self.bytes.store(index.bytes(), Ordering::Relaxed);
        *self.open.lock() = Some(Open { index, writer: None });
        Ok(opened)
    }

    /// Commits `batch` and returns the new segments. The commit may have succeeded despite an error.
    pub(super) fn commit(&self, batch: &Batch) -> tantivy::Result<Segments> {
        self.write(|writer, index| writer.commit(batch).and_then(|()| index.segments()))
    }

    /// Continues purging; returns the segments if they differ from `current`.
    pub(super) fn purge(&self, current: &Segments) -> tantivy::Result<Option<Segments>> {
        self.write(|writer, index| {
            writer.purge_when_due()?;
            if index.consists_of(current)? { Ok(None) } else { index.segments().map(Some) }
        })
    }

    fn write<T>(&self, work: impl FnOnce(&mut Writer, &Index) -> tantivy::Result<T>) -> tantivy::Result<T> {
        let mut open = self.open.lock();
        let closed = || tantivy::TantivyError::InternalError("the index is not open".into());
        let Open { index, writer } = open.as_mut().ok_or_else(closed)?;
        let mut current = match writer.take() {
            Some(writer) => writer,
            None => Writer::open(index, self.bits)?,
        };
        // A writer is unusable after an error, so the next call opens a new one.
        let done = work(&mut current, index)?;
        *writer = Some(current);
        self.bytes.store(index.bytes(), Ordering::Relaxed);
        Ok(done)
    }

    /// Writes `batch`, purges what is cheap to purge, and closes the index.
    pub(super) fn finish(&self, batch: &Batch) -> tantivy::Result<()> {
        let Some(Open { index, writer }) = self.open.lock().take() else { return Ok(()) };
        // The threads of the old writer have the lowest priority, which cannot be raised again.
        writer.map_or(Ok(()), Writer::close)?;
        Writer::open(&index, self.bits)?.finish(batch)
    }

    /// The size of the index on disk, at the last commit.
    pub(super) fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    pub(super) fn is_deleted(&self) -> bool {
        self.open.lock().as_ref().is_some_and(|open| open.index.is_deleted())
    }

    /// Whether files of the index are damaged. Reads all of it.
    pub(super) fn is_damaged(&self) -> bool {
        let mut open = self.open.lock();
        let Some(Open { index, writer }) = open.as_mut() else { return false };
        // The writer would change files during the check.
        *writer = None;
        match index.damaged_files() {
            Ok(files) if files.is_empty() => false,
            damaged => {
                tracing::warn!(?damaged, "the search index is damaged; rebuilding it");
                true
            }
        }
    }
}
