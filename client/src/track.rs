//! Puts the events of one room in order: each is delivered once, and missing ones are reported.
//!
//! # Invariants
//!
//! * Events are delivered in seq order, each once. Events that the log no longer holds are reported as
//!   [`Step::Lost`], never skipped silently.
//! * While `seen < expected`, nothing beyond the gap is delivered; a page of the log, fetched after `seen`, fills
//!   it.
//! * At most [`AHEAD_MAX`] events are buffered behind a gap; further ones are dropped, and fetched with the rest.
//!
//! A session that opted out of a class of events receives seqs with legitimate gaps: its tracks are `sparse`, and
//! fetch only what the node reports as missing.

use std::collections::BTreeMap;

use hubbub_protocol::{ids::Seq, time::Timestamp};

use crate::{restore::CutSearch, room_event::RoomEvent};

/// Events kept while a hole before them is being filled: 256 events of about 400 bytes are 100 KB.
pub(crate) const AHEAD_MAX: usize = 256;

/// An item to deliver.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Step {
    /// The next event.
    Event(RoomEvent),
    /// The log no longer holds these events; the room continues after them.
    Lost { from: Seq, to: Seq },
}

/// Follows one room.
#[derive(Debug)]
pub(crate) struct Track {
    seen: Seq,
    /// The newest seq that must arrive before any later one is delivered.
    expected: Seq,
    sparse: bool,
    ahead: BTreeMap<Seq, RoomEvent>,
    /// The time of the newest delivered event.
    seen_ts: Option<Timestamp>,
    /// Set after a restore, until it is known which of the events seen have survived. Nothing is delivered
    /// meanwhile.
    search: Option<CutSearch>,
}

impl Track {
    /// A track that continues after `seen`.
    pub(crate) const fn after(seen: Seq, sparse: bool) -> Self {
        Self { seen, expected: seen, sparse, ahead: BTreeMap::new(), seen_ts: None, search: None }
    }

    /// The newest delivered seq.
    pub(crate) const fn seen(&self) -> Seq {
        self.seen
    }

    /// Whether something must be fetched.
    pub(crate) fn is_behind(&self) -> bool {
        self.seen < self.expected || self.is_searching()
    }

    /// The page to fetch begins after this seq.
    pub(crate) fn next_page_after(&self) -> Seq {
        self.search.as_ref().map_or(self.seen, CutSearch::next_after)
    }

    /// Whether the cut of a restore is being searched for.
    pub(crate) const fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    /// Starts searching for the cut of a restore. Events later than the last one seen also count as new, since
    /// there may have been two restores.
    pub(crate) fn search_cut(&mut self, restored_at: Option<Timestamp>) {
        let after_seen = self.seen_ts.map(|ts| Timestamp(ts.0 + 1));
        let bounds = [restored_at, after_seen, self.search.map(|search| search.new_since)];
        let new_since = bounds.into_iter().flatten().min().unwrap_or(Timestamp(i64::MAX));
        self.search = Some(CutSearch::new(self.seen, new_since));
    }

    /// Processes a page of that search, fetched after `after`; returns the cut once it is known.
    pub(crate) fn search_page(&mut self, after: Seq, page: &[RoomEvent]) -> Option<Seq> {
        self.search.as_mut().filter(|search| search.next_after() == after)?.page(page)
    }

    /// Records that all events up to `to` exist and will not be pushed.
    pub(crate) fn expect_through(&mut self, to: Seq) {
        self.expected = self.expected.max(to);
    }

    /// Accepts an event; returns what can be delivered now.
    pub(crate) fn take(&mut self, received: RoomEvent) -> Vec<Step> {
        let seq = received.seq;
        if seq <= self.seen || self.is_searching() {
            return Vec::new();
        }
        if !self.sparse && seq > self.seen.next() {
            self.expect_through(Seq(seq.0 - 1));
        }
        if self.ahead.len() < AHEAD_MAX || seq == self.seen.next() {
            self.ahead.insert(seq, received);
        } else if !self.ahead.contains_key(&seq) {
            self.expect_through(seq);
        }
        let mut steps = Vec::new();
        self.drain(&mut steps);
        steps
    }

    /// Accepts a page of the log that was fetched after an earlier `seen`. The page is complete up to its last
    /// event.
    pub(crate) fn page(&mut self, page: Vec<RoomEvent>) -> Vec<Step> {
        let mut steps = Vec::new();
        if let Some(through) = page.last().map(|last| last.seq) {
            self.ahead.extend(
                page.into_iter()
                    .filter(|received| received.seq > self.seen)
                    .map(|received| (received.seq, received)),
            );
            self.settle(through, &mut steps);
        }
        self.drain(&mut steps);
        steps
    }

    /// Gives up on the missing events, after repeated fetches did not return them.
    pub(crate) fn give_up(&mut self) -> Vec<Step> {
        let mut steps = Vec::new();
        self.settle(self.expected, &mut steps);
        self.drain(&mut steps);
        steps
    }

    /// Rewinds to `head`, the end of a log that was restored from a backup.
    pub(crate) fn rewind(&mut self, head: Seq) {
        *self = Self::after(head, self.sparse);
    }

    /// Delivers everything up to `through`; events that have not arrived count as lost.
    fn settle(&mut self, through: Seq, steps: &mut Vec<Step>) {
        while self.seen < through {
            let next = self.ahead.first_key_value().map_or(through.next(), |(seq, _)| *seq).min(through.next());
            if next > self.seen.next() {
                steps.push(Step::Lost { from: self.seen.next(), to: Seq(next.0 - 1) });
                self.seen = Seq(next.0 - 1);
            } else {
                self.deliver_first(steps);
            }
        }
    }

    fn drain(&mut self, steps: &mut Vec<Step>) {
        while let Some((first, _)) = self.ahead.first_key_value()
            && (*first == self.seen.next() || !self.is_behind())
        {
            self.deliver_first(steps);
        }
    }

    fn deliver_first(&mut self, steps: &mut Vec<Step>) {
        if let Some((seq, received)) = self.ahead.pop_first() {
            self.seen = seq;
            self.seen_ts = received.ts();
            steps.push(Step::Event(received));
        }
    }
}

#[cfg(test)]
mod tests;
