//! Writes the index: commits, and the purges that erase what was deleted.
//!
//! Tantivy only marks a message as deleted; its words stay in the files until its segment is rewritten. A *purge* is such
//! a rewrite. A segment with deletions is due for one at an age that grows with its size, so purging costs a small, fixed
//! share of time however often people delete. The age is that of the segment's files, so restarts do not postpone it.

use std::{
    fs, io,
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant},
};

use futures_util::FutureExt as _;
use hubbub_protocol::shard::ShardBits;
use tantivy::{
    FutureResult, IndexWriter, SegmentMeta, TantivyError,
    index::SegmentComponent,
    indexer::{IndexWriterOptions, LogMergePolicy, NoMergePolicy},
};

use super::{Batch, Index, Pace, schema::Fields};

/// The writer's memory budget. A commit has at most tens of thousands of messages, about 10 MB.
const WRITER_BYTES: usize = 50_000_000;
/// Segments with more messages are merged no further, which bounds the time and the disk space of one purge.
const MERGED_MAX: usize = 1_000_000;
/// Messages added between two pauses: about 2 ms of work for Tantivy.
const ADD_BATCH: usize = 100;
/// The purge age per message in a segment: several hundred times the cost of rewriting one.
const AGE_PER_MESSAGE: Duration = Duration::from_millis(20);
/// The maximum purge age. It leaves over half a day to notice a deletion and purge it.
const AGE_MAX: Duration = Duration::from_secs(8 * 3_600);
/// Maximum messages rewritten at a clean shutdown, smallest segments first: a second or two.
const PURGED_AT_STOP: u32 = 100_000;
/// How long purging pauses after a failure.
const RETRY_AFTER: Duration = Duration::from_secs(600);

pub(crate) struct Writer {
    writer: IndexWriter,
    folder: PathBuf,
    fields: Fields,
    bits: ShardBits,
    pace: Arc<Pace>,
    /// The purge under way. One at a time leaves the other merge thread to the segments that commits add.
    purge: Option<FutureResult<Option<SegmentMeta>>>,
    purge_failed_at: Option<Instant>,
}

/// The age from which a segment of this many messages is purged.
fn purged_at_age(messages: u32) -> Duration {
    (AGE_PER_MESSAGE * messages).min(AGE_MAX)
}

impl Writer {
    /// Opens `index` for writing; there is one writer at a time. Its threads inherit the priority of the caller's.
    pub(crate) fn open(index: &Index, bits: ShardBits) -> tantivy::Result<Self> {
        let options = IndexWriterOptions::builder()
            .memory_budget_per_thread(WRITER_BYTES)
            .num_worker_threads(1)
            .num_merge_threads(2)
            .build();
        let writer: IndexWriter = index.index.writer_with_options(options)?;
        let mut merges = LogMergePolicy::default();
        merges.set_max_docs_before_merge(MERGED_MAX);
        writer.set_merge_policy(Box::new(merges));
        // A new writer reuses the last commit's opstamp. If a deletion got it, a merge would treat that as committed.
        writer.run([])?;
        let (folder, pace) = (index.folder.clone(), index.pace.clone());
        Ok(Self { writer, folder, fields: index.fields, bits, pace, purge: None, purge_failed_at: None })
    }

    /// Commits `batch` durably and atomically. The writer is unusable after an error.
    pub(crate) fn commit(&mut self, batch: &Batch) -> tantivy::Result<()> {
        for shard in &batch.dropped {
            self.writer.delete_term(self.fields.shard(*shard));
        }
        for (number, (key, change)) in (1_usize..).zip(&batch.changes) {
            if change.replaces {
                self.writer.delete_term(self.fields.key(*key));
            }
            if let Some(document) = &change.document {
                self.writer.add_document(self.fields.document(document, self.bits.shard_of(key.0)))?;
            }
            if number.is_multiple_of(ADD_BATCH) {
                self.pace.rest();
            }
        }
        for term in batch.deleted_rooms.iter().flat_map(|room| self.fields.of_room(*room)) {
            self.writer.delete_term(term);
        }
        for (room, to) in &batch.cuts {
            self.writer.delete_query(self.fields.up_to(*room, *to))?;
        }
        let watermarks: Vec<_> = batch.watermarks.iter().collect();
        let unwritten = |error: serde_json::Error| TantivyError::InternalError(error.to_string());
        let payload = serde_json::to_string(&watermarks).map_err(unwritten)?;
        let mut commit = self.writer.prepare_commit()?;
        commit.set_payload(&payload);
        commit.commit()?;
        Ok(())
    }

