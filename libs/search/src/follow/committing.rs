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

/// What searches look at: a commit, and what came after it. Both change together.
#[derive(Debug, Clone, Default)]
pub(crate) struct View {
    /// The index; none before it could be opened.
    pub(crate) segments: Option<Arc<Segments>>,
    /// What is not in it yet.
    pub(crate) tail: Arc<Tail>,
}

/// The index as it is written.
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

    /// Opens the index, and begins a new one in place of one that cannot be opened.
    pub(super) fn open(&self) -> tantivy::Result<(Segments, Watermarks)> {
        self.try_open().or_else(|error| {
            tracing::warn!(%error, "the search index cannot be opened; it is made anew");
            self.begin_anew()
        })
    }

    /// Begins with an empty index.
    pub(super) fn begin_anew(&self) -> tantivy::Result<(Segments, Watermarks)> {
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

    /// Writes `batch`; returns the index with it. After an error the index may have it all the same.
    pub(super) fn commit(&self, batch: &Batch) -> tantivy::Result<Segments> {
        self.write(|writer, index| writer.commit(batch).and_then(|()| index.segments()))
    }

    /// Goes on purging; returns the segments if they are no longer the `current` ones.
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
        // After an error a writer is of no more use, and the next call opens another.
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
        // It would change files while they are read.
        *writer = None;
        match index.damaged_files() {
            Ok(files) if files.is_empty() => false,
            damaged => {
                tracing::warn!(?damaged, "the search index is damaged; it is made anew");
                true
            }
        }
    }
}
