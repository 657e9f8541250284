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

use hubbub_protocol::{
    ids::{RoomId, ShardSeq},
    shard::{ShardBits, ShardId},
    time::Timestamp,
};
use hubbub_storage::Store;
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
};

/// How often the logs are looked at while people search; each search has them looked at once more.
pub(super) const EVERY: Duration = Duration::from_millis(250);
/// How long people count as searching after a search.
const SEARCHED_WITHIN: Duration = Duration::from_secs(60);
/// While nobody searches, logs are read this many times less often: a round costs the same however little is new.
const READS_AT_REST: u32 = 8;
/// How long a store or a disk that fails is left alone.
pub(super) const RETRY_AFTER: Duration = Duration::from_secs(5);
/// Messages that are committed at the latest.
pub(super) const COMMIT_AT: usize = 20_000;
/// Messages that may wait for a disk that takes none. After that the logs are read no further.
const TAIL_MAX: usize = 2 * COMMIT_AT;
/// Rooms with another name that may wait to be looked at.
const RENAMED_MAX: usize = 10_000;

/// Follows the logs of a node's shards.
pub(crate) struct Follower {
    pub(super) store: Arc<dyn Store>,
    pub(super) bits: ShardBits,
    pub(super) commit_every: Duration,
    pub(super) committer: Arc<Committer>,
    /// Decodes events and analyses texts.
    pub(super) analysing: Background,
    /// Runs the jobs of [`Upkeep`].
    pub(super) writing: Background,
    pub(super) places: Places,
    pub(crate) people: Mutex<People>,
    /// How far the shards are read. Taken before `view` where both are needed.
    pub(crate) shards: Mutex<Shards>,
    pub(super) view: Mutex<View>,
    pub(crate) rounds: Rounds,
    pub(super) anew: AtomicBool,
    /// Whether the index may be damaged.
    pub(super) suspect: AtomicBool,
    pub(super) closing: watch::Sender<bool>,
    pub(super) failure: Mutex<Option<String>>,
    /// Rooms with another name. A thread's messages may be in another shard than the message that has its title.
    pub(super) renamed: Mutex<BTreeSet<RoomId>>,
    /// Messages to read again because their thread was renamed or deleted, at most one for each thread. Each waits until
    /// its shard is read up to the given event: if the feed brought it afterwards, it would be indexed twice.
    pub(super) stale: Mutex<BTreeMap<Key, ShardSeq>>,
    /// Rooms that the last sweep missed in the store, for the next commit to take out.
    pub(super) deleted_rooms: Mutex<BTreeSet<RoomId>>,
    /// How many rooms that sweep looked at.
    pub(super) rooms_swept: AtomicU32,
}

impl Follower {
    /// Opens the index in `folder`.
    pub(crate) async fn open(
        folder: PathBuf,
        commit_every: Duration,
        store: Arc<dyn Store>,
        bits: ShardBits,
    ) -> Arc<Self> {
        let follower = Arc::new(Self {
            store,
            bits,
            commit_every,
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
            stale: Mutex::default(),
            rooms_swept: AtomicU32::new(0),
        });
        follower.open_index(Committer::open).await;
        follower
    }

    /// What can be searched now, and how far those shards in `ranges` are in it that are behind.
    pub(crate) fn view(&self, ranges: &[Range<u32>]) -> (View, BTreeMap<ShardId, Timestamp>) {
        // Both at the same moment: what is read later is not in this view.
        let shards = self.shards.lock();
        (self.view.lock().clone(), shards.through(ranges))
    }

    /// Why nothing is indexed, if nothing is.
    pub(crate) fn failure(&self) -> Option<String> {
        self.failure.lock().clone()
    }

    /// The size of the index on disk.
    pub(crate) fn bytes(&self) -> u64 {
        self.committer.bytes()
    }

    /// Follows these shards and no others.
    pub(crate) fn follow(&self, wanted: &BTreeSet<ShardId>) {
        let mut shards = self.shards.lock();
        if shards.are(wanted) {
            return;
        }
        for left in shards.follow(wanted) {
            Arc::make_mut(&mut self.view.lock().tail).forget(left, self.bits);
        }
        self.rounds.wake();
    }

    /// A room has another name.
    pub(crate) fn renamed(&self, room: RoomId) {
        let mut renamed = self.renamed.lock();
        // A follower that is this far behind reads the new names along with the messages.
        if renamed.len() < RENAMED_MAX {
            renamed.insert(room);
        }
    }

    /// Makes the index anew.
    pub(crate) fn begin_anew(&self) {
        self.anew.store(true, Ordering::Release);
        self.rounds.wake();
    }

    /// Has the index checked for damage, since a search has failed.
    pub(crate) fn suspect(&self) {
        self.suspect.store(true, Ordering::Release);
        self.rounds.wake();
    }

    /// Has [`Follower::run`] end, after a last commit.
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
            // An index that cannot be read here is found damaged by the check that follows.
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
                // The next commit sees that there is none, and begins anew.
                *self.view.lock() = View::default();
                self.fail(&error);
            }
        }
    }

    /// Notes why nothing is indexed; says so once.
    pub(super) fn fail(&self, error: &tantivy::TantivyError) {
        let text = format!("the search index cannot be written: {error}");
        let mut failure = self.failure.lock();
        if failure.is_none() {
            tracing::error!(%error, "the search index cannot be written; messages that come now are found later");
        }
        *failure = Some(text);
    }

    /// Time from the beginning of one round to the next.
    pub(super) fn round_interval(&self) -> Duration {
        EVERY * self.unless_searched(READS_AT_REST)
    }

    /// Whether so many messages wait to be committed that no more are read.
    pub(super) fn is_full(&self) -> bool {
        self.view.lock().tail.len() >= TAIL_MAX
    }

    /// So many times less often, unless people search now.
    pub(super) fn unless_searched(&self, times: u32) -> u32 {
        if self.rounds.were_wanted(SEARCHED_WITHIN) { 1 } else { times }
    }
}
