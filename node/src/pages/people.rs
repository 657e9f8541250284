//! What people are called on a page. No two of them read the same there.

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    names::folded,
    time::Timestamp,
};
use hubbub_storage::facts::User;
use moka::sync::Cache;

use super::{
    markup::Person,
    source::{Source, read},
};

/// Who is not named on the web.
pub(super) const UNNAMED: &str = "a member";
/// Members read at once.
const BATCH: usize = 1_000;
/// Batches of the oldest members among whom shared names are looked for. Later members are compared within a page.
const BATCHES_MAX: usize = 10;
/// How long a community's shared names are believed.
const AGE_MAX_MS: u64 = 60_000;
/// Names kept of all communities together.
const NAMES_MAX: u64 = 50_000;

/// Shown names, folded, that several members have.
type Shared = Arc<HashSet<String>>;

/// The shared names of communities, each with when they were read.
#[derive(Debug)]
pub(super) struct Namesakes(Cache<CommunityId, (Timestamp, Shared)>);

impl Default for Namesakes {
    fn default() -> Self {
        let names =
            |_: &CommunityId, (_, names): &(Timestamp, Shared)| u32::try_from(names.len() + 1).unwrap_or(u32::MAX);
        Self(Cache::builder().weigher(names).max_capacity(NAMES_MAX).build())
    }
}

impl Source<'_> {
    /// The names that members of a community share, so that a page with only one of them tells which it is.
    pub(super) async fn shared_names(&self, community: CommunityId) -> Result<Shared, Refusal> {
        let (known, now) = (&self.shared.namesakes.0, self.app.now());
        if let Some((_, names)) = known.get(&community).filter(|(at, _)| at.age_at(now) <= AGE_MAX_MS) {
            return Ok(names);
        }
        let (mut all, mut after) = (Vec::new(), None);
        for _ in 0..BATCHES_MAX {
            let members = read(self.app.store().members(community, after, BATCH, None).await)?;
            all.extend(members.iter().filter(|(_, user)| is_named(user)).map(|(_, user)| folded(&user.display)));
            after = members.last().map(|(_, user)| user.id);
            if members.len() < BATCH {
                break;
            }
        }
        let names = Arc::new(repeated(all.into_iter()));
        known.insert(community, (now, names.clone()));
        Ok(names)
    }
}

fn repeated(names: impl Iterator<Item = String>) -> HashSet<String> {
    let mut seen = HashSet::new();
    names.filter_map(|name| seen.replace(name)).collect()
}

/// Whether the web may know somebody's name. Authors of an archive were never asked.
pub(super) const fn is_named(user: &User) -> bool {
    !user.unnamed_on_web && !user.imported
}

/// What people are called. Those who are not named are numbered, so that a conversation can be followed. A name that
/// could be somebody else's, on the page or among the `shared` ones, is followed by the name of the account.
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

/// One of twelve colours, the nearest to that of the client.
fn hue_of(id: UserId) -> u64 {
    let hash = id
        .to_string()
        .bytes()
        .fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    let hash = (hash ^ (hash >> 15)).wrapping_mul(0x2c1b_3c6d);
    u64::from((hash ^ (hash >> 13)) % 360 / 30)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_is_not_named_is_counted() {
        let account = |raw, unnamed_on_web, imported| {
            Some(Arc::new(User {
                id: UserId::from_raw(raw),
                name: "ada".into(),
                display: "Ada Lovelace".into(),
                email: None,
                avatar: None,
                owner: false,
                disabled: false,
                imported,
                unnamed_on_web,
                created_at: Timestamp(0),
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
