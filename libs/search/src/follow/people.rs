//! An in-memory cache of the current names of people mentioned in indexed messages, so that a search need not query
//! the store.
//!
//! A name is read when the person is first mentioned, when the account changes, and on every sweep, which catches
//! changes that this node was not notified of.

use std::collections::{BTreeSet, HashMap};

use hubbub_protocol::ids::UserId;

use crate::{
    analysis::tokens,
    matching::{ALIASES_MAX, Sought},
    query::Alias,
};

/// Maximum people whose names are cached, at about 400 bytes each. Any others are found only by `mentions:`.
const PEOPLE_MAX: usize = 200_000;
/// Accounts read per batch.
pub(super) const NAMES_BATCH: usize = 250;

/// People by the words of their names.
#[derive(Debug, Default)]
pub(crate) struct People {
    /// The account name and the display name.
    names: HashMap<UserId, [String; 2]>,
    by_word: BTreeSet<(Box<str>, UserId)>,
    /// People whose names the next round reads.
    pub(super) pending: BTreeSet<UserId>,
}

fn words_of(names: &[String; 2]) -> impl Iterator<Item = Box<str>> {
    names.iter().flat_map(|name| tokens(name)).map(|token| token.word)
}

impl People {
    /// Records that these people are mentioned.
    pub(super) fn mentioned(&mut self, people: impl IntoIterator<Item = UserId>) {
        let new = people.into_iter().filter(|user| !self.names.contains_key(user));
        self.pending.extend(new.take(PEOPLE_MAX.saturating_sub(self.names.len() + self.pending.len())));
    }

    /// Notes that an account has changed.
    pub(crate) fn changed(&mut self, user: UserId) {
        if self.names.contains_key(&user) {
            self.pending.insert(user);
        }
    }

    pub(super) fn known(&self) -> Vec<UserId> {
        self.names.keys().copied().collect()
    }

    pub(super) fn put(&mut self, user: UserId, names: [String; 2]) {
        if self.names.get(&user) == Some(&names) {
            return;
        }
        for word in self.names.remove(&user).iter().flat_map(words_of) {
            self.by_word.remove(&(word, user));
        }
        self.by_word.extend(words_of(&names).map(|word| (word, user)));
        self.names.insert(user, names);
    }

    /// The names that contain one of the `sought` words. Rare names come first, so that a common one cannot crowd
    /// them out.
    pub(crate) fn aliases(&self, sought: &Sought) -> Vec<Alias> {
        let called = |word: &str, is_beginning: bool| -> Vec<UserId> {
            let from = self.by_word.range((Box::from(word), UserId::from_raw(0))..);
            let fitting =
                from.take_while(|(it, _)| if is_beginning { it.starts_with(word) } else { **it == *word });
            fitting.map(|(_, user)| *user).take(ALIASES_MAX).collect()
        };
        let words = sought.words.iter().map(|word| called(word, false));
        let mut groups: Vec<_> = words.chain(sought.beginnings.iter().map(|word| called(word, true))).collect();
        groups.sort_by_key(Vec::len);
        let mut seen = BTreeSet::new();
        let people = groups.into_iter().flatten().filter(|user| seen.insert(*user)).take(ALIASES_MAX);
        let names = |user| self.names.get(&user).into_iter().flatten().map(move |name| Alias::person(user, name));
        people.flat_map(names).collect()
    }
}
