//! Names the rooms that an import creates, so that no two room names in a community look the same.
//!
//! A room whose name is taken gets a number. It is never merged with the other room: either may be private, or have
//! different members. The one exception is the empty `general` that a community starts with, which becomes an
//! archive's `General`.

use std::collections::{HashMap, HashSet};

use hubbub_protocol::{limits::NAME_CHARS_MAX, names::folded};

/// The room that every community starts with.
pub(super) const FIRST: &str = "general";

/// The names in use, normalised for comparison.
#[derive(Debug, Default)]
pub(super) struct RoomNames {
    taken: HashSet<String>,
    /// The last number given to each name.
    numbers: HashMap<String, u64>,
}

impl RoomNames {
    pub(super) fn of<'a>(names: impl Iterator<Item = &'a str>) -> Self {
        Self { taken: names.map(folded).collect(), numbers: HashMap::new() }
    }

    /// Takes `name`, with a number if it is not free.
    pub(super) fn take(&mut self, name: &str) -> String {
        let mut chosen = name.to_owned();
        while !self.taken.insert(folded(&chosen)) {
            let number = self.numbers.entry(folded(name)).or_insert(1);
            *number += 1;
            let number = format!(" ({number})");
            chosen = name.trim().chars().take(NAME_CHARS_MAX - number.len()).chain(number.chars()).collect();
        }
        chosen
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lookalike_name_is_numbered_within_length_limit() {
        let long = "é".repeat(NAME_CHARS_MAX);
        let mut names = RoomNames::of(["Staff", "STAFF (2)", &long].into_iter());
        let taken = ["staff", "ｓｔａｆｆ ", "help"].map(|name| names.take(name));
        assert_eq!(taken, ["staff (3)", "ｓｔａｆｆ (4)", "help"]);
        assert_eq!(names.take(&long), format!("{} (2)", "é".repeat(NAME_CHARS_MAX - 4)));
    }
}
