//! Ranks titles by how similar they are to one that is being typed.
//!
//! One shared word is enough. Rare words count more, function words not at all, and the last word also matches as a
//! prefix. Nothing in the typed text is query syntax.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    ops::Bound,
    sync::Arc,
};

use crate::analysis::{Language, is_function_word, tokens, typed, typed_word::Typed};

/// The weight of a prefix match on the last typed word.
const PREFIX_WEIGHT: f32 = 0.7;
/// A shorter prefix matches too much.
const PREFIX_CHARS_MIN: usize = 3;
/// Each word of a title lowers its score by about this share, so that the closer of two matches comes first.
const LENGTH_PENALTY: f32 = 0.04;

/// An inverted index of titles, identified by position.
#[derive(Debug, Default)]
pub struct TitleIndex {
    by_stem: HashMap<Arc<str>, Vec<usize>>,
    by_word: BTreeMap<Box<str>, Vec<usize>>,
    /// The number of words in each title.
    lengths: Vec<u32>,
}

impl TitleIndex {
    /// Indexes `titles`. Of equally similar ones, the earlier is ranked first.
    #[must_use]
    pub fn new<'a>(titles: impl IntoIterator<Item = &'a str>) -> Self {
        let mut index = Self::default();
        for (at, title) in titles.into_iter().enumerate() {
            let tokens = tokens(title);
            index.lengths.push(tokens.last().map_or(0, |last| last.position + 1));
            for token in tokens {
                index.by_stem.entry(token.stem).or_default().push(at);
                index.by_word.entry(token.word).or_default().push(at);
            }
        }
        index
    }

    /// The positions of up to `limit` titles that share a word with `text`, the most similar first.
    #[must_use]
    pub fn similar(&self, text: &str, limit: usize) -> Vec<usize> {
        let typed = typed(text);
        let (mut scores, mut seen) = (HashMap::<usize, f32>::new(), HashSet::new());
        for (at, word) in typed.words.iter().enumerate() {
            // The language of a few words is often guessed wrongly.
            let is_small = [typed.language, Language::English]
                .into_iter()
                .any(|language| is_function_word(&word.word, language));
            if is_small || !seen.insert(&word.word) {
                continue;
            }
            let is_unfinished = at + 1 == typed.words.len() && text.ends_with(char::is_alphanumeric);
            let matches = self.matches(word, is_unfinished);
            let rarity = (self.lengths.len() as f32 / matches.len().max(1) as f32).ln_1p();
            for (title, weight) in matches {
                *scores.entry(title).or_default() +=
                    rarity * weight / LENGTH_PENALTY.mul_add(self.lengths[title] as f32, 1.0);
            }
        }
        let mut ranked = Vec::from_iter(scores);
        ranked.sort_unstable_by(|one, other| other.1.total_cmp(&one.1).then(one.0.cmp(&other.0)));
        ranked.into_iter().take(limit).map(|(title, _)| title).collect()
    }

    /// The titles that have `word`, each with the weight of its best form there.
    fn matches(&self, word: &Typed, is_unfinished: bool) -> HashMap<usize, f32> {
        let is_prefix = is_unfinished && word.word.chars().count() >= PREFIX_CHARS_MIN;
        let following = self.by_word.range::<str, _>((Bound::Included(word.word.as_str()), Bound::Unbounded));
        let completions = following.take_while(|(known, _)| is_prefix && known.starts_with(&word.word));
        let forms =
            word.stems.iter().filter_map(|(stem, weight)| Some((self.by_stem.get(stem.as_str())?, *weight)));
        let mut matches = HashMap::<usize, f32>::new();
        for (titles, weight) in forms.chain(completions.map(|(_, titles)| (titles, PREFIX_WEIGHT))) {
            for title in titles {
                let best = matches.entry(*title).or_default();
                *best = best.max(weight);
            }
        }
        matches
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn similar(text: &str) -> Vec<usize> {
        let titles = [
            "The server is slow after an update of the kernel",
            "Server crashes at start",
            "How do I renew a certificate?",
            "Slow server",
            "Die Anwendungen starten nicht",
            "東京の定例会議",
        ];
        TitleIndex::new(titles).similar(text, 5)
    }

    #[test]
    fn rare_words_and_short_titles_rank_higher() {
        assert_eq!(similar("my server is slow today"), [3, 0, 1]);
        assert_eq!(similar("certificates of the server"), [2, 3, 1, 0]);
        assert_eq!(similar("-crashing from:me \""), [1]);
        assert_eq!((similar("Fehler in der Anwendung"), similar("会議")), (vec![4], vec![5]));
    }

    #[test]
    fn last_word_is_prefix_and_stop_words_are_ignored() {
        assert_eq!(similar("expired cert"), [2]);
        for text in ["cert expired", "cert ", "ce", "how do I", "", "?"] {
            assert!(similar(text).is_empty(), "{text}");
        }
    }
}
