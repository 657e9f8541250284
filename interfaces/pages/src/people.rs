//! The names shown for people on a page. No two people on a page have the same one.

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

use hubbub_actors::bounded_cache::BoundedCache;
use hubbub_protocol::{
    ids::{CommunityId, UserId},
    names::folded,
    time::Timestamp,
};
use hubbub_storage::metadata::User;

/// The label for a person whose name is not published.
pub(super) const UNNAMED: &str = "a member";
/// Names cached across all communities.
const NAMES_MAX: u64 = 50_000;

/// Folded display names that several members share.
pub(super) type Shared = Arc<HashSet<String>>;

/// Each community's shared names, and when they were read.
#[derive(Debug)]
pub(super) struct Namesakes(pub(super) BoundedCache<CommunityId, (Timestamp, Shared)>);

impl Default for Namesakes {
    fn default() -> Self {
        let names = |(_, names): &(Timestamp, Shared)| names.len() as u64 + 1;
        Self(BoundedCache::weighted(NAMES_MAX, names))
    }
}

pub(super) fn repeated(names: impl Iterator<Item = String>) -> HashSet<String> {
    let mut seen = HashSet::new();
    names.filter_map(|name| seen.replace(name)).collect()
}

/// Whether a user's name may be published. Authors in an imported archive never consented.
pub(super) const fn is_named(user: &User) -> bool {
    !user.unnamed_on_web && !user.imported
}

/// The names to show. Unnamed people are numbered, so that a conversation can be followed. A name that is
/// ambiguous, on the page or among the `shared` ones, is followed by the account name.
pub(super) fn named(
    people: &[UserId],
    accounts: &[Option<Arc<User>>],
    shared: &HashSet<String>,
) -> HashMap<UserId, Person> {
    let here = repeated(accounts.iter().flatten().filter(|user| is_named(user)).map(|user| folded(&user.display)));
    let mut unnamed = 0;
    let mut person = |(id, account): (&UserId, &Option<Arc<User>>)| {
        let person = if let Some(user) = account.as_ref().filter(|user| is_named(user)) {
            let seen = folded(&user.display);
            let is_ambiguous = here.contains(&seen) || shared.contains(&seen) || reads_as_generated(&seen);
            let name =
                if is_ambiguous { format!("{} (@{})", user.display, user.name) } else { user.display.clone() };
            Person { name, initials: initials_of(&user.display), hue: Some(hue_of(*id)) }
        } else {
            unnamed += 1;
            let number = if unnamed > 1 { unnamed.to_string() } else { String::new() };
            let name = if unnamed > 1 { format!("member {number}") } else { UNNAMED.to_owned() };
            Person { name, initials: number, hue: None }
        };
        (*id, person)
    };
    people.iter().zip(accounts).map(&mut person).collect()
}

/// Whether a folded name imitates one that [`named`] makes.
fn reads_as_generated(name: &str) -> bool {
    name == UNNAMED
        || name.contains("(@")
        || name.strip_prefix("member ").is_some_and(|rest| rest.parse::<u32>().is_ok())
}

/// The first letters of the first two words, whatever their script.
fn initials_of(name: &str) -> String {
    let words = name.split(|char: char| !char.is_alphanumeric()).filter(|word| !word.is_empty());
    let words: Vec<&str> = words.take(2).collect();
    let letters: String = match words[..] {
        [only] => only.chars().take(2).collect(),
        _ => words.iter().filter_map(|word| word.chars().next()).collect(),
    };
    letters.to_uppercase()
}

/// The one of twelve colours that is nearest to the client's.
fn hue_of(id: UserId) -> u64 {
    let hash = id
        .to_string()
        .bytes()
        .fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    let hash = (hash ^ (hash >> 15)).wrapping_mul(0x2c1b_3c6d);
    u64::from((hash ^ (hash >> 13)) % 360 / 30)
}

/// How somebody is shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Person {
    /// The name, or `a member`.
    pub(super) name: String,
    /// For the avatar.
    pub(super) initials: String,
    /// The avatar's hue, one of twelve; `None` for an unnamed person.
    pub(super) hue: Option<u64>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unnamed_people_are_numbered() {
        let account = |raw, unnamed_on_web, imported| {
            Some(Arc::new(User {
                display: "Ada Lovelace".into(),
                imported,
                unnamed_on_web,
                ..User::new(UserId::from_raw(raw), "ada", Timestamp(0))
            }))
        };
        let people = [1, 2, 3, 4].map(UserId::from_raw);
        let accounts = [account(1, true, false), account(2, false, false), account(3, false, true), None];
        let named = named(&people, &accounts, &HashSet::new());
        let names = people.map(|id| named[&id].name.as_str());
        assert_eq!(names, ["a member", "Ada Lovelace", "member 2", "member 3"]);
        assert_eq!(named[&people[1]].initials, "AL");
        assert_eq!(named[&people[0]].hue, None);
    }
}
