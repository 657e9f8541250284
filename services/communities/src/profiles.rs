//! Validates nicknames and profiles. Pure.

use hubbub_protocol::{
    error::Refusal,
    limits::{BIO_CHARS_MAX, PRONOUNS_CHARS_MAX},
    names,
    text::optional_line,
};
use hubbub_storage::metadata::Profile;
use jiff::tz::TimeZone;

/// A nickname without the white space around it; `None` if nothing is left. The rules are those of display names.
///
/// # Errors
/// `bad_request`.
pub fn checked_nickname(nickname: &str) -> Result<Option<String>, Refusal> {
    let nickname = nickname.trim();
    if nickname.is_empty() {
        return Ok(None);
    }
    let nickname = names::checked("nickname", nickname.to_owned())?;
    names::check_not_reserved("nickname", &nickname).map(|()| Some(nickname))
}

/// A change of a profile in the form that is stored. An empty field stays empty, and clears the stored one.
///
/// # Errors
/// `bad_request`.
pub fn checked_profile(change: Profile) -> Result<Profile, Refusal> {
    let field = |text: Option<String>, check: fn(&str) -> Result<String, Refusal>| {
        text.as_deref().map(str::trim).map(|text| if text.is_empty() { Ok(String::new()) } else { check(text) })
    };
    Ok(Profile {
        bio: field(change.bio, checked_bio).transpose()?,
        pronouns: field(change.pronouns, checked_pronouns).transpose()?,
        time_zone: field(change.time_zone, checked_time_zone).transpose()?,
    })
}

fn checked_bio(bio: &str) -> Result<String, Refusal> {
    optional_line("bio", bio.replace("\r\n", "\n"), BIO_CHARS_MAX)
}

fn checked_pronouns(pronouns: &str) -> Result<String, Refusal> {
    names::checked("pronouns", optional_line("pronouns", pronouns.to_owned(), PRONOUNS_CHARS_MAX)?)
}

fn checked_time_zone(name: &str) -> Result<String, Refusal> {
    let known = TimeZone::get(name).ok().and_then(|zone| zone.iana_name().map(str::to_owned));
    known.ok_or_else(|| Refusal::field("time_zone", "`time_zone` must be an IANA name such as `Europe/Berlin`"))
}
