//! Search requests and responses, for REST and the WebSocket.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::User;
use crate::{
    ids::{RoomId, Seq, UserId},
    room::Parent,
    time::Timestamp,
};

/// `GET /v1/search`, and the op `search`: everything as the client wrote it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct SearchQuestion {
    /// Words, "phrases", and filters such as `from:ana` or `has:link`.
    pub q: Option<String>,
    /// Only messages of this community.
    pub community: Option<String>,
    /// Only messages of this room and its threads.
    pub room: Option<String>,
    /// Only messages by this person: an id or a name.
    pub from: Option<String>,
    /// `link`, `code` or `reaction`.
    pub has: Option<String>,
    /// Only messages before this day or time.
    pub before: Option<String>,
    /// Only messages from this day or time on.
    pub after: Option<String>,
    /// `relevance` (the default) or `newest`.
    pub sort: Option<String>,
    /// How many, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
    /// Where to continue: `next` from the previous page of the same search.
    pub cursor: Option<String>,
    /// Whether matches are counted by room and author.
    pub counts: Option<bool>,
    /// The time zone in which days begin, such as `Europe/Berlin` or `+02:00`; UTC when absent.
    pub zone: Option<String>,
}

/// A page of messages that were found.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SearchAnswer {
    /// The messages, in the order that was asked for.
    pub items: Vec<SearchHit>,
    /// How many match; 10,000 stands for so many or more.
    pub total: u64,
    /// Whether all messages that existed at the time of the request were searched.
    pub complete: bool,
    /// For each shard with newer messages than were searched, how far it was: the time of the newest one.
    pub indexed_through: BTreeMap<String, Timestamp>,
    /// Where the next page begins; null on the last.
    pub next: Option<String>,
    /// The threads in which messages were found.
    pub threads: Vec<SearchedThread>,
    /// Who wrote the messages or is mentioned in them, and the authors that were counted; at most 100.
    pub users: Vec<User>,
    /// How many match in which room and by whom, when that was asked for.
    pub counts: Option<SearchCounts>,
    /// Words that no message has, and what was searched for instead.
    pub corrections: Vec<Correction>,
    /// Warnings about input that may have been misinterpreted; absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hints: Vec<SearchHint>,
}

/// A warning about a search that was still carried out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SearchHint {
    /// The field of the question that it is about: `zone` or `q`.
    pub field: String,
    /// What was done instead, as a sentence.
    pub message: String,
}

/// A message that was found.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SearchHit {
    /// Its room: the thread, for a message of one.
    pub room: RoomId,
    /// Its place there.
    pub seq: Seq,
    /// When it was sent.
    pub ts: Timestamp,
    /// Its author.
    pub by: UserId,
    /// Its text now.
    pub text: String,
    /// Its files, whose names and descriptions are searched too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<crate::attachment::Attachment>,
    /// What matched: pairs of the first character and the one after the last, in order. Characters are counted as those
    /// of any text.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<Vec<usize>>))]
    pub highlights: Vec<[usize; 2]>,
    /// How well it matches, against the best one of the page: up to 1. Always 0 when the newest come first.
    pub score: f64,
    /// Whether it is the accepted answer of its thread.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accepted: bool,
    /// The accepted answer of the thread that it began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub answer: Option<AcceptedAnswer>,
}

/// The accepted answer to a question that was found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct AcceptedAnswer {
    /// The question's thread.
    pub room: RoomId,
    /// Its place there.
    pub seq: Seq,
    /// Its author.
    pub by: UserId,
    /// Its text now.
    pub text: String,
}

/// A thread in which messages were found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SearchedThread {
    /// Its room.
    pub room: RoomId,
    /// Its title.
    pub title: String,
    /// The message that it grew out of.
    pub parent: Parent,
    /// Its accepted answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub answer: Option<Seq>,
}

/// How many messages match, the most first; at most 20 rooms and 20 authors.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SearchCounts {
    /// By room; those of threads count for the room that the thread grew out of.
    pub rooms: Vec<RoomCount>,
    /// By author.
    pub authors: Vec<AuthorCount>,
}

/// How many messages of a room match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoomCount {
    /// The room.
    pub room: RoomId,
    /// How many.
    pub count: u64,
}

/// How many messages of a person match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct AuthorCount {
    /// The author.
    pub user: UserId,
    /// How many.
    pub count: u64,
}

/// A word that no message has.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Correction {
    /// As it was typed.
    pub word: String,
    /// What was searched for instead.
    pub instead: Vec<String>,
}

/// `GET /v1/search/suggest`: what is being typed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct SuggestQuestion {
    /// The text so far.
    pub q: Option<String>,
    /// How many characters of it stand before the cursor; all when absent.
    pub at: Option<u32>,
    /// How many suggestions, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
}

/// Completions for the text at the cursor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Suggestions {
    /// The characters that a suggestion replaces: the first, and the one after the last.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<usize>))]
    pub at: [usize; 2],
    /// The suggestions, the best first.
    pub items: Vec<Suggestion>,
}

/// One completion.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Suggestion {
    /// The text to insert.
    pub text: String,
    /// What it is.
    pub kind: SuggestionKind,
}

/// What a suggestion is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum SuggestionKind {
    /// A word that messages have.
    Word,
    /// A filter, such as `from:`.
    Filter,
    /// What a filter takes.
    Value,
    /// The name of a person.
    Person,
    /// The name of a room.
    Room,
}
