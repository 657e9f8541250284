//! Loads the details that the second ranking needs for the messages chosen by the first.

use std::cmp::Reverse;

use tantivy::{DocId, DocSet as _, Term, postings::Postings as _, schema::IndexRecordOption};

use super::{Lookup, lookup::Chosen, statistics::Statistics};
use crate::{conditions::Facts, hit::Hit, matching::frequency, ranking::Candidate};

impl Lookup<'_> {
    /// The chosen messages, with the frequency of each word.
    pub(super) fn details(&self, chosen: Vec<Chosen>, statistics: &Statistics) -> tantivy::Result<Vec<Candidate>> {
        let mut chosen: Vec<(usize, DocId)> = chosen.into_iter().map(|(_, Reverse(place))| place).collect();
        chosen.sort_unstable();
        let mut candidates = Vec::with_capacity(chosen.len());
        for in_segment in chosen.chunk_by(|one, other| one.0 == other.0) {
            let begin = candidates.len();
            let segment = in_segment[0].0;
            let lengths = self.segments.searcher.segment_readers()[segment]
                .get_fieldnorms_reader(self.segments.fields.stems)?;
            candidates.extend(in_segment.iter().map(|(_, doc)| {
                let row = self.segments.columns[segment].row(*doc);
                let (room, seq, scope) = (row.room(), row.seq(), row.scope());
                Candidate {
                    hit: Hit { room, seq, scope, ts: row.ts(), by: row.by(), score: 0.0 },
                    conversation: row.conversation(),
                    frequencies: vec![0.0; self.plan.words.len()],
                    length: lengths.fieldnorm(*doc) as f32,
                }
            }));
            self.count_words(segment, in_segment, &mut candidates[begin..], statistics)?;
        }
        Ok(candidates)
    }

    /// Reads each word's frequency in the `chosen` messages of a segment, in order.
    fn count_words(
        &self,
        segment: usize,
        chosen: &[(usize, DocId)],
        candidates: &mut [Candidate],
        statistics: &Statistics,
    ) -> tantivy::Result<()> {
        let field = self.segments.fields.stems;
        let index = self.segments.searcher.segment_readers()[segment].inverted_index(field)?;
        for (stem, purpose) in self.plan.stems().filter(|(stem, _)| statistics.has(stem)) {
            let term = Term::from_field_text(field, stem);
            let Some(mut found) = index.read_postings(&term, IndexRecordOption::WithFreqs)? else { continue };
            for ((_, doc), candidate) in chosen.iter().zip(&mut *candidates) {
                if found.doc() < *doc {
                    found.seek(*doc);
                }
                if found.doc() == *doc {
                    candidate.frequencies[purpose.word] += purpose.weight * found.term_freq() as f32;
                }
            }
        }
        self.count_typed(segment, chosen, candidates)
    }

    /// Reduces the weight of words that occur in a form other than the one typed.
    fn count_typed(
        &self,
        segment: usize,
        chosen: &[(usize, DocId)],
        candidates: &mut [Candidate],
    ) -> tantivy::Result<()> {
        let field = self.segments.fields.words;
        let index = self.segments.searcher.segment_readers()[segment].inverted_index(field)?;
        let mut typed = vec![vec![0.0; self.plan.words.len()]; chosen.len()];
        for (text, word) in self.plan.typed() {
            let term = Term::from_field_text(field, text);
            let Some(mut found) = index.read_postings(&term, IndexRecordOption::WithFreqs)? else { continue };
            for ((_, doc), counts) in chosen.iter().zip(&mut typed) {
                if found.doc() < *doc {
                    found.seek(*doc);
                }
                if found.doc() == *doc {
                    counts[word] += found.term_freq() as f32;
                }
            }
        }
        for (candidate, typed) in candidates.iter_mut().zip(typed) {
            for (count, as_typed) in candidate.frequencies.iter_mut().zip(typed) {
                *count = frequency(*count, as_typed);
            }
        }
        Ok(())
    }
}
