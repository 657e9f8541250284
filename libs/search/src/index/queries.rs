//! Translates a search into Tantivy queries.

use std::ops::Bound;

use tantivy::{
    Term,
    query::{
        AllQuery, BooleanQuery, BoostQuery, ConstScoreQuery, EmptyQuery, Occur, PhraseQuery, Query, RangeQuery,
        TermQuery,
    },
    schema::{Field, IndexRecordOption},
};

use super::{Lookup, excluded::Excluded, statistics::Statistics};
use crate::{matching::Matcher, query::FilterKind};

/// A filter becomes part of the query if fewer than one in this many messages pass it. Less selective filters are
/// cheaper to apply to the candidates.
const NARROW: u64 = 8;
/// Maximum rooms that are looked up one by one.
const ROOMS_MAX: usize = 64;

type Clause = (Occur, Box<dyn Query>);

/// Matches any of `queries`.
fn any(mut queries: Vec<Box<dyn Query>>) -> Box<dyn Query> {
    match queries.len() {
        0 => Box::new(EmptyQuery),
        1 => queries.remove(0),
        _ => Box::new(BooleanQuery::union(queries)),
    }
}

/// `query` without any effect on the score.
fn silent(query: Box<dyn Query>) -> Box<dyn Query> {
    Box::new(ConstScoreQuery::new(query, 0.0))
}

impl Lookup<'_> {
    /// The text query. Access and most filters are checked later, per message.
    pub(super) fn query(&self, statistics: &Statistics) -> tantivy::Result<Box<dyn Query>> {
        let mut clauses = self.words(statistics);
        for any_of in &self.plan.wanted {
            let matchers = any_of.iter().map(|matcher| self.matcher(matcher)).collect();
            clauses.push((Occur::Must, silent(any(matchers))));
        }
        for matcher in &self.plan.excluded {
            clauses.push((Occur::MustNot, Box::new(Excluded(self.matcher(matcher)))));
        }
        clauses.extend(self.narrow()?.into_iter().map(|query| (Occur::Must, silent(query))));
        if !clauses.iter().any(|(occur, _)| *occur == Occur::Must) {
            clauses.push((Occur::Must, silent(Box::new(AllQuery))));
        }
        // Leave a single query unwrapped, so that Tantivy can skip documents that cannot rank highly.
        Ok(if clauses.len() == 1 { clauses.remove(0).1 } else { Box::new(BooleanQuery::new(clauses)) })
    }

    /// The query for the scored words.
    fn words(&self, statistics: &Statistics) -> Vec<Clause> {
        let stems = |is_needed| -> Vec<Box<dyn Query>> {
            let stems =
                self.plan.stems().filter(|(stem, purpose)| purpose.is_needed == is_needed && statistics.has(stem));
            stems.map(|(stem, purpose)| self.stem(stem, purpose.weight)).collect()
        };
        let needed = || self.plan.words.iter().filter(|word| word.is_needed);
        let mut clauses: Vec<Clause> = Vec::new();
        if self.plan.all_words {
            for word in needed() {
                let stems = word.stems.iter().filter(|(stem, _)| statistics.has(stem));
                clauses.push((Occur::Must, any(stems.map(|(stem, weight)| self.stem(stem, *weight)).collect())));
            }
            return clauses;
        }
        if needed().next().is_some() {
            clauses.push((Occur::Must, any(stems(true))));
        }
        clauses.extend(stems(false).into_iter().map(|query| (Occur::Should, query)));
        clauses
    }

    fn stem(&self, stem: &str, weight: f32) -> Box<dyn Query> {
        let term = Term::from_field_text(self.segments.fields.stems, stem);
        let query = Box::new(TermQuery::new(term, IndexRecordOption::WithFreqs));
        if weight < 1.0 { Box::new(BoostQuery::new(query, weight)) } else { query }
    }

    fn matcher(&self, matcher: &Matcher) -> Box<dyn Query> {
        let fields = &self.segments.fields;
        let word = |word: &str| Term::from_field_text(fields.words, word);
        match matcher {
            Matcher::Stem(stems) => any(stems.iter().map(|stem| term(fields.stems, stem)).collect()),
            Matcher::Phrase(words) if words.len() == 1 => term(fields.words, &words[0].1),
            Matcher::Phrase(words) => {
                let words = words.iter().map(|(offset, text)| (*offset as usize, word(text)));
                Box::new(PhraseQuery::new_with_offset(words.collect()))
            }
            Matcher::Prefix(beginning) => {
                let after = Bound::Excluded(word(&format!("{beginning}{}", char::MAX)));
                Box::new(RangeQuery::new(Bound::Included(word(beginning)), after))
            }
        }
    }

    /// Queries for selective filters, and for the readable rooms if there are few.
    fn narrow(&self) -> tantivy::Result<Vec<Box<dyn Query>>> {
        let fields = &self.segments.fields;
        let of_filter = |filter: &FilterKind| match filter {
            FilterKind::From(user) => vec![Term::from_field_u64(fields.by, user.raw())],
            FilterKind::In(room) => {
                [fields.room, fields.scope].map(|field| Term::from_field_u64(field, room.raw())).into()
            }
            _ => Vec::new(),
        };
        let filters = self.conditions.any_of.iter().map(|any_of| any_of.iter().flat_map(of_filter).collect());
        let readable = self.conditions.readable();
        let readable = if readable.len() > ROOMS_MAX { None } else { Some(readable) };
        let readable = readable.into_iter().flatten().map(|room| Term::from_field_u64(fields.scope, room.raw()));
        let mut narrow = Vec::new();
        for terms in filters.chain([readable.collect()]).filter(|terms: &Vec<Term>| !terms.is_empty()) {
            let mut found = 0;
            for term in &terms {
                found += self.segments.searcher.doc_freq(term)?;
            }
            if found * NARROW < self.segments.searcher.num_docs() {
                narrow.push(any(terms.into_iter().map(exact).collect()));
            }
        }
        Ok(narrow)
    }
}

fn term(field: Field, text: &str) -> Box<dyn Query> {
    exact(Term::from_field_text(field, text))
}

fn exact(term: Term) -> Box<dyn Query> {
    Box::new(TermQuery::new(term, IndexRecordOption::Basic))
}
