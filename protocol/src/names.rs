//! Names that people give: of communities, rooms, categories, roles, threads, and of themselves.
//!
//! # Invariants
//!
//! * A name that was checked is one line and shows something, so it can be read, clicked, exported and imported.
//! * Two names that look the same to a reader have the same [`folded`] form.

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use icu_properties::{CodePointSetData, CodePointSetDataBorrowed, props::DefaultIgnorableCodePoint};

use crate::{error::Refusal, limits::NAME_CHARS_MAX};

const IGNORABLE: CodePointSetDataBorrowed<'static> = CodePointSetData::new::<DefaultIgnorableCodePoint>();
const COMPATIBLE: ComposingNormalizerBorrowed<'static> = ComposingNormalizerBorrowed::new_nfkc();

/// Checks a name: 1 to 100 characters on one line, of which at least one can be seen.
///
/// # Errors
/// `bad_request` for `field`.
pub fn checked(field: &str, name: String) -> Result<String, Refusal> {
    let refused = |why: &str| Err(Refusal::field(field, format!("`{field}` {why}")));
    if name.trim().is_empty() {
        return refused("may not be empty");
    }
    if name.chars().count() > NAME_CHARS_MAX {
        return refused(&format!("has at most {NAME_CHARS_MAX} characters"));
    }
    if name.chars().any(breaks) {
        return refused("is one line: leave out line breaks, tabs and other control characters");
    }
    if shows_nothing(&name) {
        return refused("has only characters that nobody can see: add a letter, a digit or an emoji");
    }
    Ok(name)
}

/// Refuses a name that reads like `@everyone` or `@here` when it is mentioned, signs around it aside.
///
/// # Errors
/// `bad_request` for `field`.
pub fn check_not_reserved(field: &str, name: &str) -> Result<(), Refusal> {
    let name = folded(name);
    match name.trim_matches(['@', '.', '_', '-']) {
        word @ ("everyone" | "here") => {
            Err(Refusal::field(field, format!("@{word} mentions everyone in a room: choose another name")))
        }
        _ => Ok(()),
    }
}

/// Whether a name has no character that can be seen.
#[must_use]
pub fn shows_nothing(name: &str) -> bool {
    !name.chars().any(is_visible)
}

/// Makes a name of a longer text: the beginning of its first line that shows something, or `otherwise`.
#[must_use]
pub fn beginning_of(text: &str, otherwise: &str) -> String {
    let one_line = |line: &str| {
        let line: String = line.chars().map(|char| if breaks(char) { ' ' } else { char }).collect();
        line.trim().chars().take(NAME_CHARS_MAX).collect::<String>()
    };
    let lines = text.split(['\n', '\r', '\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}']).map(one_line);
    lines.into_iter().find(|line| line.chars().any(is_visible)).unwrap_or_else(|| otherwise.to_owned())
}

