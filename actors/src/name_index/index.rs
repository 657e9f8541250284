//! The names of one community's members, in about 150 bytes each. Pure.

use std::{
    collections::HashMap,
    hash::{DefaultHasher, Hash as _, Hasher as _},
    sync::LazyLock,
};

use hubbub_protocol::{
    ids::UserId,
    names::{folded, is_visible},
};
use hubbub_storage::metadata::User;

use super::query::{FoldedNames, NameQuery};
use crate::appearance::Appearance;

/// Matches that are ranked. Beyond them, only whole names match.
const RANKED_MAX: usize = 20_000;

/// Whose names count when names are compared. Those of imported people never do, since they are marked as such.
#[derive(Debug, Clone, Copy)]
pub enum Namesakes {
    Members,
    /// Members who are named on published pages.
    Published,
}

/// Shows the letters after it backwards, so that a name can look like any other.
const RIGHT_TO_LEFT_OVERRIDE: char = '\u{202e}';

/// The confusable skeleton. Most names are ASCII, and need neither normalisation nor a search for each letter.
fn skeleton(name: &str) -> String {
    static OF_ASCII: LazyLock<Vec<String>> =
        LazyLock::new(|| ('\0'..='\x7f').map(|char| of_any(&char.to_string())).collect());
    fn of_any(name: &str) -> String {
        unicode_security::skeleton(name).collect()
    }
    if name.is_ascii() {
        name.bytes().map(|byte| OF_ASCII[usize::from(byte)].as_str()).collect()
    } else {
        of_any(name)
    }
}

/// Two names look alike if they have one of these in common. There are two, because a letter may resemble another in
/// only one of its cases.
fn looks_of(name: &str) -> [u64; 2] {
    // Spaces go too, since some are too thin to notice.
    let name: String = name.chars().filter(|char| char.is_ascii_graphic() || is_visible(*char)).collect();
    [skeleton(&folded(&name)), folded(&skeleton(&name))].map(|look| {
        let mut hasher = DefaultHasher::new();
        look.hash(&mut hasher);
        hasher.finish()
    })
}

#[derive(Debug)]
struct Entry {
    user: UserId,
    names: FoldedNames,
    /// Of the name that is shown.
    looks: [u64; 2],
    /// By [`Namesakes`].
    counts: [bool; 2],
    has_nickname: bool,
}

/// The members of a community by their names.
#[derive(Debug, Default)]
pub struct NameIndex {
    /// Sorted by user.
    entries: Vec<Entry>,
    /// How often each look occurs in the entries, by [`Namesakes`].
    looks: HashMap<u64, [i32; 2]>,
}

impl NameIndex {
    pub(crate) fn count(&self) -> usize {
        self.entries.len()
    }

    fn place_of(&self, user: UserId) -> Result<usize, usize> {
        self.entries.binary_search_by_key(&user, |entry| entry.user)
    }

    pub(crate) fn has(&self, user: UserId) -> bool {
        self.place_of(user).is_ok()
    }

    /// Adds or changes a member.
    pub(crate) fn put(&mut self, account: &User, appearance: &Appearance) {
        let entry = Entry {
            user: account.id,
            names: FoldedNames::of(&appearance.names()),
            looks: looks_of(&appearance.name()),
            counts: [!account.imported, !account.imported && !account.unnamed_on_web],
            has_nickname: appearance.nickname.is_some(),
        };
        self.count_looks(&entry, 1);
        match self.place_of(account.id) {
            Ok(at) => {
                let old = std::mem::replace(&mut self.entries[at], entry);
                self.count_looks(&old, -1);
            }
            Err(at) => self.entries.insert(at, entry),
        }
    }

    pub(crate) fn remove(&mut self, user: UserId) {
        if let Ok(at) = self.place_of(user) {
            let old = self.entries.remove(at);
            self.count_looks(&old, -1);
        }
    }

    fn count_looks(&mut self, entry: &Entry, step: i32) {
        for look in entry.looks {
            let totals = self.looks.entry(look).or_default();
            totals.iter_mut().zip(entry.counts).for_each(|(total, counts)| *total += step * i32::from(counts));
            if *totals == [0, 0] {
                self.looks.remove(&look);
            }
        }
    }

