//! The index on disk: one for all shards of a node. Whatever is wrong with it, it can be made again from the logs.
//!
//! With each commit goes how far the shards are in it ([`Watermarks`]), so the index is always the state of the logs up to
//! there, whenever the node ends.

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

/// A segment with fewer messages is the work of one commit or of a few.
const UNMERGED_BELOW: u32 = 50_000;
/// What an index is called while it is removed.
const REMOVED: &str = "old";

fn unless_missing(done: io::Result<()>) -> io::Result<()> {
    done.or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}

/// The indexes in `folder`, of any format. The folder may be a disk of its own, with things that are none of ours.
fn indexes_in(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let is_number = |name: &OsStr| name.to_str().is_some_and(|name| name.parse::<u32>().is_ok());
    let is_ours = |entry: &DirEntry| is_number(&entry.file_name()) || entry.file_name() == REMOVED;
    Ok(fs::read_dir(folder)?.flatten().filter(is_ours).map(|entry| entry.path()).collect())
}

/// How far each shard is in the index.
pub(crate) type Watermarks = BTreeMap<ShardId, Watermark>;

/// The index, open for searching.
pub(crate) struct Index {
    folder: PathBuf,
    index: tantivy::Index,
    reader: IndexReader,
    fields: Fields,
    pace: Arc<Pace>,
}

/// What a commit holds, as it can be searched.
#[derive(Debug)]
pub(crate) struct Segments {
    searcher: Searcher,
    columns: Vec<Columns>,
    fields: Fields,
}

/// What a commit changes.
#[derive(Debug, Default)]
pub(crate) struct Batch {
    /// Shards of which nothing stays.
    pub(crate) dropped: BTreeSet<ShardId>,
    /// Messages.
    pub(crate) changes: Vec<(Key, Change)>,
    /// Rooms of which nothing stays, not even what `changes` has.
    pub(crate) deleted_rooms: BTreeSet<RoomId>,
    /// How far the shards are with these changes.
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
    /// Opens the index in `folder`, or makes an empty one where there is none or an older one.
    pub(crate) fn open(folder: &Path, pace: Arc<Pace>) -> tantivy::Result<Self> {
        let current = folder.join(schema::FORMAT.to_string());
        fs::create_dir_all(&current)?;
        for other in indexes_in(folder)?.into_iter().filter(|index| *index != current) {
            tracing::info!(folder = %other.display(), "removing a search index of another format; it is made anew");
            fs::remove_dir_all(other)?;
        }
        let (schema, fields) = Fields::schema();
        // Those that come with it: fields without text ask for one, too.
        let tokenizers = TokenizerManager::default();
        tokenizers.register(schema::TOKENIZER, schema::Prepared);
        let settings = IndexSettings { docstore_compress_dedicated_thread: false, ..IndexSettings::default() };
        let builder = tantivy::Index::builder().schema(schema).settings(settings).tokenizers(tokenizers);
        let index = builder.open_or_create(PacedDirectory::open(&current, pace.clone())?)?;
        let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
        Ok(Self { folder: current, index, reader, fields, pace })
    }

    /// Removes the index in `folder`. The folder stays: a disk of its own cannot be removed.
    pub(crate) fn remove(folder: &Path) -> io::Result<()> {
        let removed = folder.join(REMOVED);
        unless_missing(fs::remove_dir_all(&removed))?;
        // A merge may still be running, and must not add files to what is being removed.
        unless_missing(fs::rename(folder.join(schema::FORMAT.to_string()), &removed))?;
        unless_missing(indexes_in(folder).and_then(|indexes| indexes.iter().try_for_each(fs::remove_dir_all)))
    }

    /// How far the shards were at the last commit.
    pub(crate) fn watermarks(&self) -> tantivy::Result<Watermarks> {
        let payload = self.index.load_metas()?.payload.unwrap_or_default();
        let read: Result<Vec<(ShardId, Watermark)>, _> = serde_json::from_str(&payload);
        match read {
            Ok(watermarks) => Ok(watermarks.into_iter().collect()),
            Err(_) if payload.is_empty() => Ok(Watermarks::new()),
            Err(error) => Err(tantivy::TantivyError::InternalError(format!("unreadable watermarks: {error}"))),
        }
    }

    /// Names the files whose contents are not as they were written. Reads all of them.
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
