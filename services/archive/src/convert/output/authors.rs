//! Who is in a private room whose export has no list of members: those who wrote in it, and have not left since. Pure.

use std::collections::BTreeMap;

/// The last that is known of a person.
#[derive(Debug, Default)]
struct Seen {
    /// A time that sorts.
    at: String,
    is_in: bool,
    has_written: bool,
}

/// Takes messages in any order. Of two with the same time, the one given later counts.
#[derive(Debug, Default)]
pub(super) struct Authors(BTreeMap<String, Seen>);

impl Authors {
    /// Adds a message, with the people whom it announces as added (`true`) or gone.
    pub(super) fn add(&mut self, at: &str, author: &str, changes: &[(String, bool)]) {
        self.see(at, author, true).has_written = true;
        for (person, is_in) in changes {
            self.see(at, person, *is_in);
        }
    }

    fn see(&mut self, at: &str, person: &str, is_in: bool) -> &mut Seen {
        let seen = self.0.entry(person.to_owned()).or_default();
        if at >= seen.at.as_str() {
            at.clone_into(&mut seen.at);
            seen.is_in = is_in;
        }
        seen
    }

    /// The authors who are still in the room, and the others.
    pub(super) fn finish(self) -> (Vec<String>, Vec<String>) {
        let named = |is_in: bool| -> Vec<String> {
            let found = self.0.iter().filter(|(_, seen)| seen.has_written && seen.is_in == is_in);
            found.map(|(person, _)| person.clone()).collect()
        };
        (named(true), named(false))
    }
}
