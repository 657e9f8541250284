//! Message search, for clients and operators: [`SearchService`].
//!
//! [`hubbub_search`] provides the index and the query language. This module limits a search to the rooms that its
//! reader may read, and rechecks each hit before showing it.
//!
//! * [`question`] parses the client's request.
//! * [`reader`] determines what a user may read, and which people and rooms they may name.
//! * [`answer`] turns hits into messages, and [`suggest`] offers completions while a user types.
//! * [`similar`] finds the posts of a forum whose titles resemble a new one; it needs no index on disk.
//! * [`partitions`] assigns shards to searching nodes, [`spread`] queries those nodes, and [`wire`] defines their
//!   messages.
//! * [`following`] keeps the index up to date while the node serves.
//! * [`status`] reports its progress to operators.
//!
//! # Invariants
//!
//! * Hits, counts, corrections and suggestions come only from messages that the reader may read, under the same
//!   permissions as history; each hit is checked again when it is shown.
//! * When `search.enabled` is off, nothing is indexed and every search is told that search is off.
//! * A search ends within [`SEARCH_TIMEOUT`], and at most [`SEARCHES_MAX`] run at once.
//!
//! # Failure
//!
//! The index is derived from the log and can always be rebuilt, so it never keeps a node from serving. A search
//! that covered only part of its scope says so, and one that covered none gets `unavailable`.

mod answer;
mod claimed;
mod following;
mod partitions;
mod question;
mod reader;
mod similar;
mod spread;
mod status;
mod suggest;
mod wire;

use std::{
    collections::BTreeSet,
    fmt,
    sync::{Arc, OnceLock},
    time::Duration,
};

use hubbub_actors::{Caller, Hub};
use hubbub_base::{
    config::SearchSettings,
    limits::{Limit, UserLimit},
};
use hubbub_communities::Communities;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::RoomId,
    peer::PeerBus,
    ports::Placement,
    rest::{ListedThread, SearchAnswer, SearchQuestion, SuggestQuestion, Suggestions},
};
use hubbub_search::Searcher;
use hubbub_trace::{Span, SpanKind};
use parking_lot::RwLock;
use tokio::sync::Semaphore;

pub use self::{
    following::Indexing,
    status::{SearchState, SearchStatus},
    wire::SearchInbox,
};

/// Searches per user: 60 at once, then 10 a second, which keeps up with typing.
const BY_USER: Limit = Limit { burst: 60, every_ms: 100 };
/// Concurrent searches on a node; each holds a few hundred KB of text.
const SEARCHES_MAX: usize = 64;
/// How long a search may take: the index takes at most 0.4 s, and each message is then read from the store.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a client is told to wait before retrying.
const RETRY_MS: u64 = 1_000;

/// Searches the messages of this installation.
pub struct SearchService {
    hub: Hub,
    communities: Communities,
    placement: Arc<dyn Placement>,
    bus: Arc<dyn PeerBus>,
    limit: UserLimit,
    turns: Semaphore,
    /// Whether this node searches at all.
    enabled: bool,
    /// The index of this node, once the node serves.
    searcher: OnceLock<Searcher>,
    spread: RwLock<Spread>,
    titles: similar::TitleCache,
}

/// This node's view of how shards are assigned to the nodes that search them.
#[derive(Debug, Clone, Default)]
struct Spread {
    nodes: partitions::Nodes,
    /// The partitions that are searched here.
    here: BTreeSet<u32>,
}

impl fmt::Debug for SearchService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SearchService").field("spread", &*self.spread.read()).finish_non_exhaustive()
    }
}

