//! The names shown for people on a page. No two people on a page have the same one.

use std::collections::{HashMap, HashSet};

use hubbub_actors::{appearance::Appearance, metadata_cache::MetadataCache, name_index::Namesakes};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    names::folded,
    time::Timestamp,
};

/// The label for a person whose name is not published.
pub(super) const UNNAMED: &str = "a member";

/// A person whose name is published.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Published {
    pub(super) appearance: Appearance,
    has_namesake: bool,
    /// When a member without a nickname joined. What they wrote during an earlier membership may have been under one.
    pub(super) since: Option<Timestamp>,
}

/// How a person appears on a community's pages, unless they stay unnamed. A display name never takes the place of a
/// nickname that has ended with the membership, or that automod blocks.
pub(super) async fn published(
    metadata_cache: &MetadataCache,
    community: CommunityId,
    user: UserId,
) -> Result<Option<Published>, Refusal> {
    let Some(account) = metadata_cache.user(user).await? else { return Ok(None) };
    // Authors in an imported archive never consented.
    if account.unnamed_on_web || account.imported {
        return Ok(None);
    }
    let appearance = metadata_cache.appearance(Some(community), &account).await?;
    let since = match metadata_cache.member(community, user).await? {
        Some(member) if member.nickname == appearance.nickname => {
            member.nickname.is_none().then_some(member.joined_at)
        }
        None if account.bot || account.is_erased() => None,
        _ => return Ok(None),
    };
    let has_namesake = metadata_cache
        .with_names_or_default(community, |names| names.has_namesake(&appearance, Namesakes::Published))
        .await?;
    Ok(Some(Published { appearance, has_namesake, since }))
}

/// The names to show. Unnamed people are numbered, so that a conversation can be followed. A name that is
/// ambiguous, on the page or in the community, is followed by the account name.
pub(super) fn named(people: &[UserId], published: &[Option<Published>]) -> HashMap<UserId, Person> {
    let mut seen = HashSet::new();
    let repeated: HashSet<String> =
        published.iter().flatten().filter_map(|one| seen.replace(folded(&one.appearance.name()))).collect();
    let mut unnamed = 0;
    let mut person = |(id, published): (&UserId, &Option<Published>)| {
        let person = if let Some(Published { appearance, has_namesake, .. }) = published {
            let name = appearance.name();
            let (seen, initials) = (folded(&name), initials_of(&name));
            let is_ambiguous = *has_namesake || repeated.contains(&seen) || reads_as_generated(&seen);
            let name = if is_ambiguous { format!("{name} (@{})", appearance.account_name()) } else { name };
            Person { name, initials, hue: Some(hue_of(*id)) }
        } else {
            unnamed += 1;
            let number = if unnamed > 1 { unnamed.to_string() } else { String::new() };
            let name = if unnamed > 1 { format!("member {number}") } else { UNNAMED.to_owned() };
            Person { name, initials: number, hue: None }
        };
        (*id, person)
    };
    people.iter().zip(published).map(&mut person).collect()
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
    use hubbub_storage::metadata::User;

    use super::*;

    #[test]
    fn unnamed_people_are_numbered() {
        let people = [1, 2, 3, 4].map(UserId::from_raw);
        let ada = User { display: "Ada Lovelace".into(), ..User::new(people[1], "ada", Timestamp(0)) };
        let ada = Published { appearance: Appearance::plain(&ada), has_namesake: false, since: None };
        let named = named(&people, &[None, Some(ada), None, None]);
        let names = people.map(|id| named[&id].name.as_str());
        assert_eq!(names, ["a member", "Ada Lovelace", "member 2", "member 3"]);
        assert_eq!(named[&people[1]].initials, "AL");
        assert_eq!(named[&people[0]].hue, None);
    }
}
