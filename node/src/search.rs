//! Searching messages, for clients and operators: [`SearchService`].
//!
//! The index, and the language of searches, are those of [`hubbub_search`]. Here a search is given its scope, the rooms
//! that its reader may read, and what was found is looked at again before it is shown.
//!
//! * [`question`] reads what a client asked.
//! * [`reader`] is what somebody may read, and whom and what they may name.
//! * [`answer`] turns hits into messages, and [`suggest`] tells what may follow while somebody types.
//! * [`partitions`] says which nodes search which shards, [`spread`] asks them, and [`wire`] is what they send each other.
//! * [`following`] keeps the index up to date while the node serves.
//! * [`status`] tells operators how that goes.
//!
//! # Invariants
//!
//! * Hits, counts, corrections and suggestions are made of messages that the reader may read, by the same rights as
//!   history; each hit is checked once more when it is shown.
//! * Where `search.enabled` is off nothing is indexed, and every search is answered that it is.
//! * A search ends within [`ANSWER_WITHIN`], and at most [`SEARCHES_MAX`] are under way.
//!
//! # Failure
//!
//! The index is made of the log and can always be made again, so nothing of it keeps a node from serving: a search that
//! could not look at everything says so, and one that could look at nothing is answered `unavailable`.

mod answer;
mod following;
mod partitions;
mod question;
mod reader;
mod spread;
mod status;
mod suggest;
#[cfg(test)]
mod tests;
mod wire;

use std::{
    collections::BTreeSet,
    fmt,
    sync::{Arc, OnceLock},
    time::Duration,
};

use hubbub_actors::{Caller, Hub};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{NodeId, RoomId},
    peer::PeerBus,
    ports::Placement,
    rest::{SearchAnswer, SearchQuestion, SuggestQuestion, Suggestions},
};
use hubbub_search::Searcher;
use parking_lot::RwLock;
use tokio::sync::Semaphore;

use crate::{
    config::SearchSettings,
    limits::{Limit, UserLimit},
};

pub use self::{
    following::follow,
    status::{SearchState, SearchStatus},
    wire::SearchInbox,
};

/// Searches of one user: 60 at once, then 10 a second, as many as somebody types letters.
const BY_USER: Limit = Limit { burst: 60, every_ms: 100 };
/// Searches under way on a node, each with some hundred KB of texts.
const SEARCHES_MAX: usize = 64;
/// How long a search may take: the index takes 0.4 s at most, and the store is asked for each message.
const ANSWER_WITHIN: Duration = Duration::from_secs(5);
/// When a client is told to search again.
const RETRY_MS: u64 = 1_000;

/// Searches the messages of this installation.
pub struct SearchService {
    hub: Hub,
    placement: Arc<dyn Placement>,
    bus: Arc<dyn PeerBus>,
    limit: UserLimit,
    turns: Semaphore,
    /// Whether this node searches at all.
    enabled: bool,
    /// The index of this node, once the node serves.
    searcher: OnceLock<Searcher>,
    spread: RwLock<Spread>,
}

/// How the shards are spread over the nodes that search them, as this node knows it.
#[derive(Debug, Clone, Default)]
struct Spread {
    /// The nodes that search.
    nodes: Vec<NodeId>,
    /// The partitions that are searched here.
    here: BTreeSet<u32>,
}

impl fmt::Debug for SearchService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SearchService").field("spread", &*self.spread.read()).finish_non_exhaustive()
    }
}

impl SearchService {
    /// The search of the node of `hub`, which reaches others by `bus`; `limited` says whether people may ask only so often.
    #[must_use]
    pub fn new(
        hub: &Hub,
        placement: Arc<dyn Placement>,
        bus: Arc<dyn PeerBus>,
        limited: bool,
        settings: &SearchSettings,
    ) -> Arc<Self> {
        let service = Arc::new(Self {
            hub: hub.clone(),
            placement,
            bus,
            limit: UserLimit::new(BY_USER, limited),
            turns: Semaphore::new(SEARCHES_MAX),
            enabled: settings.enabled,
            searcher: OnceLock::new(),
            spread: RwLock::default(),
        });
        // The actors hold what searches, and the service holds the actors.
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

    /// A room may have another name.
    fn room_changed(&self, room: RoomId) {
        if let Some(searcher) = self.searcher.get() {
            searcher.renamed(room);
        }
    }

    /// A page of messages that match.
    ///
    /// # Errors
    /// `bad_request` with the field, and the place in it; `not_found` and `not_member` for a room or community, and
    /// `not_found` where search is off; `rate_limited`, `busy`, `unavailable`.
    pub async fn answer(&self, caller: Caller, asked: &SearchQuestion) -> Result<SearchAnswer, Refusal> {
        self.in_turn(caller, self.find_messages(caller, asked)).await
    }

    /// What may follow while somebody types.
    ///
    /// # Errors
    /// As [`SearchService::answer`].
    pub async fn suggest(&self, caller: Caller, asked: &SuggestQuestion) -> Result<Suggestions, Refusal> {
        self.in_turn(caller, self.find_suggestions(caller, asked)).await
    }

    async fn in_turn<T>(
        &self,
        caller: Caller,
        work: impl Future<Output = Result<T, Refusal>>,
    ) -> Result<T, Refusal> {
        if !self.enabled {
            return Err(Refusal::new(ErrorCode::NotFound, "search is off on this server"));
        }
        self.limit.take(caller.user, self.hub.now())?;
        let _turn = self.turns.try_acquire().map_err(|_| busy())?;
        let late = || Refusal::new(ErrorCode::Unavailable, "the search takes too long").after_ms(RETRY_MS);
        tokio::time::timeout(ANSWER_WITHIN, Box::pin(work)).await.unwrap_or_else(|_| Err(late()))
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
