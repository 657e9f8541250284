//! A node's search service: follows the logs and answers searches.

use std::{
    collections::BTreeSet,
    fmt, io,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

use hubbub_protocol::{
    ids::{RoomId, UserId},
    shard::{ShardBits, ShardId},
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::{sync::Semaphore, task::JoinHandle};

use crate::{
    conditions::Conditions,
    follow::Follower,
    hit::HITS_MAX,
    index::{Index, Lookup, Total},
    matching::{Plan, Sought},
    query::{Query, Sort},
    request::{Counts, Found, Request, Scope},
    source::MessageSource,
};

/// How long a search waits for the newest messages to be read.
const CATCH_UP_TIMEOUT: Duration = Duration::from_millis(150);
/// How long a search may run; it then returns what it has found.
const SEARCH_TIMEOUT: Duration = Duration::from_millis(250);
/// How long a search waits for a permit.
const PERMIT_TIMEOUT: Duration = Duration::from_millis(200);

/// Search settings.
#[derive(Debug, Clone)]
pub struct Settings {
    /// Where the index is kept. It can be deleted while no node runs.
    pub folder: PathBuf,
    /// How often messages are committed to the index on disk while people search. They are searchable before that,
    /// too.
    pub commit_interval: Duration,
    /// Maximum concurrent searches; others wait briefly and are then refused.
    pub searches_max: usize,
}

impl Settings {
    /// The default settings, with the index in `folder`.
    #[must_use]
    pub fn in_folder(folder: PathBuf) -> Self {
        let processors = std::thread::available_parallelism().map_or(1, usize::from);
        Self { folder, commit_interval: Duration::from_secs(2), searches_max: 2 * processors }
    }
}

/// Why a search failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SearchError {
    /// Too many searches are running; a retry may succeed shortly.
    #[error("too many searches are under way")]
    Busy,
    /// The index cannot be read.
    #[error("{0}")]
    Unavailable(String),
}

/// Search status, for operators.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Status {
    pub state: State,
    /// Messages that can be found.
    pub documents: u64,
    /// The size of the index on disk.
    pub bytes: u64,
    /// Shards that are searched.
    pub shards: u32,
    /// Events in their logs that are not searchable yet.
    pub behind: u64,
    /// The fraction of events that are searchable, from 0 to 1.
    pub progress: f64,
    /// Why indexing is failing, if it is.
    pub failure: Option<String>,
}

/// The state of a node's search.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Everything is searchable, and new messages become so promptly.
    Following,
    /// Older messages are still to be indexed.
    CatchingUp,
    /// The index cannot be written; see [`Status::failure`].
    Failing,
}

/// Searches the messages of some shards. Cheap to clone.
#[derive(Clone)]
pub struct Searcher(Arc<Inner>);

struct Inner {
    follower: Arc<Follower>,
    bits: ShardBits,
    turns: Arc<Semaphore>,
    task: Mutex<Option<JoinHandle<()>>>,
}

impl fmt::Debug for Searcher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Searcher").field("status", &self.status()).finish()
    }
}

impl Searcher {
    /// Opens or creates the index and follows the logs of `store`. Failure to open the index is not an error: it is
    /// retried indefinitely; see [`Searcher::status`].
    pub async fn open(settings: Settings, store: Arc<dyn MessageSource>, bits: ShardBits) -> Self {
        let follower = Follower::open(settings.folder, settings.commit_interval, store, bits).await;
        let task = Mutex::new(Some(tokio::spawn(follower.clone().run())));
        Self(Arc::new(Inner { follower, bits, turns: Arc::new(Semaphore::new(settings.searches_max)), task }))
    }

    /// Searches these shards and no others from now on.
    pub fn follow(&self, shards: impl IntoIterator<Item = ShardId>) {
        self.0.follower.follow(&BTreeSet::from_iter(shards));
    }

    /// Reports that a room was renamed. Call it on every node: the message that carries a thread's title may be
    /// indexed on a different node from the thread.
    pub fn renamed(&self, room: RoomId) {
        self.0.follower.renamed(room);
    }

    /// Reports that an account has changed, possibly its name. Call it on every node.
    pub fn account_changed(&self, user: UserId) {
        self.0.follower.people.lock().changed(user);
    }

    /// Searches messages, including all those acknowledged before the call. Adds the names of mentioned people to
    /// the query's aliases; the caller must add room names, which depend on the reader.
    ///
    /// # Errors
    /// [`SearchError`].
    pub async fn search(&self, request: Request) -> Result<Found, SearchError> {
        if request.query.is_empty() || request.scope.rooms().is_empty() {
            return Ok(nothing(&request));
        }
        let is_read = self.0.follower.rounds.next(CATCH_UP_TIMEOUT).await;
        let found = self.look(move |inner| inner.find(&inner.with_people(request))).await?;
        Ok(Found { complete: found.complete && is_read, ..found })
    }

