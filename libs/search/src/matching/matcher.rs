//! Conditions on the tokens of a text: a stem, a phrase or a prefix.

use std::ops::Range;

use crate::{
    analysis::{Token, TypedText, typed, typed_word::PART_WEIGHT},
    query::Term,
};

/// A condition on the tokens of a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Matcher {
    /// One of these stems occurs.
    Stem(Vec<String>),
    /// These words occur, each at the given offset from the first.
    Phrase(Vec<(u32, String)>),
    /// A word with this prefix occurs.
    Prefix(String),
}

impl Matcher {
    /// The condition that `term` stands for; `None` when it has no words.
    pub(super) fn of(term: &Term) -> Option<Self> {
        let (Term::Word(text) | Term::Prefix(text) | Term::Phrase(text)) = term;
        let text = typed(text);
        if let Some(character) = text.character {
            return Some(Self::Prefix(character));
        }
        match (term, &text.words[..]) {
            (_, []) => None,
            (Term::Word(_), [word]) => {
                let whole = word.stems.iter().filter(|(_, weight)| *weight > PART_WEIGHT);
                Some(Self::Stem(whole.map(|(stem, _)| stem.clone()).collect()))
            }
            (Term::Prefix(_), [.., last]) if !last.is_pair => Some(Self::Prefix(last.word.clone())),
            _ => Self::phrase(&text),
        }
    }

    pub(super) fn phrase(text: &TypedText) -> Option<Self> {
        let first = text.words.first()?.position;
        Some(Self::Phrase(text.words.iter().map(|word| (word.position - first, word.word.clone())).collect()))
    }

    pub(super) fn matches(&self, tokens: &[Token]) -> bool {
        match self {
            Self::Stem(stems) => tokens.iter().any(|token| stems.iter().any(|stem| **stem == *token.stem)),
            Self::Prefix(beginning) => tokens.iter().any(|token| token.word.starts_with(beginning)),
            Self::Phrase(words) => phrases(words, tokens).next().is_some(),
        }
    }

    /// Adds the character ranges that match.
    pub(super) fn mark(&self, tokens: &[Token], marks: &mut Vec<Range<u32>>) {
        match self {
            Self::Stem(stems) => {
                let found = tokens.iter().filter(|token| stems.iter().any(|stem| **stem == *token.stem));
                marks.extend(found.map(|token| token.at.clone()));
            }
            Self::Prefix(beginning) => {
                let found = tokens.iter().filter(|token| token.word.starts_with(beginning));
                marks.extend(found.map(|token| token.at.clone()));
            }
            Self::Phrase(words) => marks.extend(phrases(words, tokens)),
        }
    }
}

/// The character range of each occurrence of a phrase, from its first word to its last.
fn phrases<'a>(words: &'a [(u32, String)], tokens: &'a [Token]) -> impl Iterator<Item = Range<u32>> + 'a {
    let at = move |position: u32, word: &str| {
        let first = tokens.partition_point(|token| token.position < position);
        tokens[first..].iter().take_while(|token| token.position == position).find(|token| *token.word == *word)
    };
    let (_, first) = &words[0];
    tokens.iter().filter(move |token| *token.word == **first).filter_map(move |token| {
        let mut last = token;
        for (offset, word) in &words[1..] {
            last = at(token.position + offset, word)?;
        }
        Some(token.at.start..last.at.end)
    })
}