impl SearchService {
    /// Creates the search service for `hub`'s node, which reaches other nodes over `bus`. `limited` turns rate
    /// limits on.
    #[must_use]
    pub fn new(
        hub: &Hub,
        communities: &Communities,
        placement: Arc<dyn Placement>,
        bus: Arc<dyn PeerBus>,
        limited: bool,
        settings: &SearchSettings,
    ) -> Arc<Self> {
        let service = Arc::new(Self {
            hub: hub.clone(),
            communities: communities.clone(),
            placement,
            bus,
            limit: UserLimit::new(BY_USER, limited),
            turns: Semaphore::new(SEARCHES_MAX),
            enabled: settings.enabled,
            searcher: OnceLock::new(),
            spread: RwLock::default(),
            titles: similar::TitleCache::default(),
        });
        // A weak reference avoids a cycle: the actors hold this callback, and the service holds the actors.
        let searching = Arc::downgrade(&service);
        hub.set_search(Box::new(move |caller, question| {
            let service = searching.upgrade();
            Box::pin(async move {
                match service {
                    Some(service) => service.answer(caller, &question).await,
                    None => Err(not_ready()),
                }
            })
        }));
        let following = Arc::downgrade(&service);
        hub.on_room_changed(Box::new(move |room| {
            following.upgrade().into_iter().for_each(|service| service.room_changed(room));
        }));
        let naming = Arc::downgrade(&service);
        hub.on_user_changed(Box::new(move |user| {
            if let Some(searcher) = naming.upgrade().as_ref().and_then(|service| service.searcher.get()) {
                searcher.account_changed(user);
            }
        }));
        service
    }

    /// The room may have been renamed.
    pub fn room_changed(&self, room: RoomId) {
        if let Some(searcher) = self.searcher.get() {
            searcher.renamed(room);
        }
    }

    /// A page of matching messages.
    ///
    /// # Errors
    /// `bad_request` with the field and the position in it; `not_found` and `not_member` for a room or community,
    /// and `not_found` when search is off; `rate_limited`, `busy`, `unavailable`.
    pub async fn answer(&self, caller: Caller, request: &SearchQuestion) -> Result<SearchAnswer, Refusal> {
        let span = Span::current().child("search", SpanKind::Internal);
        span.scope(std::pin::pin!(self.in_turn(caller, self.find_messages(caller, request)))).await
    }

    /// Completions for a partly typed search.
    ///
    /// # Errors
    /// As [`SearchService::answer`].
    pub async fn suggest(&self, caller: Caller, request: &SuggestQuestion) -> Result<Suggestions, Refusal> {
        self.in_turn(caller, self.find_suggestions(caller, request)).await
    }

    /// The posts of a forum, or the threads of a room, whose titles are most like `title`. Also when search is off.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `forbidden`, `rate_limited`, `busy`, `unavailable`.
    pub async fn similar_posts(
        &self,
        caller: Caller,
        forum: RoomId,
        title: &str,
    ) -> Result<Vec<ListedThread>, Refusal> {
        self.within_limits(caller, similar::find(&self.hub, &self.communities, &self.titles, caller, forum, title))
            .await
    }

    async fn in_turn<T>(
        &self,
        caller: Caller,
        work: impl Future<Output = Result<T, Refusal>>,
    ) -> Result<T, Refusal> {
        if !self.enabled {
            return Err(Refusal::new(ErrorCode::NotFound, "search is off on this server"));
        }
        self.within_limits(caller, work).await
    }

    async fn within_limits<T>(
        &self,
        caller: Caller,
        work: impl Future<Output = Result<T, Refusal>>,
    ) -> Result<T, Refusal> {
        self.limit.take(caller.user, self.hub.now())?;
        let _turn = self.turns.try_acquire().map_err(|_| busy())?;
        let late = || Refusal::new(ErrorCode::Unavailable, "the search takes too long").after_ms(RETRY_MS);
        tokio::time::timeout(SEARCH_TIMEOUT, Box::pin(work)).await.unwrap_or_else(|_| Err(late()))
    }

    fn searcher(&self) -> Result<&Searcher, Refusal> {
        self.searcher.get().ok_or_else(not_ready)
    }
}

fn busy() -> Refusal {
    Refusal::new(ErrorCode::Busy, "too many searches are under way").after_ms(RETRY_MS)
}

fn not_ready() -> Refusal {
    Refusal::new(ErrorCode::Unavailable, "this node does not search yet").after_ms(RETRY_MS)
}
