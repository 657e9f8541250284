//! The status of a node's index, for operators.

use hubbub_search::{State, Status};
use serde::{Deserialize, Serialize};

use super::SearchService;

/// What the index of a node does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum SearchState {
    /// It is being opened, or no node runs.
    Closed,
    /// There is none: search is off.
    Off,
    /// It follows the messages as they come.
    Following,
    /// It is being made, or brought up to date.
    CatchingUp,
    /// It takes no messages in; `failure` says why.
    Failing,
}

/// How the index of a node is.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SearchStatus {
    /// What it does.
    pub state: SearchState,
    /// How many messages it has.
    pub documents: u64,
    /// Its size on disk.
    pub bytes: u64,
    /// How many shards it follows.
    pub shards: u32,
    /// Events that it has not taken in yet.
    pub behind: u64,
    /// How much of the messages it has: 1 is all of them.
    pub progress: f64,
    /// Why it takes no messages in.
    pub failure: Option<String>,
}

impl SearchService {
    #[must_use]
    pub fn status(&self) -> SearchStatus {
        let closed = SearchStatus {
            state: if self.enabled { SearchState::Closed } else { SearchState::Off },
            documents: 0,
            bytes: 0,
            shards: 0,
            behind: 0,
            progress: 0.0,
            failure: None,
        };
        self.searcher.get().map_or(closed, |searcher| searcher.status().into())
    }

    /// Rebuilds this node's index in the background. Returns `false` if it is not open.
    pub fn rebuild(&self) -> bool {
        self.searcher.get().inspect(|searcher| searcher.rebuild()).is_some()
    }
}

impl From<Status> for SearchStatus {
    fn from(status: Status) -> Self {
        let Status { state, documents, bytes, shards, behind, progress, failure } = status;
        let state = match state {
            State::Following => SearchState::Following,
            State::CatchingUp => SearchState::CatchingUp,
            State::Failing => SearchState::Failing,
        };
        Self { state, documents, bytes, shards, behind, progress, failure }
    }
}

impl SearchStatus {
    /// What is wrong, as a sentence.
    #[must_use]
    pub fn trouble(&self) -> Option<String> {
        let why = self.failure.as_deref()?;
        Some(format!("new messages cannot be searched for until this is mended, all else goes on: {why}"))
    }

    /// A one-line, human-readable summary.
    #[must_use]
    pub fn described(&self) -> String {
        let Self { documents, shards, behind, .. } = self;
        let mib = self.bytes.div_ceil(1 << 20);
        match self.state {
            SearchState::Closed => "the index is not open".to_owned(),
            SearchState::Off => "search is off: `search.enabled` is false".to_owned(),
            SearchState::Following => format!("{documents} messages of {shards} shards can be found, in {mib} MiB"),
            SearchState::CatchingUp => {
                let percent = (self.progress * 100.0).floor();
                format!("{percent} % is indexed: {documents} messages so far, and {behind} events to go")
            }
            SearchState::Failing => self.trouble().unwrap_or_default(),
        }
    }
}
