//! Search queries: the syntax ([`parse()`]), and the plain data that nodes exchange ([`Query`]).
//!
//! ```text
//! "connection refused" from:ana in:#help after:monday nginx OR caddy -apache
//! ```
//!
//! # Invariants
//!
//! * Parsing takes linear time, and never panics.
//! * An error has its position in the text, in characters.

mod dates;
mod filters;
mod parse;
mod pieces;
mod typing;
mod zone;

use std::{collections::HashMap, ops::Range};

use hubbub_protocol::{
    ids::{RoomId, UserId},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

pub use self::{
    filters::OPERATORS,
    parse::{Parsed, parse},
    typing::{Expected, Typing, typing},
    zone::Zone,
};

/// Maximum query length in characters: enough for a pasted log line.
pub const TEXT_CHARS_MAX: usize = 1_000;
/// Maximum words, phrases and filters per query. Each costs an index lookup.
pub const PIECES_MAX: usize = 60;

/// A parsed query with its names resolved.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Query {
    /// What the text contains, or must not contain.
    pub clauses: Vec<Clause>,
    /// Conditions other than text.
    pub filters: Vec<Filter>,
    pub sort: Sort,
    /// Names by which mentions match. Not serialised with the query.
    #[serde(skip)]
    pub aliases: Vec<Alias>,
}

/// The name that is displayed for a mention.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alias {
    pub(crate) mention: String,
    pub(crate) name: String,
}

impl Alias {
    /// A name of a person.
    #[must_use]
    pub fn person(user: UserId, name: &str) -> Self {
        Self { mention: format!("<@{user}>"), name: name.to_owned() }
    }

    /// The name of a room that the reader may see.
    #[must_use]
    pub fn room(room: RoomId, name: &str) -> Self {
        Self { mention: format!("<#{room}>"), name: name.to_owned() }
    }
}

/// One condition on the text. Standalone words are scored: see [`crate::matching`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Clause {
    /// Whether it is negated (`-word`).
    pub excluded: bool,
    /// One of these is enough (`this OR that`).
    pub any_of: Vec<Term>,
}

/// Something that a text may contain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Term {
    /// A word, in any of its forms.
    Word(String),
    /// A word with this prefix.
    Prefix(String),
    /// These words, as they are written and in this order.
    Phrase(String),
}

/// A condition on something other than the text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Filter {
    /// Whether it is negated (`-from:ana`).
    pub excluded: bool,
    pub kind: FilterKind,
}

/// Repeated filters on the author, room or time are combined with OR, and all others with AND.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FilterKind {
    /// Written by this user.
    From(UserId),
    /// In this room or one of its threads.
    In(RoomId),
    /// Sent at or after the first time and before the second.
    During(Timestamp, Timestamp),
    /// Sent before this time.
    Before(Timestamp),
    /// Sent at or after this time.
    After(Timestamp),
    /// Mentions this user by name.
    Mentions(UserId),
    /// Mentions everyone.
    MentionsEveryone,
    /// Has this attribute.
    Has(Attribute),
    /// Mentions one of these: a user, and imported people whom the user has claimed.
    MentionsAny([UserId; 8]),
}

/// A filterable property of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Attribute {
    /// A URL in its text (`has:link`).
    Link,
    /// Code in its text (`has:code`).
    Code,
    /// A reaction (`has:reaction`).
    Reaction,
    /// It is pinned (`is:pinned`).
    Pinned,
    /// It started a thread or is in one (`is:thread`).
    Thread,
    /// It answers another message (`is:reply`).
    Reply,
    /// A file of any type (`has:file`).
    File,
    /// A picture (`has:image`).
    Image,
    /// A video (`has:video`).
    Video,
}

/// The order of results.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Sort {
    /// The best match first. One of the words is enough; messages with more of them come first.
    #[default]
    Relevance,
    /// The newest first. All words are required.
    Newest,
}

/// Why a query is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct QueryError {
    /// Where, in characters of the text.
    pub at: Range<usize>,
    /// The problem and its fix, as a sentence for the user.
    pub message: String,
}

/// Resolves the names in a query for one reader. Keys come from [`Parsed::people`] and [`Parsed::rooms`].
#[derive(Debug, Clone, Default)]
pub struct Names {
    /// The reader: `from:me`.
    pub me: Option<UserId>,
    /// People by name, which need not be unique.
    pub people: HashMap<String, Vec<UserId>>,
    /// Rooms by name, which need not be unique.
    pub rooms: HashMap<String, Vec<RoomId>>,
}

impl Query {
    /// Whether it has no conditions.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.clauses.is_empty() && self.filters.is_empty()
    }

    /// The effective order: without words to score, the newest come first regardless of [`Query::sort`].
    #[must_use]
    pub fn order(&self) -> Sort {
        if self.clauses.iter().all(|clause| clause.excluded) { Sort::Newest } else { self.sort }
    }

    /// Adds a condition that a message must fulfil.
    #[must_use]
    pub fn with(mut self, kind: FilterKind) -> Self {
        self.filters.push(Filter { excluded: false, kind });
        self
    }
}