    /// Starts the most overdue purge unless one is under way, and removes files that no segment needs, such as those of
    /// a merge that was cut short.
    pub(crate) fn purge_when_due(&mut self) -> tantivy::Result<()> {
        if let Some(purge) = &mut self.purge {
            let Some(ended) = purge.now_or_never() else { return Ok(()) };
            self.purge = None;
            // An invalid argument means that a merge or commit has removed the segment meanwhile.
            if let Some(error) = ended.err().filter(|error| !matches!(error, TantivyError::InvalidArgument(_))) {
                self.postpone_purges(&error);
            }
        }
        self.writer.garbage_collect_files().wait()?;
        if self.purge_failed_at.is_some_and(|at| at.elapsed() < RETRY_AFTER) {
            return Ok(());
        }
        let overdue = |segment: SegmentMeta| {
            Some((self.age(&segment).checked_sub(purged_at_age(segment.max_doc()))?, segment))
        };
        let due = self.with_deletions()?.into_iter().filter_map(overdue).max_by_key(|(overdue, _)| *overdue);
        let Some((_, segment)) = due else { return Ok(()) };
        match self.check_space(&segment) {
            Ok(()) => self.purge = Some(self.writer.merge(&[segment.id()])),
            Err(error) => self.postpone_purges(&error),
        }
        Ok(())
    }

    fn postpone_purges(&mut self, error: &TantivyError) {
        tracing::warn!(%error, "cannot erase deleted words from the search index; trying again in {RETRY_AFTER:?}");
        self.purge_failed_at = Some(Instant::now());
    }

    /// Writes `batch` and purges the small segments whatever their age, before the node stops.
    pub(crate) fn finish(mut self, batch: &Batch) -> tantivy::Result<()> {
        self.writer.set_merge_policy(Box::new(NoMergePolicy));
        self.commit(batch)?;
        let mut segments = self.with_deletions()?;
        segments.sort_unstable_by_key(SegmentMeta::max_doc);
        let mut left = PURGED_AT_STOP;
        // Iterate by value: a segment's files are kept while its metadata is referenced.
        for segment in segments {
            let Some(rest) = left.checked_sub(segment.max_doc()) else { break };
            left = rest;
            self.check_space(&segment)?;
            self.writer.merge(&[segment.id()]).wait()?;
        }
        self.writer.garbage_collect_files().wait()?;
        self.writer.wait_merging_threads()
    }

    /// Closes the writer. Merges of a small index are waited for, since they keep old files alive; others are abandoned.
    pub(crate) fn close(self) -> tantivy::Result<()> {
        self.writer.set_merge_policy(Box::new(NoMergePolicy));
        let segments = self.writer.index().searchable_segment_metas()?;
        let messages: u64 = segments.into_iter().map(|segment| u64::from(segment.max_doc())).sum();
        if messages <= u64::from(PURGED_AT_STOP) { self.writer.wait_merging_threads() } else { Ok(()) }
    }

    fn with_deletions(&self) -> tantivy::Result<Vec<SegmentMeta>> {
        let mut segments = self.writer.index().searchable_segment_metas()?;
        segments.retain(SegmentMeta::has_deletes);
        Ok(segments)
    }

    fn file(&self, segment: &SegmentMeta, component: SegmentComponent) -> io::Result<fs::Metadata> {
        fs::metadata(self.folder.join(segment.relative_path(component)))
    }

    /// The segment's age; `Duration::MAX` if it is unknown or the clock was set back.
    fn age(&self, segment: &SegmentMeta) -> Duration {
        let written = self.file(segment, SegmentComponent::Terms).and_then(|file| file.modified());
        written.ok().and_then(|at| at.elapsed().ok()).unwrap_or(Duration::MAX)
    }

    /// Refuses a purge that would take more than half of the free space: the store may share the disk.
    fn check_space(&self, segment: &SegmentMeta) -> tantivy::Result<()> {
        use SegmentComponent::{FastFields, Positions, Postings, Terms};
        let files = [Terms, Postings, Positions, FastFields].map(|component| self.file(segment, component));
        let needed = 2 * files.iter().flatten().map(fs::Metadata::len).sum::<u64>();
        let disk = rustix::fs::statvfs(&self.folder).map_err(io::Error::from)?;
        if disk.f_bavail.saturating_mul(disk.f_frsize) < needed {
            let mib = needed.div_ceil(1 << 20);
            return Err(io::Error::other(format!("free {mib} MiB on the disk of the index")).into());
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn purge_age_ranges_from_seconds_to_eight_hours() {
        assert!(purged_at_age(100) <= Duration::from_secs(2));
        for messages in [20_000_000, u32::MAX] {
            assert_eq!(purged_at_age(messages), Duration::from_secs(8 * 3_600));
        }
    }
}
