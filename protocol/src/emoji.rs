//! Reaction emoji: one Unicode emoji, or `:name:` of a custom one.
//!
//! # Invariants
//!
//! * One emoji has one form: the fully-qualified one, whether it was written with variation selectors, without, or
//!   by its name. Emoji stored by earlier releases are normalised when read.

mod named;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use self::named::by_name;
use crate::error::Refusal;

/// Longest name of a custom emoji, in characters, without its colons.
pub const NAME_CHARS_MAX: usize = 64;

/// The variation selectors for colour (U+FE0F) and text (U+FE0E) presentation.
const SELECTORS: [char; 2] = ['\u{FE0F}', '\u{FE0E}'];

/// An emoji in the form that is stored and compared.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(value_type = String))]
#[serde(from = "String")]
pub struct Emoji(String);

/// The fully-qualified form of a Unicode emoji.
fn qualified(text: &str) -> Option<&'static str> {
    let found = emojis::get(text).or_else(|| emojis::get(&text.replace(SELECTORS, "")));
    found.map(emojis::Emoji::as_str)
}

impl From<String> for Emoji {
    /// Wraps an already validated emoji: read from the log, or sent by a node.
    fn from(text: String) -> Self {
        match qualified(&text) {
            Some(emoji) if emoji != text => Self(emoji.to_owned()),
            _ => Self(text),
        }
    }
}

impl Emoji {
    /// Validates `text`: exactly one emoji of Unicode, or a name of letters, digits, `_ - + ' . @ &` and inner
    /// colons (`thumbsup::skin-tone-2`) between two colons. The name of a Unicode emoji is that emoji.
    ///
    /// # Errors
    /// `bad_request` for `emoji`.
    pub fn parse(text: &str) -> Result<Self, Refusal> {
        let name = || is_name(text).then(|| by_name(text.trim_matches(':')).unwrap_or(text));
        let emoji = qualified(text).or_else(name);
        let emoji = emoji.ok_or_else(|| Refusal::field("emoji", "`emoji` is one Unicode emoji or `:name:`"))?;
        Ok(Self(emoji.to_owned()))
    }

    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether it is a `:name:`, which may be any word.
    #[must_use]
    pub fn is_custom(&self) -> bool {
        self.0.starts_with(':')
    }

    /// An emoji out of an archive: kept whatever it is, a shortcode wrapped in colons.
    #[must_use]
    pub fn from_archive(text: &str) -> Self {
        qualified(text).map_or_else(|| Self(format!(":{text}:")), |emoji| Self(emoji.to_owned()))
    }

    /// Whether this is `other` by its name: older releases kept the names that archives have.
    #[must_use]
    pub fn is_name_of(&self, other: &Self) -> bool {
        self.0.starts_with(':') && by_name(self.0.trim_matches(':')) == Some(other.as_str())
    }

    /// Undoes [`Emoji::from_archive`].
    #[must_use]
    pub fn to_archive(&self) -> &str {
        self.0.strip_prefix(':').and_then(|rest| rest.strip_suffix(':')).unwrap_or(&self.0)
    }
}

impl fmt::Display for Emoji {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

fn is_name(text: &str) -> bool {
    let Some(name) = text.strip_prefix(':').and_then(|rest| rest.strip_suffix(':')) else {
        return false;
    };
    let allowed = |c: char| c.is_alphanumeric() || "_-+'.@&:".contains(c);
    let outer = name.starts_with(':') || name.ends_with(':');
    !name.is_empty() && !outer && name.chars().count() <= NAME_CHARS_MAX && name.chars().all(allowed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn single_emoji_or_name_is_accepted() {
        for text in ["👍", "👍🏽", "❤️", "🏳️‍🌈", ":iihanashi:", ":thumbsup::skin-tone-2:", ":+1:"]
        {
            assert!(Emoji::parse(text).is_ok(), "{text}");
        }
        for text in ["", "a", "👍👍", ":", "::", ":a b:", "👍 ", &format!(":{}:", "x".repeat(65))] {
            assert!(Emoji::parse(text).is_err(), "{text}");
        }
    }

    /// Two people who reacted with one emoji, typed on different keyboards, were shown as two reactions.
    #[test]
    fn variation_selectors_are_normalised() {
        for emoji in emojis::iter() {
            let bare = emoji.as_str().replace(SELECTORS, "");
            let (coloured, as_text) = (format!("{bare}\u{FE0F}"), format!("{bare}\u{FE0E}"));
            for text in [emoji.as_str(), &bare, &coloured, &as_text] {
                let read = Emoji::parse(text).expect("an emoji");
                assert_eq!(read.as_str(), emoji.as_str(), "{}", text.escape_unicode());
                assert_eq!(Emoji::from(text.to_owned()), read);
                assert_eq!(Emoji::from_archive(text), read);
                let stored = serde_json::to_string(text).expect("a text");
                assert_eq!(serde_json::from_str::<Emoji>(&stored).expect("as it was stored"), read);
            }
        }
        for sign in ["#", "#\u{FE0E}", "a\u{FE0F}"] {
            assert!(Emoji::parse(sign).is_err(), "{sign:?} is no emoji");
        }
    }

    #[test]
    fn archived_emoji_are_restored() {
        for text in ["+1", "iihanashi", "wave::skin-tone-3", "👍"] {
            assert_eq!(Emoji::from_archive(text).to_archive(), text);
        }
    }
}