    /// Words with this prefix that occur in messages in `scope`, the most frequent first. Once a message's deletion
    /// has been acknowledged, none of its words are suggested from it.
    ///
    /// # Errors
    /// [`SearchError`].
    pub async fn completions(
        &self,
        beginning: &str,
        scope: Scope,
        limit: usize,
    ) -> Result<Vec<String>, SearchError> {
        let beginning = beginning.to_owned();
        let request = Request::new(Query::default(), scope, limit);
        // Do not wait for a slower round: the user is typing.
        self.0.follower.rounds.next(CATCH_UP_TIMEOUT).await;
        self.look(move |inner| {
            let (plan, conditions) = (Plan::default(), Conditions::of(&request, inner.bits));
            let (view, _) = inner.follower.view(&[]);
            let Some(segments) = &view.segments else { return Ok(Vec::new()) };
            let until = Instant::now() + SEARCH_TIMEOUT;
            let lookup = Lookup { segments, tail: &view.tail, plan: &plan, conditions: &conditions, until };
            lookup.beginning_with(&beginning, limit)
        })
        .await
    }

    /// Queries the index on a thread that may block.
    async fn look<T: Send + 'static>(
        &self,
        look: impl FnOnce(&Inner) -> tantivy::Result<T> + Send + 'static,
    ) -> Result<T, SearchError> {
        let turn = tokio::time::timeout(PERMIT_TIMEOUT, self.0.turns.clone().acquire_owned()).await;
        let Ok(Ok(turn)) = turn else { return Err(SearchError::Busy) };
        let inner = self.0.clone();
        let looked = tokio::task::spawn_blocking(move || {
            // The search keeps running if the caller gives up, so it holds the permit until it ends.
            let _turn = turn;
            look(&inner)
        });
        let error = match looked.await {
            Ok(Ok(found)) => return Ok(found),
            Ok(Err(error)) => error.to_string(),
            Err(panic) => panic.to_string(),
        };
        tracing::error!(%error, "a search failed; checking the index for damage");
        self.0.follower.suspect();
        Err(SearchError::Unavailable("the search index cannot be read now".into()))
    }

    #[must_use]
    pub fn status(&self) -> Status {
        let follower = &self.0.follower;
        let (shards, events, behind) = follower.shards.lock().count();
        let ((view, _), failure) = (follower.view(&[]), follower.failure());
        let state = match failure {
            Some(_) => State::Failing,
            None if behind > 0 => State::CatchingUp,
            None => State::Following,
        };
        let progress = if events == 0 { 1.0 } else { 1.0 - behind as f64 / events as f64 };
        let documents = view.segments.map_or(0, |segments| segments.count()) + view.tail.added();
        Status { state, documents, bytes: follower.bytes(), shards, behind, progress, failure }
    }

    /// Discards the index and rereads the logs from the beginning. Returns at once; [`Searcher::status`] reports
    /// progress.
    pub fn rebuild(&self) {
        self.0.follower.reset_index();
    }

    /// Stops following the logs, once the last events are on disk and small segments are purged of deleted words.
    pub async fn close(&self) {
        self.0.follower.close();
        let task = self.0.task.lock().take();
        if let Some(task) = task {
            let _ = task.await;
        }
    }
}

impl Inner {
    fn with_people(&self, mut request: Request) -> Request {
        let sought = Sought::of(&request.query);
        request.query.aliases.extend(self.follower.people.lock().aliases(&sought));
        request
    }

    fn find(&self, request: &Request) -> tantivy::Result<Found> {
        let (view, indexed_through) = self.follower.view(&request.shards);
        let Some(segments) = &view.segments else { return Ok(Found { indexed_through, ..Found::default() }) };
        let (conditions, mut plan) = (Conditions::of(request, self.bits), Plan::of(&request.query, &[]));
        let has_words = !plan.is_empty();
        if !has_words && request.query.filters.is_empty() {
            // The query contains only punctuation.
            return Ok(nothing(request));
        }
        let until = Instant::now() + SEARCH_TIMEOUT;
        let lookup = Lookup { segments, tail: &view.tail, plan: &plan, conditions: &conditions, until };
        let corrections = lookup.corrections()?;
        if !corrections.is_empty() {
            plan = Plan::of(&request.query, &corrections);
        }
        let lookup = Lookup { segments, tail: &view.tail, plan: &plan, conditions: &conditions, until };
        let (statistics, limit) = (lookup.statistics()?, request.limit.min(HITS_MAX));
        let after = request.after.as_ref();
        let (hits, total) = if !has_words || request.query.order() == Sort::Newest {
            (lookup.newest(&statistics, after, limit)?, lookup.total(&statistics, request.counts)?)
        } else {
            let (best, are_all) = lookup.best(&statistics)?;
            let total = if are_all {
                Total::of(&best, request.counts)
            } else {
                lookup.total(&statistics, request.counts)?
            };
            let best = best.into_iter();
            let best = best.filter(|hit| after.is_none_or(|after| after.admits(hit.room, hit.seq, hit.ts)));
            (best.take(limit).collect(), total)
        };
        let counts = total.counts();
        let complete = indexed_through.is_empty() && !lookup.is_late();
        Ok(Found { hits, total: total.total, counts, corrections, complete, indexed_through })
    }
}

/// Removes the index in `folder`, whichever release wrote it. No [`Searcher`] may have it open. Blocks.
///
/// # Errors
/// File system errors.
pub fn remove_index(folder: &Path) -> io::Result<()> {
    Index::remove(folder)
}

/// The result of an empty query.
fn nothing(request: &Request) -> Found {
    Found { complete: true, counts: request.counts.then(Counts::default), ..Found::default() }
}
