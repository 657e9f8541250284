//! The state that the follower's task, its upkeep and searches share.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU32, Ordering},
    },
    time::Duration,
};

use hubbub_protocol::ids::Seq;
use hubbub_protocol::{
    ids::{RoomId, ShardSeq},
    shard::{ShardBits, ShardId},
    time::Timestamp,
};
use parking_lot::Mutex;
use tokio::sync::watch;

use super::{
    Rounds, Shards,
    committing::{Committer, View},
    people::People,
    places::Places,
};
use crate::{
    background::Background,
    document::Key,
    index::{Segments, Watermarks},
    source::MessageSource,
};

/// How often the logs are polled while people search; each search triggers an extra poll.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long search counts as in use after the last query.
const IDLE_AFTER: Duration = Duration::from_secs(60);
/// While nobody searches, logs are read this many times less often: a round costs the same however little is new.
const IDLE_POLL_FACTOR: u32 = 8;
/// How long to wait before retrying a failing store or disk.
pub(super) const RETRY_AFTER: Duration = Duration::from_secs(5);
/// The number of pending messages that forces a commit.
pub(super) const COMMIT_AT: usize = 20_000;
/// Maximum pending messages while the disk cannot be written. Beyond that, reading of the logs pauses.
const TAIL_MAX: usize = 2 * COMMIT_AT;
/// Maximum renamed rooms waiting to be processed.
const RENAMED_MAX: usize = 10_000;

/// Follows the logs of a node's shards.
pub(crate) struct Follower {
    pub(super) store: Arc<dyn MessageSource>,
    pub(super) bits: ShardBits,
    pub(super) commit_interval: Duration,
    pub(super) committer: Arc<Committer>,
    /// Decodes events and analyses texts.
    pub(super) analysing: Background,
    /// Runs the jobs of `Upkeep`.
    pub(super) writing: Background,
    pub(super) places: Places,
    pub(crate) people: Mutex<People>,
    /// How far each shard has been read. Lock before `view` when both are needed.
    pub(crate) shards: Mutex<Shards>,
    pub(super) view: Mutex<View>,
    pub(crate) rounds: Rounds,
    pub(super) anew: AtomicBool,
    /// Whether the index may be damaged.
    pub(super) suspect: AtomicBool,
    pub(super) closing: watch::Sender<bool>,
    pub(super) failure: Mutex<Option<String>>,
    /// Renamed rooms. A thread's messages may be in a different shard from the message that carries its title.
    pub(super) renamed: Mutex<BTreeSet<RoomId>>,
    /// Messages to read again because their thread was renamed or deleted, at most one per thread. Each waits until
    /// its shard has been read up to the given event: if the feed delivered it afterwards, it would be indexed
    /// twice.
    pub(super) stale: Mutex<BTreeMap<Key, ShardSeq>>,
    /// Rooms that the last sweep did not find in the store; the next commit removes them.
    pub(super) deleted_rooms: Mutex<BTreeSet<RoomId>>,
    /// Rooms whose messages up to a seq leave the index with the next commit.
    pub(super) cuts: Mutex<BTreeSet<(RoomId, Seq)>>,
    /// How many rooms that sweep checked.
    pub(super) rooms_swept: AtomicU32,
}

impl Follower {
    /// Opens the index in `folder`.
    pub(crate) async fn open(
        folder: PathBuf,
        commit_interval: Duration,
        store: Arc<dyn MessageSource>,
        bits: ShardBits,
    ) -> Arc<Self> {
        let follower = Arc::new(Self {
            store,
            bits,
            commit_interval,
            committer: Arc::new(Committer::new(folder, bits)),
            analysing: Background::start("search-analyse"),
            writing: Background::start("search-write"),
            places: Places::default(),
            people: Mutex::default(),
            shards: Mutex::default(),
            view: Mutex::default(),
            rounds: Rounds::default(),
            anew: AtomicBool::new(false),
            suspect: AtomicBool::new(true),
            closing: watch::Sender::new(false),
            failure: Mutex::new(None),
            renamed: Mutex::default(),
            deleted_rooms: Mutex::default(),
            cuts: Mutex::default(),
            stale: Mutex::default(),
            rooms_swept: AtomicU32::new(0),
        });
        follower.open_index(Committer::open).await;
        follower
    }

