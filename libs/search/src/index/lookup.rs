//! One search, in the index and in the tail.

use std::{cmp::Reverse, collections::HashMap, hash::BuildHasherDefault, time::Instant};

use hubbub_protocol::{
    ids::{RoomId, UserId},
    time::Timestamp,
};
use tantivy::{
    DocId, DocSet as _, Score, TERMINATED,
    query::{EnableScoring, Query, Weight},
};

use super::{
    Segments,
    columns::{Columns, Row},
    statistics::Statistics,
};
use crate::{
    conditions::{Conditions, Facts, IdHasher},
    cursor::Cursor,
    hit::{HITS_MAX, Hit},
    matching::Plan,
    ranking::{self, Candidate},
    request::{Counts, TOTAL_MAX},
    tail::Tail,
};

/// Messages examined between deadline checks.
const STRIDE: u32 = 1_024;

/// A message chosen by the index's scoring: its score, its segment and its number in that segment.
pub(super) type Chosen = (Score, Reverse<(usize, DocId)>);

/// The inputs and deadline of one search.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Lookup<'a> {
    pub(crate) segments: &'a Segments,
    /// Changes that are not committed yet.
    pub(crate) tail: &'a Tail,
    /// What to search for.
    pub(crate) plan: &'a Plan,
    /// Conditions other than text.
    pub(crate) conditions: &'a Conditions,
    /// The deadline, at which the search returns what it has found so far.
    pub(crate) until: Instant,
}

/// A count of matches.
#[derive(Debug, Default)]
pub(crate) struct Total {
    /// How many there are, up to [`TOTAL_MAX`].
    pub(crate) total: u64,
    by_place: Option<ByPlace>,
}

/// Match counts by room and by author, if requested.
#[derive(Debug, Default)]
struct ByPlace {
    rooms: IdMap<RoomId>,
    authors: IdMap<UserId>,
}

type IdMap<T> = HashMap<T, u64, BuildHasherDefault<IdHasher>>;

impl Total {
    /// Counts `hits`, which must be all the matches.
    pub(crate) fn of(hits: &[Hit], by_place: bool) -> Self {
        let mut total = Self::new(by_place);
        for hit in hits {
            total.add(|| (hit.scope, hit.by));
        }
        total
    }

    /// Starts a count, optionally also by room and author.
    fn new(by_place: bool) -> Self {
        Self { total: 0, by_place: by_place.then(ByPlace::default) }
    }

    /// The counts by room and author, if requested.
    pub(crate) fn counts(&self) -> Option<Counts> {
        let ByPlace { rooms, authors } = self.by_place.as_ref()?;
        let rooms = rooms.iter().map(|(room, count)| (*room, *count));
        Some(Counts::of(rooms, authors.iter().map(|(user, count)| (*user, *count))))
    }

    /// Counts a match, whose room and author `place` returns. Returns whether to keep counting.
    fn add(&mut self, place: impl FnOnce() -> (RoomId, UserId)) -> bool {
        self.total += 1;
        if let Some(ByPlace { rooms, authors }) = &mut self.by_place {
            let (scope, by) = place();
            *rooms.entry(scope).or_default() += 1;
            *authors.entry(by).or_default() += 1;
        }
        self.total < TOTAL_MAX
    }
}

/// Keeps the largest of the values pushed.
struct Greatest<T> {
    things: Vec<T>,
    most: usize,
    /// The smallest value kept at the last trim, which happens at twice the wanted size.
    least: Option<T>,
}

impl<T: PartialOrd + Copy> Greatest<T> {
    fn new(most: usize) -> Self {
        Self { things: Vec::new(), most: most.max(1), least: None }
    }

    fn push(&mut self, thing: T) {
        if self.least.is_some_and(|least| thing <= least) {
            return;
        }
        self.things.push(thing);
        if self.things.len() >= 2 * self.most {
            self.cut();
            self.least = self.things.last().copied();
        }
    }

    fn cut(&mut self) {
        self.things.sort_unstable_by(|one, other| other.partial_cmp(one).unwrap_or(std::cmp::Ordering::Equal));
        self.things.truncate(self.most);
    }

    fn into_vec(mut self) -> Vec<T> {
        self.cut();
        self.things
    }
}

