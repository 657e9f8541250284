//! Puts the events of one room in order: each is delivered once, and what is missing is named.
//!
//! # Invariants
//!
//! * Events are handed on in seq order, each once. What the log itself no longer holds is told as [`Step::Lost`]:
//!   never silence.
//! * While `seen < expected`, nothing beyond the hole is handed on; a page of the log, asked for after `seen`, fills it.
//! * At most [`AHEAD_MAX`] events wait behind a hole; those beyond are dropped, and fetched with the rest.
//!
//! A session that left a class of events out is sent seqs with holes that are no faults: its tracks are `sparse`, and
//! owe only what the node says is missing.

use std::collections::BTreeMap;

use hubbub_protocol::{ids::Seq, time::Timestamp};

use crate::{restore::CutSearch, room_event::RoomEvent};

/// Events kept while a hole before them is being filled: 256 events of about 400 bytes are 100 KB.
pub(crate) const AHEAD_MAX: usize = 256;

/// What is handed on.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Step {
    /// The next event.
    Event(RoomEvent),
    /// The log no longer holds these; the room goes on after them.
    Lost { from: Seq, to: Seq },
}

/// Follows one room.
#[derive(Debug)]
pub(crate) struct Track {
    seen: Seq,
    /// The newest seq that must be had before anything beyond it is handed on.
    expected: Seq,
    sparse: bool,
    ahead: BTreeMap<Seq, RoomEvent>,
    /// The time of the newest event handed on.
    seen_ts: Option<Timestamp>,
    /// After a restore, until it is known how much of what was seen still stands. Nothing is handed on meanwhile.
    search: Option<CutSearch>,
}

impl Track {
    /// A track that goes on after `seen`.
    pub(crate) const fn after(seen: Seq, sparse: bool) -> Self {
        Self { seen, expected: seen, sparse, ahead: BTreeMap::new(), seen_ts: None, search: None }
    }

    /// The newest seq handed on.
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

    /// Begins to search for the cut of a restore. What is later than the last event seen is new too, since there may have
    /// been two restores.
    pub(crate) fn search_cut(&mut self, restored_at: Option<Timestamp>) {
        let after_seen = self.seen_ts.map(|ts| Timestamp(ts.0 + 1));
        let bounds = [restored_at, after_seen, self.search.map(|search| search.new_since)];
        let new_since = bounds.into_iter().flatten().min().unwrap_or(Timestamp(i64::MAX));
        self.search = Some(CutSearch::new(self.seen, new_since));
    }

    /// Takes in a page of that search, fetched after `after`; returns the cut once it is known.
    pub(crate) fn search_page(&mut self, after: Seq, page: &[RoomEvent]) -> Option<Seq> {
        self.search.as_mut().filter(|search| search.next_after() == after)?.page(page)
    }

    /// Learns that everything up to `to` exists and will not be sent.
    pub(crate) fn expect_through(&mut self, to: Seq) {
        self.expected = self.expected.max(to);
    }

    /// Takes an event in; returns what can be handed on now.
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

    /// Takes in a page of the log that was asked for after an earlier `seen`: all there is up to its last event.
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

    /// Gives up what is owed: the log, asked again and again, does not have it.
    pub(crate) fn give_up(&mut self) -> Vec<Step> {
        let mut steps = Vec::new();
        self.settle(self.expected, &mut steps);
        self.drain(&mut steps);
        steps
    }

    /// Goes back to `head`, beyond which nothing exists: the log was restored from a backup.
    pub(crate) fn rewind(&mut self, head: Seq) {
        *self = Self::after(head, self.sparse);
    }

    /// Hands on everything up to `through`; what is not here is lost.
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
