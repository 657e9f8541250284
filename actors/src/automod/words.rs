//! Finds whole words and phrases, with wildcards at their ends, in one pass over a folded text.

use std::{borrow::Cow, ops::Range};

use aho_corasick::AhoCorasick;
use hubbub_protocol::{error::Refusal, names::folded};

/// Entries of one list, as in Discord.
const WORDS_MAX: usize = 1_000;
/// Longest entry, in characters.
const WORD_CHARS_MAX: usize = 60;

/// A compiled list.
#[derive(Debug)]
pub(super) struct Words {
    finder: AhoCorasick,
    /// For each entry, whether it has a wildcard at its start and at its end.
    wildcards: Vec<(bool, bool)>,
}

impl Words {
    /// Compiles the list in the request's `field`; `None` if it has no entries. Blank entries are skipped.
    pub(super) fn new(field: &str, entries: &[String]) -> Result<Option<Self>, Refusal> {
        if entries.len() > WORDS_MAX {
            return Err(Refusal::field(field, format!("`{field}` has at most {WORDS_MAX} entries")));
        }
        let (mut stems, mut wildcards) = (Vec::new(), Vec::new());
        for entry in entries.iter().map(|entry| entry.trim()).filter(|entry| !entry.is_empty()) {
            if entry.chars().count() > WORD_CHARS_MAX {
                return Err(Refusal::field(field, format!("an entry has at most {WORD_CHARS_MAX} characters")));
            }
            let stem = folded(entry.trim_matches('*'));
            if stem.is_empty() {
                return Err(Refusal::field(
                    field,
                    format!("`{entry}` would match every message: add some letters"),
                ));
            }
            stems.push(stem);
            wildcards.push((entry.starts_with('*'), entry.ends_with('*')));
        }
        if stems.is_empty() {
            return Ok(None);
        }
        let finder = AhoCorasick::new(stems).map_err(|error| Refusal::field(field, error.to_string()))?;
        Ok(Some(Self { finder, wildcards }))
    }

    /// The places of the entries in `text`, without what their wildcards stand for.
    fn places<'a>(&'a self, text: &'a str) -> impl Iterator<Item = Range<usize>> + 'a {
        self.finder.find_overlapping_iter(text).filter_map(|found| {
            let (open_start, open_end) = self.wildcards[found.pattern().as_usize()];
            let is_whole =
                (open_start || is_boundary(text, found.start())) && (open_end || is_boundary(text, found.end()));
            is_whole.then(|| found.range())
        })
    }

    pub(super) fn is_in(&self, text: &str) -> bool {
        self.places(text).next().is_some()
    }

    /// The text with spaces in place of the entries.
    pub(super) fn removed_from<'a>(&self, text: &'a str) -> Cow<'a, str> {
        if !self.is_in(text) {
            return Cow::Borrowed(text);
        }
        let mut bytes = text.as_bytes().to_vec();
        self.places(text).for_each(|place| bytes[place].fill(b' '));
        Cow::Owned(String::from_utf8_lossy(&bytes).into_owned())
    }
}

fn is_boundary(text: &str, at: usize) -> bool {
    let (before, after) = text.split_at(at);
    !(before.chars().next_back().is_some_and(continues_word) && after.chars().next().is_some_and(continues_word))
}

/// Scripts that are written without spaces have a possible word boundary at every character.
fn continues_word(character: char) -> bool {
    let thai_lao_myanmar_khmer =
        matches!(character, '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}');
    let kana_han =
        matches!(character, '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{20000}'..='\u{323af}');
    character.is_alphanumeric() && !thai_lao_myanmar_khmer && !kana_han
}
