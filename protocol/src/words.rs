//! The words that a message shows, and how whole words are found in them.
//!
//! Search, keywords, automod and the filters of webhooks all take a message's words from [`shown`], so a new part of a
//! message is added here and nowhere else.

use std::borrow::Cow;

use icu_normalizer::ComposingNormalizerBorrowed;
use icu_properties::{
    CodePointMapData, CodePointMapDataBorrowed,
    props::{GeneralCategory, GeneralCategoryGroup, Script},
};

use crate::{attachment::Attachment, event::MessageContent, message::MessageState, names};

const CATEGORY: CodePointMapDataBorrowed<'static, GeneralCategory> = CodePointMapData::<GeneralCategory>::new();
const SCRIPT: CodePointMapDataBorrowed<'static, Script> = CodePointMapData::<Script>::new();
const COMPATIBLE: ComposingNormalizerBorrowed<'static> = ComposingNormalizerBorrowed::new_nfkc();

/// A letter of its own in Turkish and Azerbaijani, where its capital is `I`.
pub const DOTLESS_I: char = 'ı';

/// A text, followed by the answers of its poll and the names and descriptions of its files, a line each.
#[must_use]
pub fn shown<'a>(text: &'a str, answers: &[String], files: &[Attachment]) -> Cow<'a, str> {
    let parts = answers.iter().map(String::as_str).chain(files.iter().flat_map(Attachment::words));
    parts.fold(Cow::Borrowed(text), |all, part| Cow::Owned(all.into_owned() + "\n" + part))
}

impl MessageContent {
    /// All the words that it shows.
    #[must_use]
    pub fn words(&self) -> Cow<'_, str> {
        // Naming every field makes whoever adds one decide whether it has words.
        let Self {
            text,
            poll,
            files,
            reply_to: _,
            mentions: _,
            imported: _,
            forwarded: _,
            also_to_room: _,
            moved: _,
        } = self;
        shown(text, poll.as_ref().map_or(&[][..], |poll| &poll.answers), files)
    }
}

impl MessageState {
    /// All the words that it shows, except the title of its thread, which may have changed since.
    #[must_use]
    pub fn words(&self) -> Cow<'_, str> {
        self.words_with(&self.text)
    }

    /// The same for another version of its text.
    #[must_use]
    pub fn words_with<'a>(&self, text: &'a str) -> Cow<'a, str> {
        shown(text, self.poll.as_ref().map_or(&[][..], |state| &state.poll.answers), &self.files)
    }
}

/// What words are compared by: [`names::folded`], except that `ı` and `i` stay different letters.
#[must_use]
pub fn folded(text: &str) -> String {
    if text.is_ascii() {
        return names::folded(text);
    }
    let mut folded = String::with_capacity(text.len());
    for char in COMPATIBLE.normalize(&names::without_invisible(text)).chars() {
        match char {
            DOTLESS_I => folded.push(char),
            'İ' => folded.push('i'),
            _ => folded.extend(char.to_uppercase().flat_map(char::to_lowercase)),
        }
    }
    COMPATIBLE.normalize(&folded).split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The same as Turkish reads it; `None` if that makes no difference.
#[must_use]
pub fn folded_as_turkish(text: &str) -> Option<String> {
    text.contains('I').then(|| folded(&text.replace('I', "ı")))
}

/// Whether the byte offset `at` lies inside a word of `text`.
#[must_use]
pub fn splits_word(text: &str, at: usize) -> bool {
    let (Some(before), Some(after)) = (text[..at].chars().next_back(), text[at..].chars().next()) else {
        return false;
    };
    let continues = |char: char| (char.is_alphanumeric() || is_own_mark(char)) && !is_unspaced(char);
    is_own_mark(after) || continues(before) && continues(after)
}

/// A vowel sign, virama or the like. Marks that fit any script, such as a stroke through a letter, do not count.
fn is_own_mark(char: char) -> bool {
    GeneralCategoryGroup::Mark.contains(CATEGORY.get(char)) && SCRIPT.get(char) != Script::Inherited
}

/// Scripts that are written without spaces may end a word after any character.
fn is_unspaced(char: char) -> bool {
    let scripts = [
        Script::Thai,
        Script::Lao,
        Script::Myanmar,
        Script::Khmer,
        Script::Han,
        Script::Hiragana,
        Script::Katakana,
    ];
    char == 'ー' || scripts.contains(&SCRIPT.get(char))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn word_boundaries_depend_on_script() {
        for (word, text, expected) in [
            ("sik", "sık sık", false),
            ("sik", "SİK", true),
            ("sik", "SIK", true),
            ("कम", "कम्पनी", false),
            ("पनी", "कम्पनी", false),
            ("कम", "बहुत कम है", true),
            ("கல", "கல்வி", false),
            ("straße", "STRASSE", true),
            ("cat", "c\u{200b}at\u{336}", true),
            ("潮汐", "今天的潮汐很大", true),
            ("แมว", "ฉันรักแมวมาก", true),
        ] {
            let (word, text) = (folded(word), folded(text));
            let is_whole = |at: usize| !splits_word(&text, at) && !splits_word(&text, at + word.len());
            assert_eq!(text.match_indices(&word).any(|(at, _)| is_whole(at)), expected, "{word} in {text}");
        }
        assert_eq!(folded_as_turkish("SIK").as_deref(), Some("sık"));
    }
}
