//! Nicknames and profiles of imported people. Overlong values are truncated, and invalid ones dropped.

use hubbub_communities::profiles::{checked_nickname, checked_profile};
use hubbub_protocol::{
    limits::{BIO_CHARS_MAX, PRONOUNS_CHARS_MAX},
    names::beginning_of,
};
use hubbub_storage::metadata::Profile;

use crate::line::PersonLine;

pub(super) fn nickname_of(line: &PersonLine) -> Option<String> {
    checked_nickname(&beginning_of(line.nickname.as_ref()?, "")).ok().flatten()
}

/// Validates each field separately, so that an unknown time zone does not discard the bio.
pub(super) fn profile_of(line: &PersonLine) -> Profile {
    let cut = |text: &String, most| text.chars().filter(|char| *char != '\r').take(most).collect();
    let checked = |profile| checked_profile(profile).unwrap_or_default();
    let bio = line.bio.as_ref().map(|bio| cut(bio, BIO_CHARS_MAX));
    let pronouns = line.pronouns.as_ref().map(|pronouns| cut(pronouns, PRONOUNS_CHARS_MAX));
    Profile {
        bio: checked(Profile { bio, ..Profile::default() }).bio,
        pronouns: checked(Profile { pronouns, ..Profile::default() }).pronouns,
        time_zone: checked(Profile { time_zone: line.time_zone.clone(), ..Profile::default() }).time_zone,
    }
}
