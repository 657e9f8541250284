//! Counts how often in a row each author sends the same text to a room.

use std::{
    collections::HashMap,
    hash::{DefaultHasher, Hash as _, Hasher as _},
};

use hubbub_protocol::{ids::UserId, names::folded, time::Timestamp};

/// A pause this long ends a run of repeats, in milliseconds.
const PAUSE_MS: u64 = 60_000;
/// Authors remembered at once, at 32 bytes each. Beyond it, new authors are not counted until others pause.
const AUTHORS_MAX: usize = 10_000;

#[derive(Debug)]
struct Run {
    hash: u64,
    count: u32,
    last: Timestamp,
}

/// The last text of each recent author in one room.
#[derive(Debug, Default)]
pub struct Repeats(HashMap<UserId, Run>);

impl Repeats {
    /// Notes an attempt to send `text`, and returns its number in the current run, from 1.
    pub fn count(&mut self, author: UserId, text: &str, now: Timestamp) -> u32 {
        let mut hasher = DefaultHasher::new();
        folded(text).hash(&mut hasher);
        let hash = hasher.finish();
        let is_current = |run: &Run| now.ms_since(run.last) < PAUSE_MS;
        let before = self.0.remove(&author).filter(|run| run.hash == hash && is_current(run));
        let count = before.map_or(1, |run| run.count.saturating_add(1));
        if self.0.len() >= AUTHORS_MAX {
            self.0.retain(|_, run| is_current(run));
        }
        if self.0.len() < AUTHORS_MAX {
            self.0.insert(author, Run { hash, count, last: now });
        }
        count
    }
}
