//! Index maintenance, which runs one job at a time while the logs are read.
//!
//! | job | when |
//! |---|---|
//! | check for damage | at the start, and after a search has failed |
//! | commit the tail | when enough has gathered, or after some time |
//! | sweep: find deleted rooms | soon after the start, then at an interval that grows with the number of rooms |
//! | purge: erase deleted words | when a segment is due, which is checked every few seconds |
//!
//! A deleted room leaves no event in its own log, and its community's log may be indexed by another node. Hence the sweep,
//! which compares the index with the store and so also finds what was deleted while the node was down.

use std::{
    collections::BTreeSet,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use hubbub_protocol::ids::{RoomId, ShardSeq};
use hubbub_storage::ErrorChain;
use tantivy::TantivyError;
use tokio::{task::JoinHandle, time::Instant};

use super::{
    follower::{COMMIT_AT, Follower, RETRY_AFTER},
    people::NAMES_BATCH,
};
use crate::{
    background::detached,
    index::{Batch, IndexedRooms, Segments},
};

/// While nobody searches, messages are committed this many times less often: a commit costs the same however small it is.
const IDLE_COMMIT_FACTOR: u32 = 30;
/// The same factor while an edit or deletion is pending, since the old words should be erased soon.
const IDLE_EDIT_COMMIT_FACTOR: u32 = 5;
/// Pending messages that trigger a commit while the index keeps up. Small commits cause less latency.
const EVEN_COMMIT_AT: usize = COMMIT_AT / 4;
/// At this many small segments, merging has fallen behind and is no longer throttled.
const UNMERGED_MAX: usize = 24;
/// How often watermarks are committed when no message has changed.
const WATERMARK_INTERVAL: Duration = Duration::from_secs(60);
/// Minimum time between checks for damage, however many searches fail.
const CHECK_INTERVAL: Duration = Duration::from_secs(300);
/// The interval between purge checks, and the minimum between sweeps, in commit intervals.
const PURGES: u32 = 3;
const SWEEPS: u32 = 15;
/// The sweep interval per room, and its maximum.
const SWEEP_PER_ROOM: Duration = Duration::from_millis(50);
const SWEEP_INTERVAL_MAX: Duration = Duration::from_secs(2 * 3_600);
/// Rooms per store query, and the pause after each query.
const SWEEP_BATCH: usize = 250;
const SWEEP_PAUSE: Duration = Duration::from_millis(5);

/// Decides which job is next.
pub(super) struct Upkeep {
    follower: Arc<Follower>,
    job: Option<JoinHandle<()>>,
    checked_at: Option<Instant>,
    committed_at: Instant,
    purged_at: Instant,
    swept_at: Instant,
}

impl Upkeep {
    pub(super) fn new(follower: Arc<Follower>) -> Self {
        let now = Instant::now();
        Self { follower, job: None, checked_at: None, committed_at: now, purged_at: now, swept_at: now }
    }

    /// Starts the jobs that are due, unless the last ones are still under way.
    pub(super) fn step(&mut self) {
        let (follower, now) = (self.follower.clone(), Instant::now());
        follower.committer.pace.hurry(follower.is_far_behind());
        if self.job.as_ref().is_some_and(|job| !job.is_finished()) {
            return;
        }
        let may_check = self.checked_at.is_none_or(|at| at.elapsed() >= CHECK_INTERVAL);
        if may_check && follower.suspect.swap(false, Ordering::AcqRel) {
            self.checked_at = Some(now);
            self.job = Some(tokio::spawn(follower.check()));
            return;
        }
        let commits = follower.is_commit_due(self.committed_at.elapsed());
        let sweeps = self.swept_at.elapsed() >= follower.sweep_interval();
        let purges = self.purged_at.elapsed() >= follower.commit_interval * PURGES;
        let jobs = [(commits, &mut self.committed_at), (sweeps, &mut self.swept_at), (purges, &mut self.purged_at)];
        jobs.into_iter().filter(|(is_due, _)| *is_due).for_each(|(_, done_at)| *done_at = now);
        self.job = (commits || sweeps || purges).then(|| {
            tokio::spawn(async move {
                if commits {
                    follower.commit().await;
                }
                if sweeps {
                    follower.sweep().await;
                    follower.refresh_names().await;
                }
                if purges {
                    follower.purge().await;
                }
            })
        });
    }

    /// Waits until no job is under way. Cancelling the wait leaves the job running.
    pub(super) async fn idle(&mut self) {
        if let Some(job) = &mut self.job {
            // The hook has logged a panic; the next job tries again.
            let _ = job.await;
            self.job = None;
        }
    }
}

impl Follower {
    /// Whether indexing is too far behind to be throttled.
    fn is_far_behind(&self) -> bool {
        let view = self.view.lock().clone();
        self.is_catching_up()
            || view.tail.len() >= COMMIT_AT
            || view.segments.is_some_and(|segments| segments.unmerged() >= UNMERGED_MAX)
    }

    fn is_catching_up(&self) -> bool {
        let (_, _, behind) = self.shards.lock().count();
        behind >= COMMIT_AT as u64
    }

    fn is_commit_due(&self, since: Duration) -> bool {
        if self.failure.lock().is_some() {
            return since >= RETRY_AFTER;
        }
        let enough = if self.is_catching_up() { COMMIT_AT } else { EVEN_COMMIT_AT };
        let tail = self.view.lock().tail.clone();
        let at_rest = if tail.hides_any() { IDLE_EDIT_COMMIT_FACTOR } else { IDLE_COMMIT_FACTOR };
        let shards = self.shards.lock();
        let has_changed = tail.len() > 0 || shards.have_dropped();
        tail.len() >= enough
            || !self.deleted_rooms.lock().is_empty()
            || !self.cuts.lock().is_empty()
            || has_changed && since >= self.commit_interval * self.unless_searched(at_rest)
            || shards.have_changed() && since >= WATERMARK_INTERVAL
    }

    fn sweep_interval(&self) -> Duration {
        let by_size = SWEEP_PER_ROOM * self.rooms_swept.load(Ordering::Relaxed);
        by_size.min(SWEEP_INTERVAL_MAX).max(self.commit_interval * SWEEPS)
    }

    async fn check(self: Arc<Self>) {
        let committer = self.committer.clone();
        if self.writing.run(move || committer.is_damaged()).await == Some(true) {
            self.reset_index();
        }
    }

    /// Everything that is read and not committed.
    fn batch(&self) -> Batch {
        let mut shards = self.shards.lock();
        let (dropped, watermarks) = shards.commit();
        // Should the commit fail, the next sweep finds these again.
        let deleted_rooms = std::mem::take(&mut *self.deleted_rooms.lock());
        let cuts = self.cuts.lock().clone();
        Batch { dropped, changes: self.view.lock().tail.changes(), deleted_rooms, cuts, watermarks }
    }

    async fn commit(&self) {
        if self.view.lock().segments.is_none() {
            // The index could not be opened, so rebuild it.
            self.reset_index();
            return;
        }
        let batch = Arc::new(self.batch());
        let (committer, written) = (self.committer.clone(), batch.clone());
        let outcome = self.writing.run(move || committer.commit(&written)).await;
        let outcome = outcome.unwrap_or_else(|| Err(TantivyError::InternalError("the commit panicked".into())));
        if outcome.is_err() {
            let committer = self.committer.clone();
            if self.writing.run(move || committer.is_deleted()).await == Some(true) {
                tracing::warn!("the search index was deleted; rebuilding it");
                self.reset_index();
            }
        }
        let replaced = self.committed(&batch, outcome);
        // Freeing thousands of messages and unmapping files takes milliseconds, too long for the runtime.
        self.writing.run(move || drop((batch, replaced))).await;
    }

    /// Applies a commit's outcome to the view; returns the replaced segments.
    fn committed(&self, batch: &Batch, outcome: tantivy::Result<Segments>) -> Option<Arc<Segments>> {
        let mut shards = self.shards.lock();
        shards.committed(outcome.is_ok());
        let mut view = self.view.lock();
        match outcome {
            Ok(segments) => {
                Arc::make_mut(&mut view.tail).committed(&batch.changes);
                self.cuts.lock().retain(|cut| !batch.cuts.contains(cut));
                *self.failure.lock() = None;
                view.segments.replace(Arc::new(segments))
            }
            Err(error) => {
                Arc::make_mut(&mut view.tail).maybe_committed(&batch.changes);
                self.fail(&error);
                None
            }
        }
    }

    /// Continues purging, and makes newly merged segments visible to searches.
    async fn purge(&self) {
        // After a failed commit the files may be ahead of the view, and the disk is probably full.
        let Some(current) = self.view.lock().segments.clone().filter(|_| self.failure().is_none()) else { return };
        let committer = self.committer.clone();
        match self.writing.run(move || committer.purge(&current)).await {
            Some(Ok(Some(segments))) => {
                let replaced = self.view.lock().segments.replace(Arc::new(segments));
                self.writing.run(move || drop(replaced)).await;
            }
            Some(Err(error)) => self.fail(&error),
            Some(Ok(None)) | None => {}
        }
    }

    /// Notes the rooms that are in the index and no longer in the store, for the next round and the next commit.
    pub(super) async fn sweep(&self) {
        let view = self.view.lock().clone();
        let Some(segments) = view.segments else { return };
        let list = move || IndexedRooms::of(&segments, &view.tail);
        let listed = if self.is_closing() { detached(list).await } else { self.writing.run(list).await };
        let Some(Ok(indexed)) = listed else { return self.suspect() };
        let titled = indexed.with_titles.keys().filter(|thread| !indexed.with_messages.contains(thread));
        let rooms: Vec<RoomId> = indexed.with_messages.iter().chain(titled).copied().collect();
        self.rooms_swept.store(u32::try_from(rooms.len()).unwrap_or(u32::MAX), Ordering::Relaxed);
        for (number, rooms) in rooms.chunks(SWEEP_BATCH).enumerate() {
            if number > 0 && !self.is_closing() {
                tokio::time::sleep(SWEEP_PAUSE).await;
            }
            let existing: BTreeSet<RoomId> = match self.store.rooms(rooms).await {
                Ok(existing) => existing.into_iter().map(|room| room.id).collect(),
                Err(error) => {
                    tracing::debug!(error = %ErrorChain(&error), "could not look for deleted rooms");
                    return self.rooms_swept.store(0, Ordering::Relaxed);
                }
            };
            for deleted in rooms.iter().filter(|room| !existing.contains(room)) {
                self.deleted_rooms.lock().insert(*deleted);
                self.stale.lock().extend(indexed.with_titles.get(deleted).map(|key| (*key, ShardSeq(0))));
            }
        }
    }

    /// Rereads all names. Each person adds as much to the sweep interval as a room does.
    async fn refresh_names(&self) {
        let people = self.people.lock().known();
        self.rooms_swept.fetch_add(u32::try_from(people.len()).unwrap_or(0), Ordering::Relaxed);
        for people in people.chunks(NAMES_BATCH) {
            // The reading task reports store failures.
            if self.is_closing() || self.read_names(people).await.is_err() {
                return;
            }
            tokio::time::sleep(SWEEP_PAUSE).await;
        }
    }

    /// The final commit. It runs at normal priority, since shutdown waits for it.
    pub(super) async fn finish(&self) {
        let (committer, batch) = (self.committer.clone(), self.batch());
        if let Some(Err(error)) = detached(move || committer.finish(&batch)).await {
            self.fail(&error);
        }
    }
}
