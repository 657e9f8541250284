//! Search requests and responses: plain data that nodes send each other.

use std::{cmp::Ordering, collections::BTreeMap, ops::Range, sync::Arc};

use hubbub_protocol::{
    ids::{RoomId, UserId},
    shard::ShardId,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::{
    cursor::Cursor,
    hit::Hit,
    query::{Query, Sort},
};

/// Counting stops here. More matches are reported as `total: 10000` and take no longer.
pub const TOTAL_MAX: u64 = 10_000;
/// Maximum rooms and authors in [`Counts`].
pub const COUNTS_MAX: usize = 20;

/// The rooms whose messages a user may currently read. Threads are not listed: they inherit access from their
/// parent's room.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Scope(Arc<[RoomId]>);

impl FromIterator<RoomId> for Scope {
    fn from_iter<T: IntoIterator<Item = RoomId>>(rooms: T) -> Self {
        let mut rooms: Vec<RoomId> = rooms.into_iter().collect();
        rooms.sort_unstable();
        rooms.dedup();
        Self(rooms.into())
    }
}

impl Scope {
    /// The rooms, in order.
    #[must_use]
    pub fn rooms(&self) -> &[RoomId] {
        &self.0
    }

    /// Whether it has `room`.
    #[must_use]
    pub fn contains(&self, room: RoomId) -> bool {
        self.0.binary_search(&room).is_ok()
    }
}

/// A search.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    pub query: Query,
    /// The rooms that may be searched.
    pub scope: Scope,
    /// Restricts the search to rooms in these shard ranges; if empty, all shards that the node follows are
    /// searched.
    pub shards: Vec<Range<u32>>,
    /// Maximum hits to return, up to `HITS_MAX`.
    pub limit: usize,
    /// Where the previous page ended.
    pub after: Option<Cursor>,
    /// Whether matches are counted by room and author, too.
    pub counts: bool,
}

impl Request {
    /// The first `limit` matches of `query` among all that is in `scope`.
    #[must_use]
    pub const fn new(query: Query, scope: Scope, limit: usize) -> Self {
        Self { query, scope, shards: Vec::new(), limit, after: None, counts: false }
    }
}

/// The results from one or more nodes.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Found {
    /// The hits in order.
    pub hits: Vec<Hit>,
    /// How many messages match, counted up to [`TOTAL_MAX`].
    pub total: u64,
    /// Match counts by room and author, if requested.
    pub counts: Option<Counts>,
    /// Words that occur in no message, with their corrections.
    pub corrections: Vec<Correction>,
    /// Whether the search covered every message acknowledged before it began.
    pub complete: bool,
    /// For each lagging shard, the time of the newest message that the search covered.
    pub indexed_through: BTreeMap<ShardId, Timestamp>,
}

/// Match counts by room and by author, highest first, at most [`COUNTS_MAX`] each.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Counts {
    /// By the room whose members may read them: matches in a thread count towards its parent's room.
    pub rooms: Vec<(RoomId, u64)>,
    /// By author.
    pub authors: Vec<(UserId, u64)>,
}

/// A word that occurs in no message, and similar words that do occur.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Correction {
    /// As it was typed.
    pub word: String,
    /// What is searched for instead.
    pub instead: Vec<String>,
}

/// The order of hits under `sort`. No two messages are equal.
#[must_use]
pub fn order(sort: Sort, one: &Hit, other: &Hit) -> Ordering {
    let newest = || (other.ts, other.room, other.seq).cmp(&(one.ts, one.room, one.seq));
    match sort {
        Sort::Relevance => other.score.total_cmp(&one.score).then_with(newest),
        Sort::Newest => newest(),
    }
}

impl Found {
    /// Merges the responses of several nodes, each of which searched different shards.
    #[must_use]
    pub fn merge(parts: impl IntoIterator<Item = Self>, sort: Sort, limit: usize) -> Self {
        let mut merged = Self { complete: true, ..Self::default() };
        for part in parts {
            merged.hits.extend(part.hits);
            merged.total = (merged.total + part.total).min(TOTAL_MAX);
            merged.complete &= part.complete;
            merged.indexed_through.extend(part.indexed_through);
            for correction in part.corrections {
                merged.correct(correction);
            }
            if let Some(counts) = part.counts {
                merged.counts.get_or_insert_default().add(counts);
            }
        }
        merged.hits.sort_unstable_by(|one, other| order(sort, one, other));
        merged.hits.truncate(limit);
        merged
    }

    fn correct(&mut self, more: Correction) {
        match self.corrections.iter_mut().find(|known| known.word == more.word) {
            Some(known) => {
                let new = more.instead.into_iter().filter(|word| !known.instead.contains(word));
                let new: Vec<String> = new.collect();
                known.instead.extend(new);
            }
            None => self.corrections.push(more),
        }
    }
}

impl Counts {
    /// Counts of `rooms` and `authors`, highest first.
    #[must_use]
    pub fn of(
        rooms: impl IntoIterator<Item = (RoomId, u64)>,
        authors: impl IntoIterator<Item = (UserId, u64)>,
    ) -> Self {
        Self { rooms: most(rooms), authors: most(authors) }
    }

    fn add(&mut self, more: Self) {
        let rooms = std::mem::take(&mut self.rooms).into_iter().chain(more.rooms);
        let authors = std::mem::take(&mut self.authors).into_iter().chain(more.authors);
        *self = Self::of(rooms, authors);
    }
}

/// The most frequent items, after summing the counts of duplicates.
fn most<T: Ord + Copy>(counted: impl IntoIterator<Item = (T, u64)>) -> Vec<(T, u64)> {
    let mut sums: BTreeMap<T, u64> = BTreeMap::new();
    for (what, count) in counted {
        *sums.entry(what).or_default() += count;
    }
    let mut sums: Vec<(T, u64)> = sums.into_iter().collect();
    sums.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    sums.truncate(COUNTS_MAX);
    sums
}