/// The comparison key of a name. It ignores case, Unicode normalisation form, surplus spaces and invisible
/// characters.
#[must_use]
pub fn folded(name: &str) -> String {
    if name.is_ascii() {
        return name.to_ascii_lowercase().split_whitespace().collect::<Vec<_>>().join(" ");
    }
    let seen = COMPATIBLE.normalize(name);
    let seen = seen.chars().filter(|char| !IGNORABLE.contains(*char));
    // Upper case first: it is what `ß` and `ss`, or the two small sigmas, have in common.
    let one_case: String = seen.flat_map(char::to_uppercase).flat_map(char::to_lowercase).collect();
    COMPATIBLE.normalize(&one_case).split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The fallback key when no name matches: [`folded`], with accents removed and apostrophes unified.
#[must_use]
pub fn loosely_folded(name: &str) -> String {
    let folded = folded(name).replace(['’', '‘', 'ʼ', '`'], "'");
    if folded.is_ascii() {
        return folded;
    }
    // What is left of a capital `ẞ`.
    let folded = folded.replace('ß', "ss");
    let parts = DecomposingNormalizerBorrowed::new_nfd().normalize(&folded);
    parts.chars().filter_map(unaccented).collect()
}

/// A character of a decomposed text in lower case, unless it is an accent.
const fn unaccented(char: char) -> Option<char> {
    match char {
        '\u{300}'..='\u{36f}' => None,
        // The optional vowel signs of Hebrew and Arabic, and the stroke that stretches an Arabic word.
        '\u{591}'..='\u{5bd}' | '\u{5bf}' | '\u{5c1}' | '\u{5c2}' | '\u{5c7}' => None,
        '\u{640}' | '\u{64b}'..='\u{65f}' | '\u{670}' => None,
        // Unicode does not decompose letters with a stroke.
        'đ' => Some('d'),
        'ħ' => Some('h'),
        'ł' => Some('l'),
        'ø' => Some('o'),
        _ => Some(char),
    }
}

pub(crate) fn without_invisible(text: &str) -> String {
    text.chars().filter(|char| !IGNORABLE.contains(*char)).collect()
}

/// Whether a character is a line break or a control character.
fn breaks(char: char) -> bool {
    char.is_control() || matches!(char, '\u{2028}' | '\u{2029}')
}

/// Whether a character can be seen.
#[must_use]
pub fn is_visible(char: char) -> bool {
    let blank = char.is_whitespace() || breaks(char) || IGNORABLE.contains(char);
    // Invisible, though not default-ignorable in Unicode: the blank Braille pattern, annotation marks, the object
    // replacement character, hieroglyph joiners, the null notehead, a filler, and noncharacters.
    let drawn_as_nothing = matches!(char, '\u{2800}' | '\u{fff9}'..='\u{fffc}' | '\u{13430}'..='\u{1343f}' | '\u{1d159}' | '\u{16fe4}' | '\u{fdd0}'..='\u{fdef}')
        || u32::from(char) & 0xfffe == 0xfffe;
    !blank && !drawn_as_nothing
}

#[cfg(test)]
mod tests {
    use super::*;

    fn why(name: &str) -> Option<String> {
        let refused = checked("name", name.to_owned()).err()?;
        assert_eq!(refused.field.as_deref(), Some("name"));
        Some(refused.message)
    }

    #[test]
    fn name_is_one_line_of_at_most_100_characters() {
        for good in [
            "general",
            " a ",
            "日本語",
            "🏴\u{e0067}\u{e0062}\u{e007f}",
            "👩\u{200d}🚀",
            "שלום\u{200f}",
            "é",
            "a\u{a0}b",
            &"é".repeat(100),
        ] {
            assert_eq!(why(good), None, "{good:?}");
        }
        for broken in
            ["two\nlines", "a\r", "\ta", "a\u{85}b", "a\u{2028}b", "a\u{2029}b", "a\0b", "a\u{1b}[31m", "a\u{7f}"]
        {
            assert!(why(broken).is_some_and(|why| why.contains("one line")), "{broken:?}");
        }
        assert!(why(&"é".repeat(101)).is_some_and(|why| why.contains("at most 100")));
    }

    #[test]
    fn invisible_name_is_refused() {
        let unseen = [
            "",
            " ",
            "\u{3000}",
            "\u{a0}",
            "\u{200b}",
            "\u{200c}\u{200d}",
            "\u{3164}",
            "\u{ffa0}",
            "\u{115f}\u{1160}",
            "\u{2800}",
            "\u{200e}\u{202a}\u{202c}\u{2066}\u{2069}",
            "\u{feff}",
            "\u{2060}",
            "\u{ad}",
            "\u{34f}",
            "\u{61c}",
            "\u{180e}",
            "\u{fe0f}",
            "\u{e0001}\u{e0020}\u{e007f}",
            "\u{e0100}",
            "\u{1d159}",
            "\u{1d173}",
            "\u{17b4}",
            "\u{fffc}",
            "\u{ffff}",
            " \u{200b} \u{2800}",
        ];
        for name in unseen {
            assert!(why(name).is_some(), "{name:?}");
        }
    }

    #[test]
    fn lookalike_names_fold_equally() {
        let same = [
            ["General", "general"],
            [" general  chat ", "General Chat"],
            ["caf\u{e9}", "cafe\u{301}"],
            ["CAFÉ", "cafe\u{301}"],
            ["ｇｅｎｅｒａｌ", "general"],
            ["gen\u{200b}eral", "general"],
            ["a\u{a0}b", "a b"],
            ["STRASSE", "straße"],
            ["ΟΔΟΣ", "οδος"],
            ["ﬁles", "files"],
            ["☠\u{fe0f}", "☠"],
            ["a\u{3000}b", "a b"],
        ];
        for [one, other] in same {
            assert_eq!(folded(one), folded(other), "{one:?}, {other:?}");
        }
        for [one, other] in [["general", "general2"], ["a b", "ab"], ["a-b", "a b"], ["e", "é"], ["日", "曰"]] {
            assert_ne!(folded(one), folded(other), "{one:?}, {other:?}");
        }
    }

    #[test]
    fn name_is_derived_from_first_visible_line() {
        assert_eq!(beginning_of("\u{200b}\n\n  Tides \u{2028}of today", "thread"), "Tides");
        assert_eq!(beginning_of("a\tb", "thread"), "a b");
        assert_eq!(beginning_of("\u{200b}", "thread"), "thread");
        assert_eq!(beginning_of(&"é".repeat(300), "thread").chars().count(), 100);
        let hidden = format!("{}x", "\u{200b}".repeat(100));
        assert_eq!(checked("title", beginning_of(&hidden, "thread")).as_deref(), Ok("thread"));
    }
}
