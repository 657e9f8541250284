//! The index on disk: one for all shards of a node. It can always be rebuilt from the logs.
//!
//! Each commit stores how far each shard is indexed ([`Watermarks`]), so whenever the node stops, the index
//! reflects the logs up to that point.

mod columns;
mod details;
mod directory;
mod excluded;
mod lookup;
mod pace;
mod queries;
mod rooms;
mod schema;
mod statistics;
mod vocabulary;
mod writer;

use std::{
    collections::{BTreeMap, BTreeSet},
    ffi::OsStr,
    fs::{self, DirEntry},
    io,
    path::{Path, PathBuf},
    sync::Arc,
};

use hubbub_protocol::ids::Seq;
use hubbub_protocol::{ids::RoomId, shard::ShardId};
use hubbub_storage::feed::Watermark;
use tantivy::{IndexReader, IndexSettings, ReloadPolicy, Searcher, SegmentReader, tokenizer::TokenizerManager};

use self::{columns::Columns, directory::PacedDirectory, schema::Fields};
use crate::{document::Key, tail::Change};

pub(crate) use self::{
    lookup::{Lookup, Total},
    pace::Pace,
    rooms::IndexedRooms,
    writer::Writer,
};

/// A segment with fewer messages comes from only one or a few commits.
const UNMERGED_BELOW: u32 = 50_000;
/// The name of an index while it is being removed.
const REMOVED: &str = "old";

fn unless_missing(done: io::Result<()>) -> io::Result<()> {
    done.or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}

/// The indexes in `folder`, in any format. The folder may be a separate disk that also holds unrelated files.
fn indexes_in(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let is_number = |name: &OsStr| name.to_str().is_some_and(|name| name.parse::<u32>().is_ok());
    let is_ours = |entry: &DirEntry| is_number(&entry.file_name()) || entry.file_name() == REMOVED;
    Ok(fs::read_dir(folder)?.flatten().filter(is_ours).map(|entry| entry.path()).collect())
}

/// How far each shard is indexed.
pub(crate) type Watermarks = BTreeMap<ShardId, Watermark>;

/// The index, open for searching.
pub(crate) struct Index {
    folder: PathBuf,
    index: tantivy::Index,
    reader: IndexReader,
    fields: Fields,
    pace: Arc<Pace>,
}

/// The searchable contents of a commit.
#[derive(Debug)]
pub(crate) struct Segments {
    searcher: Searcher,
    columns: Vec<Columns>,
    fields: Fields,
}

/// What a commit changes.
#[derive(Debug, Default)]
pub(crate) struct Batch {
    /// Shards to remove entirely.
    pub(crate) dropped: BTreeSet<ShardId>,
    pub(crate) changes: Vec<(Key, Change)>,
    /// Rooms to remove entirely, including their entries in `changes`.
    pub(crate) deleted_rooms: BTreeSet<RoomId>,
    /// Rooms whose messages up to a seq are removed.
    pub(crate) cuts: BTreeSet<(RoomId, Seq)>,
    /// The shards' watermarks after these changes.
    pub(crate) watermarks: Watermarks,
}

impl Segments {
    /// How many messages there are.
    pub(crate) fn count(&self) -> u64 {
        self.searcher.num_docs()
    }

    /// How many small segments wait to be merged.
    pub(crate) fn unmerged(&self) -> usize {
        self.searcher.segment_readers().iter().filter(|segment| segment.max_doc() < UNMERGED_BELOW).count()
    }
}

impl Index {
    /// Opens the index in `folder`, or creates an empty one if it is missing or in an older format.
    pub(crate) fn open(folder: &Path, pace: Arc<Pace>) -> tantivy::Result<Self> {
        let current = folder.join(schema::FORMAT.to_string());
        fs::create_dir_all(&current)?;
        for other in indexes_in(folder)?.into_iter().filter(|index| *index != current) {
            tracing::info!(folder = %other.display(), "replacing a search index that has another format");
            fs::remove_dir_all(other)?;
        }
        let (schema, fields) = Fields::schema();
        // Keep the built-in tokenizers: non-text fields need one too.
        let tokenizers = TokenizerManager::default();
        tokenizers.register(schema::TOKENIZER, schema::Prepared);
        let settings = IndexSettings { docstore_compress_dedicated_thread: false, ..IndexSettings::default() };
        let builder = tantivy::Index::builder().schema(schema).settings(settings).tokenizers(tokenizers);
        let index = builder.open_or_create(PacedDirectory::open(&current, pace.clone())?)?;
        let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
        Ok(Self { folder: current, index, reader, fields, pace })
    }

    /// Removes the index in `folder`. The folder stays, because a mount point cannot be removed.
    pub(crate) fn remove(folder: &Path) -> io::Result<()> {
        let removed = folder.join(REMOVED);
        unless_missing(fs::remove_dir_all(&removed))?;
        // A merge may still be running, and must not add files to what is being removed.
        unless_missing(fs::rename(folder.join(schema::FORMAT.to_string()), &removed))?;
        unless_missing(indexes_in(folder).and_then(|indexes| indexes.iter().try_for_each(fs::remove_dir_all)))
    }

    /// The shards' watermarks at the last commit.
    pub(crate) fn watermarks(&self) -> tantivy::Result<Watermarks> {
        let payload = self.index.load_metas()?.payload.unwrap_or_default();
        let read: Result<Vec<(ShardId, Watermark)>, _> = serde_json::from_str(&payload);
        match read {
            Ok(watermarks) => Ok(watermarks.into_iter().collect()),
            Err(_) if payload.is_empty() => Ok(Watermarks::new()),
            Err(error) => Err(tantivy::TantivyError::InternalError(format!("unreadable watermarks: {error}"))),
        }
    }

    /// Whether it was deleted while it was open.
    pub(crate) fn is_deleted(&self) -> bool {
        self.folder.join("meta.json").try_exists().is_ok_and(|exists| !exists)
    }

    /// Lists the corrupted files. Reads every file.
    pub(crate) fn damaged_files(&self) -> tantivy::Result<Vec<PathBuf>> {
        Ok(self.index.validate_checksum()?.into_iter().collect())
    }

    /// What the last commit holds.
    pub(crate) fn segments(&self) -> tantivy::Result<Segments> {
        self.reader.reload()?;
        let searcher = self.reader.searcher();
        let columns = searcher.segment_readers().iter().map(Columns::open).collect::<tantivy::Result<_>>()?;
        Ok(Segments { searcher, columns, fields: self.fields })
    }

    /// Whether the last commit, and the merges since, have left exactly these segments.
    pub(crate) fn consists_of(&self, segments: &Segments) -> tantivy::Result<bool> {
        let known: BTreeSet<_> =
            segments.searcher.segment_readers().iter().map(SegmentReader::segment_id).collect();
        Ok(BTreeSet::from_iter(self.index.searchable_segment_ids()?) == known)
    }

    /// The size of its files, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let files = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        files.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
    }
}