impl Lookup<'_> {
    /// Whether the time is up.
    pub(crate) fn is_late(&self) -> bool {
        Instant::now() >= self.until
    }

    /// Whether an indexed message is still current and may be returned.
    pub(super) fn accepts(&self, columns: &Columns, doc: DocId) -> bool {
        let row = columns.row(doc);
        self.conditions.accept(&row) && !self.is_hidden(&row)
    }

    /// Whether an indexed message is still current and visible to the reader.
    pub(super) fn may_read(&self, columns: &Columns, doc: DocId) -> bool {
        let row = columns.row(doc);
        self.conditions.readable().contains(&row.scope()) && !self.is_hidden(&row)
    }

    fn is_hidden(&self, row: &Row<'_>) -> bool {
        self.tail.hides_any() && self.tail.hides((row.room(), row.seq()))
    }

    /// How frequent the words are.
    pub(crate) fn statistics(&self) -> tantivy::Result<Statistics> {
        Statistics::of(self.plan, self.segments, self.tail)
    }

    /// The best matches, best first, and whether they are all the matches.
    pub(crate) fn best(&self, statistics: &Statistics) -> tantivy::Result<(Vec<Hit>, bool)> {
        let searcher = &self.segments.searcher;
        let (mut candidates, mut are_all) = (Vec::new(), true);
        if !searcher.segment_readers().is_empty() {
            let scoring = EnableScoring::enabled_from_statistics_provider(statistics, searcher);
            let weight = self.query(statistics)?.weight(scoring)?;
            let chosen = self.candidates(&*weight)?;
            are_all = chosen.len() < HITS_MAX;
            candidates = self.details(chosen, statistics)?;
        }
        for document in self.tail.documents() {
            if self.conditions.accept(document) && self.plan.matches(&document.tokens) {
                candidates.push(Candidate::of(document, self.plan));
            }
        }
        let weights = ranking::Weights { words: statistics.weights(), average_length: statistics.average_length() };
        are_all &= candidates.len() <= HITS_MAX;
        Ok((ranking::rank(candidates, &weights), are_all))
    }

    /// The best matches by the index's basic scoring: score, segment and message.
    fn candidates(&self, weight: &dyn Weight) -> tantivy::Result<Vec<Chosen>> {
        let (mut best, mut seen, mut is_late) = (Greatest::new(HITS_MAX), 0_u32, false);
        for (index, segment) in self.segments.searcher.segment_readers().iter().enumerate() {
            let (columns, alive) = (&self.segments.columns[index], segment.alive_bitset());
            let least = |best: &Greatest<(Score, _)>| best.least.map_or(Score::MIN, |(score, _)| score);
            let threshold = least(&best);
            weight.for_each_pruning(threshold, segment, &mut |doc, score| {
                if alive.is_none_or(|alive| alive.is_alive(doc)) && self.accepts(columns, doc) {
                    best.push((score, Reverse((index, doc))));
                }
                seen += 1;
                is_late |= seen.is_multiple_of(STRIDE) && self.is_late();
                // No score can beat this threshold, so the rest is skipped.
                if is_late { Score::MAX } else { least(&best) }
            })?;
        }
        Ok(best.into_vec())
    }

    /// Calls `found` for each match in the index, newest segments first, until it returns false. `wants` decides
    /// from the time of a segment's newest message whether to search the segment.
    fn each(
        &self,
        query: &dyn Query,
        wants: &mut dyn FnMut(Timestamp) -> bool,
        found: &mut dyn FnMut(&Columns, DocId) -> bool,
    ) -> tantivy::Result<()> {
        let searcher = &self.segments.searcher;
        let weight = query.weight(EnableScoring::disabled_from_searcher(searcher))?;
        let mut segments: Vec<_> = searcher.segment_readers().iter().zip(&self.segments.columns).collect();
        segments.sort_unstable_by_key(|(_, columns)| Reverse(columns.newest()));
        let mut seen = 0_u32;
        for (segment, columns) in segments {
            if !wants(columns.newest()) {
                continue;
            }
            let (mut matches, alive) = (weight.scorer(segment, 1.0)?, segment.alive_bitset());
            let mut doc = matches.doc();
            while doc != TERMINATED {
                let is_match = alive.is_none_or(|alive| alive.is_alive(doc)) && self.accepts(columns, doc);
                if is_match && !found(columns, doc) {
                    return Ok(());
                }
                seen += 1;
                if seen.is_multiple_of(STRIDE) && self.is_late() {
                    return Ok(());
                }
                doc = matches.advance();
            }
        }
        Ok(())
    }

    /// The newest matches past the cursor `after`, newest first.
    pub(crate) fn newest(
        &self,
        statistics: &Statistics,
        after: Option<&Cursor>,
        limit: usize,
    ) -> tantivy::Result<Vec<Hit>> {
        let mut newest = Greatest::new(limit);
        let mut add = |facts: &dyn Facts| {
            let (room, seq, ts) = (facts.room(), facts.seq(), facts.ts());
            if after.is_none_or(|cursor| cursor.admits(room, seq, ts)) {
                newest.push((ts, room, seq, facts.scope(), facts.by()));
            }
            newest.least.map_or(Timestamp(i64::MIN), |least| least.0)
        };
        for document in self.tail.documents() {
            if self.conditions.accept(document) && self.plan.matches(&document.tokens) {
                add(document);
            }
        }
        let oldest = std::cell::Cell::new(Timestamp(i64::MIN));
        self.each(&*self.query(statistics)?, &mut |segment| segment >= oldest.get(), &mut |columns, doc| {
            oldest.set(add(&columns.row(doc)));
            true
        })?;
        let hit = |(ts, room, seq, scope, by)| Hit { room, seq, scope, ts, by, score: 0.0 };
        Ok(newest.into_vec().into_iter().map(hit).collect())
    }

    /// Counts the matches, optionally also by room and author.
    pub(crate) fn total(&self, statistics: &Statistics, by_place: bool) -> tantivy::Result<Total> {
        let mut total = Total::new(by_place);
        for document in self.tail.documents() {
            let is_match = self.conditions.accept(document) && self.plan.matches(&document.tokens);
            if is_match && !total.add(|| (document.scope, document.by)) {
                return Ok(total);
            }
        }
        let query = self.query(statistics)?;
        self.each(&*query, &mut |_| true, &mut |columns, doc| {
            let row = columns.row(doc);
            total.add(|| (row.scope(), row.by()))
        })?;
        Ok(total)
    }
}
