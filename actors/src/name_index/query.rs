//! What somebody has typed to find a person. Pure.
//!
//! Each of its words must begin a word of one of the person's names. Case and accents are ignored, in every script.

use hubbub_protocol::names::loosely_folded;

/// Words of a query that are compared; further ones are ignored.
const WORDS_MAX: usize = 8;
/// Characters at the start of a word that set a bit in a filter.
const FILTERED_CHARS: usize = 3;

/// Whether a character is of a script without spaces, in which a word may begin anywhere.
const fn is_unspaced(char: char) -> bool {
    matches!(char, '\u{e00}'..='\u{1112}' | '\u{1780}'..='\u{17ff}')
        || matches!(char, '\u{2e80}'..='\u{9fff}' | '\u{20000}'..='\u{3ffff}')
}

/// The rest of `text` from each place at which a word begins.
fn word_starts(text: &str) -> impl Iterator<Item = &str> {
    let mut before = ' ';
    text.char_indices().filter_map(move |(at, char)| {
        let before = std::mem::replace(&mut before, char);
        let is_start = !before.is_alphanumeric() || is_unspaced(before) || is_unspaced(char);
        (is_start && !char.is_whitespace()).then(|| &text[at..])
    })
}

fn hashed(hash: u64, char: char) -> u64 {
    (hash ^ u64::from(char)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

/// The bit that a whole name sets in a filter.
fn bit_of(name: &str) -> u64 {
    1 << (hashed(name.chars().fold(0, hashed), '\n') >> 58)
}

/// A Bloom filter of the beginnings of words, with which a scan skips most names without reading them.
fn filter_of<'a>(words: impl Iterator<Item = &'a str>) -> u64 {
    let mut filter = 0;
    for word in words {
        let mut hash = 0_u64;
        for char in word.chars().take(FILTERED_CHARS) {
            hash = hashed(hash, char);
            filter |= 1 << (hash >> 58);
        }
    }
    filter
}

/// A person's names, ready to be compared.
#[derive(Debug)]
pub(super) struct FoldedNames {
    filter: u64,
    /// One name per line.
    text: Box<str>,
}

impl FoldedNames {
    pub(super) fn of(names: &[String]) -> Self {
        let text = names.iter().map(|name| loosely_folded(name)).collect::<Vec<_>>().join("\n");
        let filter = text.split('\n').fold(filter_of(word_starts(&text)), |filter, name| filter | bit_of(name));
        Self { filter, text: text.into() }
    }
}

/// A search for people. An empty one finds everybody.
#[derive(Debug)]
pub struct NameQuery {
    whole: String,
    words: Vec<String>,
    filter: u64,
    whole_filter: u64,
}

impl NameQuery {
    /// The number of values of [`Self::rank`].
    pub(super) const RANKS: usize = 5;

    #[must_use]
    pub fn new(typed: &str) -> Self {
        let whole = loosely_folded(typed);
        let words: Vec<String> = whole.split_whitespace().take(WORDS_MAX).map(str::to_owned).collect();
        let filter = filter_of(words.iter().map(String::as_str));
        Self { filter, whole_filter: filter | bit_of(&whole), whole, words }
    }

    /// Whether it finds somebody with these names.
    #[must_use]
    pub fn finds(&self, names: &[String]) -> bool {
        self.is_in(&FoldedNames::of(names))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    pub(super) fn is_in(&self, names: &FoldedNames) -> bool {
        names.filter & self.filter == self.filter
            && self.words.iter().all(|word| word_starts(&names.text).any(|rest| rest.starts_with(word.as_str())))
    }

    pub(super) fn is_one_of(&self, names: &FoldedNames) -> bool {
        names.filter & self.whole_filter == self.whole_filter
            && names.text.split('\n').any(|name| name == self.whole)
    }

    /// How well it fits names that it finds: from 0 for the whole account name, through another whole name, a whole
    /// word and the start of a name, to anything else.
    pub(super) fn rank(&self, names: &FoldedNames) -> usize {
        let (text, whole) = (&*names.text, self.whole.as_str());
        match text.split('\n').position(|name| name == whole) {
            Some(at) => at.min(1),
            None if text.split(['\n', ' ']).any(|word| word == whole) => 2,
            None if text.split('\n').any(|name| name.starts_with(whole)) => 3,
            None => 4,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_word_matches_in_any_case_and_script() {
        for (name, found, missed) in [
            ("Ольга Петрова", "оль|ПЕТР|петрова ольга|ольга п|", "льга|ольга и"),
            ("Οδυσσέας", "ΟΔΥΣ|οδυσσεασ", "δυσ"),
            ("Jean-Luc Weiß", "luc|jean-l|WEISS", "ean|-"),
            ("İpek O’Neil", "ipek|o'n|neil", "pek"),
            ("Łukasz Søren Đặng GROẞ", "lukasz|soren|dang|groß|łuk", "ukasz"),
            ("أَحْمَد", "احمد", "حمد"),
            ("שָׂרָה", "שרה", "רה"),
            ("山田太郎", "山田|太郎", "田山"),
            ("김민수", "김|민수", "수민"),
            ("100% a_b", "100%|a_", "%|_"),
        ] {
            let finds = |typed: &str| NameQuery::new(typed).finds(&[name.to_owned()]);
            found.split('|').for_each(|typed| assert!(finds(typed), "{typed}"));
            missed.split('|').for_each(|typed| assert!(!finds(typed), "{typed}"));
        }
    }
}
