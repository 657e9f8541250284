//! Document frequencies of a query's words, which determine their weights.

use std::collections::HashMap;

use tantivy::{Term, query::Bm25StatisticsProvider, schema::Field};

use super::Segments;
use crate::{matching::Plan, tail::Tail};

/// Frequencies of the words of a search, in the index and in the tail.
#[derive(Debug, Default)]
pub(crate) struct Statistics {
    /// Maps each query stem that occurs in a message to the index of its word.
    stems: HashMap<String, usize>,
    /// The number of messages that contain each word, in any form.
    words: Vec<u64>,
    messages: u64,
    tokens: u64,
}

impl Statistics {
    pub(super) fn of(plan: &Plan, segments: &Segments, tail: &Tail) -> tantivy::Result<Self> {
        let mut statistics = Self { words: vec![0; plan.words.len()], ..Self::default() };
        for segment in segments.searcher.segment_readers() {
            statistics.messages += u64::from(segment.max_doc());
            statistics.tokens += segment.inverted_index(segments.fields.stems)?.total_num_tokens();
        }
        for (stem, purpose) in plan.stems() {
            let frequency = segments.searcher.doc_freq(&Term::from_field_text(segments.fields.stems, stem))?;
            if frequency > 0 {
                statistics.words[purpose.word] += frequency;
                statistics.stems.insert(stem.to_owned(), purpose.word);
            }
        }
        for document in tail.documents() {
            statistics.messages += 1;
            statistics.tokens += u64::from(document.length());
            plan.words_in(&document.tokens).for_each(|word| statistics.words[word] += 1);
        }
        Ok(statistics)
    }

    /// Whether the index has `stem`.
    pub(super) fn has(&self, stem: &str) -> bool {
        self.stems.contains_key(stem)
    }

    /// The weight of each word: the rarer, the higher.
    pub(super) fn weights(&self) -> Vec<f32> {
        self.words.iter().map(|found| inverse_frequency(*found, self.messages)).collect()
    }

    /// How many tokens a message has on average.
    pub(super) fn average_length(&self) -> f32 {
        self.tokens as f32 / self.messages.max(1) as f32
    }
}

/// BM25's inverse document frequency.
fn inverse_frequency(found: u64, messages: u64) -> f32 {
    let found = found.min(messages) as f32;
    (1.0 + (messages as f32 - found + 0.5) / (found + 0.5)).ln()
}

/// All forms of a word share its frequency; otherwise a rare form would outrank the others.
impl Bm25StatisticsProvider for Statistics {
    fn total_num_tokens(&self, _field: Field) -> tantivy::Result<u64> {
        Ok(self.tokens)
    }

    fn total_num_docs(&self) -> tantivy::Result<u64> {
        Ok(self.messages)
    }

    fn doc_freq(&self, term: &Term) -> tantivy::Result<u64> {
        let stem = std::str::from_utf8(term.serialized_value_bytes()).unwrap_or_default();
        let found = self.stems.get(stem).map_or(0, |word| self.words[*word]);
        Ok(found.min(self.messages))
    }
}
