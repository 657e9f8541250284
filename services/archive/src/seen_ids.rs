//! Tracks the ids seen so far in an archive. A repeated id is either a later state of the same message or, if ids
//! restart, a different message.

use std::{
    collections::HashSet,
    hash::{DefaultHasher, Hash, Hasher},
};

use super::line::Line;

/// Ids remembered, at about 40 bytes each. Older ones are forgotten, and a message that repeats one is treated as
/// if it came from a later archive.
const REMEMBERED_MAX: usize = 1_000_000;

/// Where an id has already appeared in the same archive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, serde::Serialize, serde::Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = Met))]
#[serde(rename_all = "snake_case")]
pub enum SeenBefore {
    /// Nowhere.
    #[default]
    Not,
    /// In another room.
    Elsewhere,
    /// In the same room.
    Here,
}

/// The ids of an archive, both alone and paired with their rooms.
#[derive(Debug, Default)]
pub struct SeenIds {
    recent: HashSet<u64>,
    older: HashSet<u64>,
}

fn hash(of: impl Hash) -> u64 {
    let mut hash = DefaultHasher::new();
    of.hash(&mut hash);
    hash.finish()
}

impl SeenIds {
    /// Adds a line's id; returns where it was seen before.
    pub fn insert(&mut self, line: &Line) -> SeenBefore {
        if self.recent.len() >= REMEMBERED_MAX {
            self.older = std::mem::take(&mut self.recent);
        }
        let mut met = |hash| !self.recent.insert(hash) || self.older.contains(&hash);
        match (met(hash(&line.id)), met(hash((&line.id, &line.room)))) {
            (_, true) => SeenBefore::Here,
            (true, false) => SeenBefore::Elsewhere,
            (false, false) => SeenBefore::Not,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_id_reports_same_or_other_room() {
        let line = |id: &str, room: &str| Line { id: id.to_owned(), room: room.to_owned(), ..Line::default() };
        let mut ids = SeenIds::default();
        for (id, room, met) in [
            ("1", "a", SeenBefore::Not),
            ("1", "b", SeenBefore::Elsewhere),
            ("1", "b", SeenBefore::Here),
            ("1", "a", SeenBefore::Here),
            ("2", "a", SeenBefore::Not),
        ] {
            assert_eq!(ids.insert(&line(id, room)), met, "{id} in {room}");
        }
    }
}
