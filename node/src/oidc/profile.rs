//! Names from claims. People choose them at the provider, so they may be unfit, taken, or meant to deceive. Pure.

use hubbub_protocol::names;
use icu_normalizer::DecomposingNormalizerBorrowed;
use serde_json::Value;

use super::jwt::text;
use crate::auth::name::{check_display, check_email, check_name, check_not_reserved};

/// A name for an account that leaves space for a number.
pub(super) fn account_name(claims: &Value) -> String {
    let fit = |claim: &str| {
        let local =
            text(claims, claim).split('@').next().unwrap_or_default().trim().to_lowercase().replace(' ', ".");
        let plain = DecomposingNormalizerBorrowed::new_nfkd().normalize(&local).into_owned();
        let name: String =
            plain.chars().filter(|char| matches!(char, 'a'..='z' | '0'..='9' | '_' | '.' | '-')).take(26).collect();
        let is_whole = !plain.chars().any(|char| char.is_alphabetic() && !char.is_ascii() && char > '\u{36f}');
        (is_whole && check_name(&name).is_ok()).then_some(name)
    };
    ["preferred_username", "username", "nickname", "name", "email"]
        .into_iter()
        .find_map(fit)
        .unwrap_or_else(|| "member".to_owned())
}

/// A display name, unless there is none that shows what it is.
pub(super) fn display_name(claims: &Value) -> Option<String> {
    let parts = format!("{} {}", text(claims, "given_name"), text(claims, "family_name"));
    let given = [text(claims, "name"), &parts].into_iter().find(|name| !name.trim().is_empty())?;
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

/// The address, if the provider has verified it.
pub(super) fn email(claims: &Value) -> Option<String> {
    let is_verified = claims["email_verified"] == true || claims["email_verified"] == "true";
    Some(text(claims, "email").to_owned()).filter(|email| is_verified && check_email(email).is_ok())
}

/// The values of the claim at `path`, if it is there. A claim's own name may contain dots.
pub(super) fn values<'a>(claims: &'a Value, path: &str) -> Option<Vec<&'a str>> {
    match claims.get(path).unwrap_or_else(|| path.split('.').fold(claims, |inner, name| &inner[name])) {
        Value::Array(items) => Some(items.iter().filter_map(Value::as_str).collect()),
        Value::String(one) => Some(vec![one]),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn names_become_plain_or_are_passed_over() {
        let of = |name: &str| (account_name(&json!({"name": name})), display_name(&json!({"name": name})));
        assert_eq!(of("Zoë Müller"), ("zoe.muller".to_owned(), Some("Zoë Müller".to_owned())));
        assert_eq!(of("Иван Петров"), ("member".to_owned(), Some("Иван Петров".to_owned())));
        assert_eq!(of("\u{430}dmin"), ("member".to_owned(), None));
        assert_eq!(of("everyone"), ("member".to_owned(), None));
        assert_eq!(of("Ada\u{202e}\nowner").1.as_deref(), Some("Ada"));
    }
}
