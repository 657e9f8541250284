//! The text of a message: what is allowed, and whom it mentions.

use serde::{Deserialize, Serialize};

use crate::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    limits::{MENTIONS_MAX, TEXT_BYTES_MAX, TEXT_CHARS_MAX},
    markdown::{Inline, parse, visit},
    permissions::Permissions,
};

/// A text that a client may send: 1 to 8,000 characters and at most 32 KiB, not white space only,
/// without NUL; kept byte for byte.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Text(String);

impl Text {
    /// Validates `text` as the text of a message.
    ///
    /// # Errors
    /// `empty`, `too_long`, or `bad_request` for a NUL.
    pub fn parse(text: String) -> Result<Self, Refusal> {
        if text.len() > TEXT_BYTES_MAX || text.chars().count() > TEXT_CHARS_MAX {
            let message = format!("a text has at most {TEXT_CHARS_MAX} characters and {TEXT_BYTES_MAX} bytes");
            return Err(Refusal::new(ErrorCode::TooLong, message));
        }
        if text.contains('\0') {
            return Err(Refusal::field("text", "a text may not hold NUL"));
        }
        if text.trim().is_empty() {
            return Err(Refusal::new(ErrorCode::Empty, "there is nothing but white space in the text"));
        }
        Ok(Self(text))
    }

    /// The same for a message with files, whose text may be empty.
    ///
    /// # Errors
    /// `too_long`, or `bad_request` for a NUL.
    pub fn parse_caption(text: String) -> Result<Self, Refusal> {
        if text.trim().is_empty() { Ok(Self(String::new())) } else { Self::parse(text) }
    }

    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    #[must_use]
    pub fn into_string(self) -> String {
        self.0
    }
}

/// Whom a text mentions, as the server read it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Mentions {
    /// `<@ID>`, in order of first appearance, at most 50.
    pub users: Vec<UserId>,
    /// `<@&ID>`, likewise.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<String>))]
    pub roles: Vec<UserId>,
    /// `@everyone` or `@here`.
    pub everyone: bool,
    /// Whether that is only `@here`, which means the members who are connected.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub here: bool,
}

impl Mentions {
    /// Reads the mentions out of `text`: those that a reader is shown. Code and addresses mention nobody.
    #[must_use]
    pub fn of(text: &str) -> Self {
        let mut mentions = Self::default();
        // Most texts need not be parsed.
        if !text.contains('@') || !["<@", "@everyone", "@here"].iter().any(|mark| text.contains(mark)) {
            return mentions;
        }
        let add = |ids: &mut Vec<UserId>, id: &UserId| {
            if ids.len() < MENTIONS_MAX && !ids.contains(id) {
                ids.push(*id);
            }
        };
        visit(&parse(text), &mut |node| match node {
            Inline::User(id) => add(&mut mentions.users, id),
            Inline::Role(id) => add(&mut mentions.roles, id),
            Inline::Everyone(word) => {
                mentions.here = word.ends_with("here") && !mentions.has_all_members();
                mentions.everyone = true;
            }
            _ => {}
        });
        mentions
    }

    /// Those that count when somebody with these `permissions` has written the text.
    #[must_use]
    pub fn allowed(text: &str, permissions: Permissions) -> Self {
        let mut mentions = Self::of(text);
        mentions.everyone &= permissions.has(Permissions::MENTION_EVERYONE);
        mentions.here &= mentions.everyone;
        mentions
    }

    /// Whether all members are meant, connected or not.
    #[must_use]
    pub const fn has_all_members(&self) -> bool {
        self.everyone && !self.here
    }
}

/// Checks a short line such as a name or a title: 1 to `chars_max` characters, no control characters.
///
/// # Errors
/// `bad_request` for `field`.
pub fn line(field: &str, text: String, chars_max: usize) -> Result<String, Refusal> {
    if text.trim().is_empty() {
        return Err(Refusal::field(field, format!("`{field}` may not be empty")));
    }
    optional_line(field, text, chars_max)
}

/// Like [`line()`], but may be empty.
///
/// # Errors
/// `bad_request` for `field`.
pub fn optional_line(field: &str, text: String, chars_max: usize) -> Result<String, Refusal> {
    if text.chars().count() > chars_max {
        return Err(Refusal::field(field, format!("`{field}` has at most {chars_max} characters")));
    }
    if text.chars().any(|c| c.is_control() && c != '\n' && c != '\t') {
        return Err(Refusal::field(field, format!("`{field}` may not hold control characters")));
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(text: &str) -> Option<ErrorCode> {
        Text::parse(text.to_owned()).err().map(|refusal| refusal.code)
    }

    #[test]
    fn text_has_1_to_8000_characters() {
        assert_eq!(code("a"), None);
        assert_eq!(code(&"é".repeat(8_000)), None);
        assert_eq!(code(&"😀".repeat(8_000)), None);
        assert_eq!(code(&"a".repeat(8_001)), Some(ErrorCode::TooLong));
        assert_eq!(code(""), Some(ErrorCode::Empty));
        assert_eq!(code(" \u{3000}\n\t"), Some(ErrorCode::Empty));
        assert_eq!(code("a\0b"), Some(ErrorCode::BadRequest));
        assert_eq!(code("\u{200b}\u{202e}"), None);
    }

    #[test]
    fn mentions_are_deduplicated_in_order() {
        let (ada, bob) = (UserId::from_raw(7), UserId::from_raw(8));
        let mentions = Mentions::of(&format!("<@{bob}> and <@{ada}>, <@{bob}> <@&{ada}> <@{ada} <@nobody>"));
        assert_eq!(mentions.users, [bob, ada]);
        assert_eq!(mentions.roles, [ada]);
        assert!(!mentions.everyone);
    }

    /// Regression test: `@everyone` in quoted code notified all members.
    #[test]
    fn mentions_in_code_are_ignored() {
        let ada = UserId::from_raw(7);
        let quoted = format!("`<@{ada}>` and\n```\n@everyone <@&{ada}>\n```\n``@here ` ``");
        assert_eq!(Mentions::of(&quoted), Mentions::default());
        let after = Mentions::of(&format!("`@everyone` <@{ada}> `"));
        assert_eq!((after.users, after.everyone), (vec![ada], false));
        assert!(Mentions::of("a lone ` and @everyone").everyone);
    }

    #[test]
    fn everyone_must_be_whole_word() {
        assert!(Mentions::of("@everyone!").everyone);
        assert!(Mentions::of("hi @here").everyone);
        assert!(!Mentions::of("me@here.example").everyone);
        assert!(!Mentions::of("https://example.org/@here").everyone);
        assert!(!Mentions::of("@heretic").everyone);
    }
}
