//! Finds whole words and phrases, with wildcards at their ends, in one pass over a folded text.

use std::{borrow::Cow, ops::Range};

use aho_corasick::AhoCorasick;
use hubbub_protocol::{
    error::Refusal,
    words::{DOTLESS_I, folded, splits_word},
};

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
    /// Whether an entry has an `ı`, which a text in capitals writes as `I`.
    pub(super) is_turkish: bool,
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
        let is_turkish = stems.iter().any(|stem| stem.contains(DOTLESS_I));
        let finder = AhoCorasick::new(stems).map_err(|error| Refusal::field(field, error.to_string()))?;
        Ok(Some(Self { finder, wildcards, is_turkish }))
    }

    /// The positions of matches in `text`, excluding the parts matched by wildcards.
    fn places<'a>(&'a self, text: &'a str) -> impl Iterator<Item = Range<usize>> + 'a {
        self.finder.find_overlapping_iter(text).filter_map(|found| {
            let (open_start, open_end) = self.wildcards[found.pattern().as_usize()];
            let is_whole =
                (open_start || !splits_word(text, found.start())) && (open_end || !splits_word(text, found.end()));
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
