//! The index's vocabulary: spelling corrections for unknown words, and completions of prefixes.
//!
//! Only messages that the reader may see are used, both to suggest words and to decide whether a word is known.

use std::{
    collections::{BTreeSet, HashMap},
    ops::RangeInclusive,
};

use hubbub_protocol::ids::UserId;
use tantivy::{
    DocSet as _, TERMINATED, Term,
    query::FuzzyTermQuery,
    schema::{Field, IndexRecordOption},
};

use super::{Lookup, Segments};
use crate::{
    analysis::{Token, person_of, typed},
    document::Document,
    matching::word::Word,
    request::Correction,
};

/// Shorter words have too many neighbours, and longer ones take too long to compare.
const CHARS: RangeInclusive<usize> = 4..=30;
/// Maximum words corrected per search. A query with more unknown words is running text, which its other words will
/// match.
const CORRECTED_MAX: usize = 4;
/// From this length on, two letters may be wrong.
const LONG_CHARS: usize = 8;
/// Maximum corrections per word.
const CORRECTIONS_MAX: usize = 3;
/// Maximum candidate words whose messages are checked.
const CANDIDATES_MAX: usize = 30;
/// Maximum words compared per segment for one prefix.
const PREFIX_SCAN_MAX: usize = 5_000;
/// Maximum messages scanned to find a readable one.
const MESSAGES_MAX: usize = 20_000;

impl Segments {
    /// Everybody who is mentioned.
    pub(crate) fn mentioned_people(&self) -> tantivy::Result<BTreeSet<UserId>> {
        let mut people = BTreeSet::new();
        for segment in self.searcher.segment_readers() {
            let index = segment.inverted_index(self.fields.words)?;
            let mut mentions = index.terms().range().ge("<@").lt("<A").into_stream()?;
            while let Some((word, _)) = mentions.next() {
                people.extend(std::str::from_utf8(word).ok().and_then(person_of));
            }
        }
        Ok(people)
    }
}