    /// Whether somebody else is shown under a name that looks like this person's.
    #[must_use]
    pub fn has_namesake(&self, person: &Appearance, among: Namesakes) -> bool {
        let name = person.name();
        if name.contains(RIGHT_TO_LEFT_OVERRIDE) {
            return true;
        }
        let own = self.place_of(person.user).ok().map(|at| &self.entries[at]);
        let looks = own.map_or_else(|| looks_of(&name), |own| own.looks);
        let own_share =
            i32::from(own.is_some_and(|own| own.counts[among as usize])) * (1 + i32::from(looks[0] == looks[1]));
        looks.iter().filter_map(|look| self.looks.get(look)).any(|totals| totals[among as usize] > own_share)
    }

    /// Whether `query` finds this member.
    #[must_use]
    pub fn finds(&self, query: &NameQuery, user: UserId) -> bool {
        self.place_of(user).is_ok_and(|at| query.is_in(&self.entries[at].names))
    }

    /// Up to `limit` members whom `query` finds, by id after `after`.
    #[must_use]
    pub fn find(&self, query: &NameQuery, after: Option<UserId>, limit: usize) -> Vec<UserId> {
        let rest = &self.entries[self.entries.partition_point(|entry| Some(entry.user) <= after)..];
        rest.iter().filter(|entry| query.is_in(&entry.names)).map(|entry| entry.user).take(limit).collect()
    }

    /// The `limit` members whom `query` fits best.
    #[must_use]
    pub fn best(&self, query: &NameQuery, limit: usize) -> Vec<UserId> {
        best_of(self.entries.iter(), query, limit)
    }

    /// The same among those who have a nickname.
    #[must_use]
    pub fn best_with_nickname(&self, query: &NameQuery, limit: usize) -> Vec<UserId> {
        best_of(self.entries.iter().filter(|entry| entry.has_nickname), query, limit)
    }
}

fn best_of<'a>(mut entries: impl Iterator<Item = &'a Entry>, query: &NameQuery, limit: usize) -> Vec<UserId> {
    let mut by_rank: [Vec<UserId>; NameQuery::RANKS] = Default::default();
    let found = entries.by_ref().filter(|entry| query.is_in(&entry.names));
    for entry in found.take(if query.is_empty() { limit } else { RANKED_MAX }) {
        by_rank[query.rank(&entry.names)].push(entry.user);
    }
    if !query.is_empty() {
        for entry in entries.filter(|entry| query.is_one_of(&entry.names)).take(RANKED_MAX) {
            by_rank[query.rank(&entry.names)].push(entry.user);
        }
    }
    by_rank.into_iter().flatten().take(limit).collect()
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::time::Timestamp;

    use super::*;

    fn put(index: &mut NameIndex, id: u64, display: &str) -> Appearance {
        let user =
            User { display: display.into(), ..User::new(UserId::from_raw(id), format!("u{id}"), Timestamp(0)) };
        index.put(&user, &Appearance::plain(&user));
        Appearance::plain(&user)
    }

    #[test]
    fn namesakes_follow_renaming_and_leaving() {
        let mut index = NameIndex::default();
        let first = put(&mut index, 2, "Bill Mo");
        for (name, is_alike) in [
            ("bill  mo\u{200b}", true),
            ("Will", false),
            ("Вill Mо", true),
            ("BiII Mo", true),
            ("Bi\u{200a}ll Mo\u{fffc}", true),
        ] {
            let second = put(&mut index, 1, name);
            let found = [&first, &second].map(|one| index.has_namesake(one, Namesakes::Members));
            assert_eq!(found, [is_alike; 2], "{name}");
        }
        index.remove(UserId::from_raw(1));
        assert!(!index.has_namesake(&first, Namesakes::Members));
        let backwards = put(&mut index, 1, "\u{202e}oM lliB");
        assert!(index.has_namesake(&backwards, Namesakes::Members));
    }

    #[test]
    fn whole_name_is_found_after_any_number_of_beginnings() {
        let (mut index, last) = (NameIndex::default(), RANKED_MAX as u64 + 1);
        for id in 1..=last {
            put(&mut index, id, if id == last { "Al" } else { "Ali" });
        }
        assert_eq!(index.best(&NameQuery::new("al"), 1), [UserId::from_raw(last)]);
    }

    #[test]
    fn whole_names_rank_before_beginnings() {
        let mut index = NameIndex::default();
        for (id, name) in (1..).zip(["Jo Annan", "Annabel", "Ann Lee", "Ann", "Bo"]) {
            put(&mut index, id, name);
        }
        let query = NameQuery::new("ann");
        assert_eq!(index.best(&query, 9), [4, 3, 2, 1].map(UserId::from_raw));
        assert_eq!(index.find(&query, Some(UserId::from_raw(1)), 2), [2, 3].map(UserId::from_raw));
    }
}
