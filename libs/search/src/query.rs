//! What is searched for: as somebody types it ([`parse()`]), and as plain data that nodes send each other ([`Query`]).
//!
//! ```text
//! "connection refused" from:ana in:#help after:monday nginx OR caddy -apache
//! ```
//!
//! # Invariants
//!
//! * Parsing takes time in proportion to the text, and never panics.
//! * An error names the place in the text, in characters.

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

/// Longest text of a search, in characters: several times what anybody types, and a pasted line of a log.
pub const TEXT_CHARS_MAX: usize = 1_000;
/// Most words, phrases and filters of one search. Each costs a look into the index.
pub const PIECES_MAX: usize = 60;

/// What is searched for.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Query {
    /// What the text contains, or must not contain.
    pub clauses: Vec<Clause>,
    /// What else is true of the message.
    pub filters: Vec<Filter>,
    /// In which order the messages are answered.
    pub sort: Sort,
    /// Names by which mentions are found. They are not part of the form in which nodes send a query.
    #[serde(skip)]
    pub aliases: Vec<Alias>,
}

/// What readers see in place of a mention.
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

/// One condition on the text. Words on their own are weighed against each other: see [`crate::matching`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Clause {
    /// Whether the text must not fulfil it (`-word`).
    pub excluded: bool,
    /// One of these is enough (`this OR that`).
    pub any_of: Vec<Term>,
}

/// Something that a text may contain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Term {
    /// A word, in any of its forms.
    Word(String),
    /// A word that begins so.
    Prefix(String),
    /// These words, as they are written and in this order.
    Phrase(String),
}

/// A condition on something other than the text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Filter {
    /// Whether the message must not fulfil it (`-from:ana`).
    pub excluded: bool,
    /// The condition.
    pub kind: FilterKind,
}

/// What a message has one of (its author, room and time) may be given several times, and one of them is enough; all
/// other conditions must be true together.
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
    /// Has something to it.
    Has(Attribute),
    /// Mentions one of these: a user, and imported people whom the user has claimed.
    MentionsAny([UserId; 8]),
}

/// What a message may have to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Attribute {
    /// An address in its text (`has:link`).
    Link,
    /// Code in its text (`has:code`).
    Code,
    /// A reaction (`has:reaction`).
    Reaction,
    /// It is pinned (`is:pinned`).
    Pinned,
    /// It began a thread or stands in one (`is:thread`).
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

/// The order of an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Sort {
    /// The best match first. One of the words is enough; messages with more of them come first.
    #[default]
    Relevance,
    /// The newest first. All words are wanted.
    Newest,
}

/// Why a text cannot be searched for.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct QueryError {
    /// Where, in characters of the text.
    pub at: Range<usize>,
    /// What is wrong there and how to write it, as a sentence for whoever typed it.
    pub message: String,
}

/// Whom and what the names in a text mean to the reader. Keys are as [`Parsed::people`] and [`Parsed::rooms`] give them.
#[derive(Debug, Clone, Default)]
pub struct Names {
    /// The reader: `from:me`.
    pub me: Option<UserId>,
    /// People by name; several may have one.
    pub people: HashMap<String, Vec<UserId>>,
    /// Rooms by name; several may have one.
    pub rooms: HashMap<String, Vec<RoomId>>,
}

impl Query {
    /// Whether nothing is asked for.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.clauses.is_empty() && self.filters.is_empty()
    }

    /// The order in which messages are answered: without words to weigh, the newest come first whatever
    /// [`Query::sort`] says.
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