    /// The current searchable view, and how far it reaches for each lagging shard in `ranges`.
    pub(crate) fn view(&self, ranges: &[Range<u32>]) -> (View, BTreeMap<ShardId, Timestamp>) {
        // Take both under one lock: anything read later is not in this view.
        let shards = self.shards.lock();
        (self.view.lock().clone(), shards.through(ranges))
    }

    /// Why indexing is failing, if it is.
    pub(crate) fn failure(&self) -> Option<String> {
        self.failure.lock().clone()
    }

    /// The size of the index on disk.
    pub(crate) fn bytes(&self) -> u64 {
        self.committer.bytes()
    }

    /// Follows these shards and no others.
    pub(crate) fn follow(&self, assigned: &BTreeSet<ShardId>) {
        let mut shards = self.shards.lock();
        if shards.are(assigned) {
            return;
        }
        for left in shards.follow(assigned) {
            Arc::make_mut(&mut self.view.lock().tail).forget(left, self.bits);
        }
        self.rounds.wake();
    }

    /// Records that a room was renamed.
    pub(crate) fn renamed(&self, room: RoomId) {
        let mut renamed = self.renamed.lock();
        // A follower that is this far behind reads the new names along with the messages.
        if renamed.len() < RENAMED_MAX {
            renamed.insert(room);
        }
    }

    /// Requests a rebuild of the index.
    pub(crate) fn reset_index(&self) {
        self.anew.store(true, Ordering::Release);
        self.rounds.wake();
    }

    /// Requests a check of the index for damage, after a search has failed.
    pub(crate) fn suspect(&self) {
        self.suspect.store(true, Ordering::Release);
        self.rounds.wake();
    }

    /// Makes [`Follower::run`] exit after a final commit.
    pub(crate) fn close(&self) {
        self.closing.send_replace(true);
    }

    pub(super) fn is_closing(&self) -> bool {
        *self.closing.borrow()
    }

    pub(super) async fn open_index(
        self: &Arc<Self>,
        open: fn(&Committer) -> tantivy::Result<(Segments, Watermarks)>,
    ) {
        let this = self.clone();
        let opened = tokio::task::spawn_blocking(move || {
            let (segments, watermarks) = open(&this.committer)?;
            // If the index cannot be read here, the check that follows detects the damage.
            let mentioned = segments.mentioned_people().unwrap_or_default();
            this.people.lock().mentioned(mentioned);
            Ok((segments, watermarks))
        })
        .await;
        let opened = opened.unwrap_or_else(|panic| Err(tantivy::TantivyError::InternalError(panic.to_string())));
        let mut shards = self.shards.lock();
        match opened {
            Ok((segments, watermarks)) => {
                shards.opened(watermarks);
                *self.view.lock() = View { segments: Some(Arc::new(segments)), ..View::default() };
                *self.failure.lock() = None;
            }
            Err(error) => {
                // The next commit finds no index and rebuilds it.
                *self.view.lock() = View::default();
                self.fail(&error);
            }
        }
    }

    /// Records why indexing is failing, and logs it once.
    pub(super) fn fail(&self, error: &tantivy::TantivyError) {
        let text = format!("the search index cannot be written: {error}");
        let mut failure = self.failure.lock();
        if failure.is_none() {
            tracing::error!(%error, "cannot write the search index; indexing of new messages is delayed");
        }
        *failure = Some(text);
    }

    /// Time from the beginning of one round to the next.
    pub(super) fn round_interval(&self) -> Duration {
        POLL_INTERVAL * self.unless_searched(IDLE_POLL_FACTOR)
    }

    /// Whether the tail is full, which pauses reading.
    pub(super) fn is_full(&self) -> bool {
        self.view.lock().tail.len() >= TAIL_MAX
    }

    /// The factor by which to slow down: `times`, or 1 while people are searching.
    pub(super) fn unless_searched(&self, times: u32) -> u32 {
        if self.rounds.were_requested(IDLE_AFTER) { 1 } else { times }
    }
}
