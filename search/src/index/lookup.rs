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

/// How many messages are looked at between two looks at the clock.
const STRIDE: u32 = 1_024;

/// A message that the formula of the index has chosen: how good it is, its segment and its number there.
pub(super) type Chosen = (Score, Reverse<(usize, DocId)>);

/// What one search looks at, and for how long.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Lookup<'a> {
    /// The index.
    pub(crate) segments: &'a Segments,
    /// What is not in it yet.
    pub(crate) tail: &'a Tail,
    /// What is looked for.
    pub(crate) plan: &'a Plan,
    /// What else must be true.
    pub(crate) conditions: &'a Conditions,
    /// When it has to end, with whatever is found by then.
    pub(crate) until: Instant,
}

/// Matches of which only the number counts.
#[derive(Debug, Default)]
pub(crate) struct Total {
    /// How many there are, up to [`TOTAL_MAX`].
    pub(crate) total: u64,
    by_place: Option<ByPlace>,
}

/// The same by room and by author, where that is asked for.
#[derive(Debug, Default)]
struct ByPlace {
    rooms: IdMap<RoomId>,
    authors: IdMap<UserId>,
}

type IdMap<T> = HashMap<T, u64, BuildHasherDefault<IdHasher>>;

impl Total {
    /// That of `hits`, which are all there are.
    pub(crate) fn of(hits: &[Hit], by_place: bool) -> Self {
        let mut total = Self::new(by_place);
        for hit in hits {
            total.add(|| (hit.scope, hit.by));
        }
        total
    }

    /// Begins to count, by room and author as well or not.
    fn new(by_place: bool) -> Self {
        Self { total: 0, by_place: by_place.then(ByPlace::default) }
    }

    /// The same by room and author, where that was asked for.
    pub(crate) fn counts(&self) -> Option<Counts> {
        let ByPlace { rooms, authors } = self.by_place.as_ref()?;
        let rooms = rooms.iter().map(|(room, count)| (*room, *count));
        Some(Counts::of(rooms, authors.iter().map(|(user, count)| (*user, *count))))
    }

    /// Counts a match of which `place` tells room and author; returns whether there is more to count.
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

/// Keeps the greatest of many things.
struct Greatest<T> {
    things: Vec<T>,
    most: usize,
    /// The least of those that were kept when there were twice as many as wanted.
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

    /// Whether a message of the index is still as it was, and may be answered.
    pub(super) fn accepts(&self, columns: &Columns, doc: DocId) -> bool {
        let row = columns.row(doc);
        self.conditions.accept(&row) && !self.is_hidden(&row)
    }

    /// Whether the reader may see a message of the index that is still as it was.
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

    /// The best matches, best first, and whether these are all there are.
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

    /// What the plain formula of the index takes for the best: score, segment and message.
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
                // Nothing can be as good as that, so the rest is skipped.
                if is_late { Score::MAX } else { least(&best) }
            })?;
        }
        Ok(best.into_vec())
    }

    /// Calls `found` for each match in the index, segments with newer messages first, until it says that it is enough.
    /// `wants` says whether a segment whose newest message is that old is of any interest.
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

    /// The newest matches behind `after`, newest first.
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

    /// How many messages match, by room and author as well or not.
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
