//! The title of a thread that nobody named: the beginning of its message, as plain text.
//!
//! Nothing stored says whether a title was chosen, so it is recognised by comparing it with the message. That also covers
//! threads of earlier releases, which took the raw text, and clients that send the beginning as `title`.

use crate::{
    limits::NAME_CHARS_MAX,
    markdown::{Named, plain_text},
    names::{self, beginning_of},
    room::THREAD_NAME,
};

/// The field of a `room.updated` that announces a new title without quoting it, since it comes from a message.
pub const RETITLED: &str = "retitled";
/// Stands for any name in a pattern: people and rooms may have been renamed since the title was made.
const ANY_NAME: &str = "\u{fffc}";
/// A title of this many words that occurs in the message is a quotation; a shorter one is a subject that somebody chose.
const QUOTATION_WORDS_MIN: usize = 3;

/// The title for a message with this text. `name` is that of [`plain_text`].
pub fn title_of(text: &str, name: impl FnMut(Named) -> Option<String>) -> String {
    beginning_of(&plain_text(text, name), THREAD_NAME)
}

/// Whether `title` is what this release or an earlier one makes of `text`, whatever names were current then.
#[must_use]
pub fn is_beginning_of(title: &str, text: &str) -> bool {
    title == beginning_of(text, THREAD_NAME) || matches(title, &title_of(text, |_| Some(ANY_NAME.to_owned())))
}

/// The title that replaces `title` on a message whose text is `text` and was each of `earlier`; `None` if it stays.
pub fn updated(
    title: &str,
    earlier: &[&str],
    text: &str,
    name: impl FnMut(Named) -> Option<String>,
) -> Option<String> {
    let quotes = |text: &str| {
        title.split_whitespace().count() >= QUOTATION_WORDS_MIN
            && contains_words(&plain_text(text, |_| None), title)
    };
    let follows = earlier.iter().any(|earlier| is_beginning_of(title, earlier) || quotes(earlier) && !quotes(text));
    follows.then(|| title_of(text, name)).filter(|new| new != title)
}

/// Whether a title is part of a text, comparing only letters and digits if it has any.
pub(crate) fn contains_words(text: &str, title: &str) -> bool {
    let letters =
        |text: &str| names::folded(text).chars().filter(|char| char.is_alphanumeric()).collect::<String>();
    match letters(title) {
        nothing if nothing.is_empty() => !title.is_empty() && text.contains(title),
        words => letters(text).contains(&words),
    }
}

fn matches(title: &str, pattern: &str) -> bool {
    let Some((first, rest)) = pattern.split_once(ANY_NAME) else { return title == pattern };
    let Some(mut left) = title.strip_prefix(first) else { return false };
    // Real names are longer than their placeholder, so a title of full length may end anywhere.
    if title.chars().count() == NAME_CHARS_MAX {
        return true;
    }
    let (middle, last) = rest.rsplit_once(ANY_NAME).unwrap_or(("", rest));
    for part in middle.split(ANY_NAME) {
        let Some((_, after)) = left.split_once(part) else { return false };
        left = after;
    }
    left.ends_with(last)
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOB: &str = "<@0000000000002>";

    #[test]
    fn derived_title_is_recognised_with_any_names() {
        let long = format!("{BOB} {}", "word ".repeat(30));
        for text in [format!("{BOB} is **high** tide"), format!("ask {BOB} or {BOB}\nplease"), long, "||x||".into()]
        {
            for name in [None, Some("Bob the Builder".to_owned())] {
                assert!(is_beginning_of(&title_of(&text, |_| name.clone()), &text), "{text}");
            }
            assert!(is_beginning_of(&beginning_of(&text, THREAD_NAME), &text), "as earlier releases made it");
            assert!(!is_beginning_of("Tides", &text) && !is_beginning_of("@bob asks", &text), "{text}");
        }
    }

    #[test]
    fn custom_title_stays_unless_it_quotes_removed_text() {
        let after = |title, text| updated(title, &["so my password is SWORDFISH"], text, |_| None);
        assert_eq!(after("so my password is SWORDFISH", "never *mind*").as_deref(), Some("never mind"));
        assert_eq!(after("Password", "never mind"), None);
        assert_eq!(after("Password is swordfish", "the password is SWORDFISH"), None);
        assert_eq!(
            after("Password is swordfish", "password is ||SWORDFISH||").as_deref(),
            Some("password is (spoiler)")
        );
    }
}
