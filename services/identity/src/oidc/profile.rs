//! Derives names from claims, which are user-controlled and may be invalid, taken or deceptive. Pure.

use hubbub_protocol::names;
use icu_normalizer::DecomposingNormalizerBorrowed;
use serde::Deserialize;
use serde_json::Value;

use super::tokens::optional_text;
use crate::auth::name::{check_display, check_email, check_name, check_not_reserved};

/// The claims that describe a person.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default)]
pub(super) struct Profile {
    #[serde(deserialize_with = "optional_text")]
    pub(super) preferred_username: Option<String>,
    #[serde(deserialize_with = "optional_text")]
    username: Option<String>,
    #[serde(deserialize_with = "optional_text")]
    nickname: Option<String>,
    #[serde(deserialize_with = "optional_text")]
    pub(super) name: Option<String>,
    #[serde(deserialize_with = "optional_text")]
    given_name: Option<String>,
    #[serde(deserialize_with = "optional_text")]
    family_name: Option<String>,
    #[serde(deserialize_with = "optional_text")]
    pub(super) email: Option<String>,
    #[serde(deserialize_with = "optional_text")]
    pub(super) picture: Option<String>,
    /// Some providers send it as a string.
    email_verified: Value,
    /// Entra's optional claim that the tenant owns the address's domain.
    xms_edov: Value,
}

impl Profile {
    pub(super) fn of(claims: &Value) -> Self {
        Self::deserialize(claims).unwrap_or_default()
    }
}

/// The fallback account name; a number is appended.
pub(super) const NAMELESS: &str = "member";

/// A name for an account that leaves space for a number.
pub(super) fn account_name(profile: &Profile) -> String {
    let fit = |claim: &Option<String>| {
        let local = claim.as_ref()?.split('@').next()?.trim().to_lowercase().replace(' ', ".");
        let plain = DecomposingNormalizerBorrowed::new_nfkd().normalize(&local).into_owned();
        let name: String =
            plain.chars().filter(|char| matches!(char, 'a'..='z' | '0'..='9' | '_' | '.' | '-')).take(26).collect();
        let is_whole = !plain.chars().any(|char| char.is_alphabetic() && !char.is_ascii() && char > '\u{36f}');
        (is_whole && check_name(&name).is_ok()).then_some(name)
    };
    [&profile.preferred_username, &profile.username, &profile.nickname, &profile.name, &profile.email]
        .into_iter()
        .find_map(fit)
        .unwrap_or_else(|| NAMELESS.to_owned())
}

/// Whether the claims give neither a name nor a display name.
pub(super) fn is_nameless(profile: &Profile) -> bool {
    account_name(profile) == NAMELESS && display_name(profile).is_none()
}

/// The display name from the claims, if there is a valid one.
pub(super) fn display_name(profile: &Profile) -> Option<String> {
    let parts =
        [&profile.given_name, &profile.family_name].map(|part| part.as_deref().unwrap_or_default()).join(" ");
    let given = profile.name.iter().chain([&parts]).find(|name| !name.trim().is_empty())?;
    let is_shown =
        |char: &char| !matches!(char, '\u{200b}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}');
    let name = names::beginning_of(&given.chars().filter(is_shown).take(60).collect::<String>(), "");
    let mixes_scripts = |word: &str| {
        word.chars().any(|char| char.is_ascii_alphabetic())
            && word.chars().any(|char| matches!(char, '\u{370}'..='\u{52f}'))
    };
    let is_fit = !name.split([' ', '-']).any(mixes_scripts) && check_not_reserved("display", &name).is_ok();
    check_display(&name).ok().filter(|_| is_fit)
}

/// The address, and whether the provider has verified it.
pub(super) fn email(profile: &Profile) -> Option<(&str, bool)> {
    let is_verified =
        [&profile.email_verified, &profile.xms_edov].iter().any(|value| **value == true || **value == "true");
    profile.email.as_deref().filter(|email| check_email(email).is_ok()).map(|email| (email, is_verified))
}

/// The state of a subject's groups or roles claim.
#[derive(Debug, Clone)]
pub(super) enum Groups {
    Listed(Vec<String>),
    /// The provider's complete response lacks the claim.
    Absent,
    /// The claim may be in the userinfo, which could not be read.
    Unread,
    /// It only refers to the claim, as Entra does for over 200 groups.
    TooMany,
    /// An access token lacks the claim, as most do.
    NotInToken,
}

impl Groups {
    /// Reads the claim at `path`. A claim's own name may contain dots.
    pub(super) fn of(claims: &Value, path: &str) -> Self {
        let value =
            |item: &Value| item.as_str().map(str::to_owned).or_else(|| item.as_number().map(ToString::to_string));
        let is_elsewhere =
            claims["_claim_names"].get(path).is_some() || path == "groups" && !claims["hasgroups"].is_null();
        match claims.get(path).unwrap_or_else(|| path.split('.').fold(claims, |inner, name| &inner[name])) {
            Value::Array(items) => Self::Listed(items.iter().filter_map(value).collect()),
            // As Zitadel writes roles.
            Value::Object(keys) => {
                Self::Listed(keys.iter().filter(|(_, held)| **held != false).map(|(key, _)| key.clone()).collect())
            }
            Value::Null if is_elsewhere => Self::TooMany,
            Value::Null => Self::Absent,
            one => Self::Listed(value(one).into_iter().collect()),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn claimed_names_are_sanitised_or_skipped() {
        let of = |name: &str| {
            let profile = Profile::of(&json!({"name": name, "nickname": 7, "email": null}));
            (account_name(&profile), display_name(&profile))
        };
        assert_eq!(of("Zoë Müller"), ("zoe.muller".to_owned(), Some("Zoë Müller".to_owned())));
        assert_eq!(of("Иван Петров"), ("member".to_owned(), Some("Иван Петров".to_owned())));
        assert_eq!(of("\u{430}dmin"), ("member".to_owned(), None));
        assert_eq!(of("everyone"), ("member".to_owned(), None));
        assert_eq!(of("Ada\u{202e}\nowner").1.as_deref(), Some("Ada"));
    }
}