impl Lookup<'_> {
    /// Corrections for words that occur in no message.
    pub(crate) fn corrections(&self) -> tantivy::Result<Vec<Correction>> {
        let (mut corrections, mut unknown) = (Vec::new(), 0);
        // Quoted words are never corrected.
        for word in self.plan.words.iter().filter(|word| word.is_needed) {
            let is_correctable =
                CHARS.contains(&word.typed.chars().count()) && word.typed.chars().all(char::is_alphabetic);
            if is_correctable && !self.is_pair(word) && !self.is_written(word)? {
                unknown += 1;
                if unknown > CORRECTED_MAX {
                    break;
                }
                let instead = self.similar(&word.typed)?;
                if !instead.is_empty() {
                    corrections.push(Correction { word: word.typed.clone(), instead });
                }
            }
        }
        Ok(corrections)
    }

    fn is_pair(&self, word: &Word) -> bool {
        word.stems.len() == 1
    }

    /// The messages in the tail that the reader may see.
    fn readable_tail(&self) -> impl Iterator<Item = &Document> {
        self.tail.documents().filter(|document| self.conditions.readable().contains(&document.scope))
    }

    /// Whether any readable message contains `word`.
    fn is_written(&self, word: &Word) -> tantivy::Result<bool> {
        let has = |stem: &str| word.stems.iter().any(|(known, _)| known == stem);
        let is_in = |tokens: &[Token]| tokens.iter().any(|token| has(&token.stem));
        for (stem, _) in &word.stems {
            if self.is_readable(self.segments.fields.stems, stem)? {
                return Ok(true);
            }
        }
        Ok(self.readable_tail().any(|document| is_in(&document.tokens)))
    }

    /// Whether a readable message in the index has `text` in `field`. If very many have it, only the first are
    /// checked.
    fn is_readable(&self, field: Field, text: &str) -> tantivy::Result<bool> {
        let (term, mut left) = (Term::from_field_text(field, text), MESSAGES_MAX);
        for (segment, columns) in self.segments.searcher.segment_readers().iter().zip(&self.segments.columns) {
            let index = segment.inverted_index(field)?;
            let Some(mut found) = index.read_postings(&term, IndexRecordOption::Basic)? else { continue };
            while found.doc() != TERMINATED {
                let doc = found.doc();
                let is_alive = segment.alive_bitset().is_none_or(|alive| alive.is_alive(doc));
                if is_alive && self.may_read(columns, doc) {
                    return Ok(true);
                }
                left -= 1;
                if left == 0 {
                    return Ok(false);
                }
                found.advance();
            }
        }
        Ok(false)
    }

    /// Words that differ from `word` in a letter or two, the most frequent first.
    fn similar(&self, word: &str) -> tantivy::Result<Vec<String>> {
        let field = self.segments.fields.words;
        let distances = if word.chars().count() >= LONG_CHARS { 1..=2 } else { 1..=1 };
        for distance in distances {
            let nearby = FuzzyTermQuery::new(Term::from_field_text(field, word), distance, true).automaton()?;
            let mut found: HashMap<String, u64> = HashMap::new();
            for segment in self.segments.searcher.segment_readers() {
                let index = segment.inverted_index(field)?;
                let mut words = index.terms().search(&nearby).into_stream()?;
                while let Some((text, info)) = words.next() {
                    if let Ok(text) = std::str::from_utf8(text) {
                        *found.entry(text.to_owned()).or_default() += u64::from(info.doc_freq);
                    }
                }
            }
            let first = word.chars().next();
            // The first letter is seldom wrong.
            let found = found.into_iter().map(|(text, count)| {
                let is_likely = text.chars().next() == first;
                (if is_likely { 3 * count } else { count }, text)
            });
            let similar = self.readable_words(found.collect(), CORRECTIONS_MAX)?;
            if !similar.is_empty() {
                return Ok(similar);
            }
        }
        Ok(Vec::new())
    }

    /// Words with this prefix, the most frequent first.
    pub(crate) fn beginning_with(&self, beginning: &str, limit: usize) -> tantivy::Result<Vec<String>> {
        let typed = typed(beginning);
        let Some(word) = typed.words.last().map(|word| &*word.word).or(typed.character.as_deref()) else {
            return Ok(Vec::new());
        };
        if word.chars().count() < 2 && word.is_ascii() {
            return Ok(Vec::new());
        }
        let mut found: HashMap<String, u64> = HashMap::new();
        for segment in self.segments.searcher.segment_readers() {
            let index = segment.inverted_index(self.segments.fields.words)?;
            let range = index.terms().range().ge(word).lt(format!("{word}{}", char::MAX));
            let mut words = range.into_stream()?;
            for _ in 0..PREFIX_SCAN_MAX {
                let Some((text, info)) = words.next() else { break };
                if let Ok(text) = std::str::from_utf8(text) {
                    *found.entry(text.to_owned()).or_default() += u64::from(info.doc_freq);
                }
            }
        }
        for document in self.readable_tail() {
            for token in document.tokens.iter().filter(|token| token.word.starts_with(word)) {
                *found.entry(token.word.to_string()).or_default() += 1;
            }
        }
        self.readable_words(found.into_iter().map(|(text, count)| (count, text)).collect(), limit)
    }

    /// The most frequent words of `found` that occur in readable messages.
    fn readable_words(&self, mut found: Vec<(u64, String)>, limit: usize) -> tantivy::Result<Vec<String>> {
        found.sort_unstable_by(|one, other| other.0.cmp(&one.0).then_with(|| one.1.cmp(&other.1)));
        let in_tail = |word: &str| {
            self.readable_tail().any(|document| document.tokens.iter().any(|token| *token.word == *word))
        };
        let mut readable = Vec::new();
        for (_, word) in found.into_iter().take(CANDIDATES_MAX) {
            if self.is_readable(self.segments.fields.words, &word)? || in_tail(&word) {
                readable.push(word);
                if readable.len() == limit {
                    break;
                }
            }
        }
        Ok(readable)
    }
}
