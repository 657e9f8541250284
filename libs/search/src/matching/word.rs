//! A word of a search that counts towards the score.

use crate::analysis::typed_word::Typed;

/// A word that is scored.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Word {
    /// As it was typed.
    pub(crate) typed: String,
    /// Other forms of it in the query.
    pub(super) forms: Vec<String>,
    /// Its stems, each with its weight.
    pub(crate) stems: Vec<(String, f32)>,
    /// Whether it is a standalone word. Words in phrases are also scored, but do not make a message match.
    pub(crate) is_needed: bool,
}

impl Word {
    /// Adds `word` to `words`, merging it with any other form of the same word: *tests testing* says no more than
    /// *tests*.
    pub(super) fn add(words: &mut Vec<Self>, word: Typed, is_needed: bool) {
        let Some(known) = words.iter_mut().find(|known| known.stems.first() == word.stems.first()) else {
            words.push(Self { typed: word.word, forms: Vec::new(), stems: word.stems, is_needed });
            return;
        };
        known.is_needed |= is_needed;
        for (stem, weight) in word.stems {
            if !known.stems.iter().any(|(other, _)| *other == stem) {
                known.stems.push((stem, weight));
            }
        }
        if known.typed != word.word {
            known.forms.push(word.word);
        }
    }
}
