//! Locates a day's messages in a room's log.
//!
//! Times in a log never decrease, so a day is found by bisection. But a message imported into an active room takes
//! the time of the preceding event, although it belongs to an earlier day: it is *displaced*. So is one that
//! was moved here on a later day. A [`Calendar`] lists such messages.
//! It is built by reading the log once, in steps, and kept in memory.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_actors::bounded_cache::BoundedCache;
use hubbub_protocol::{
    event::{Event, EventKind, MessageContent},
    ids::{RoomId, Seq},
    message::MessageState,
    time::Timestamp,
};
use hubbub_storage::StoredEvent;

use super::{day::Day, span::Span};

/// Days with displaced messages in one room: 54 years. Messages of further days are on no day's page.
const DAYS_MAX: usize = 20_000;
/// Spans per day. Beyond this the last span grows, and takes longer to read.
const SPANS_MAX: usize = 64;
/// Runs of displaced messages in one room. Further runs are read and filtered out rather than skipped.
const RUNS_MAX: usize = 10_000;
/// Days and runs across all rooms, at about 100 bytes each. An evicted calendar is rebuilt.
const ENTRIES_MAX: u64 = 200_000;

/// The displaced messages of one log.
#[derive(Debug, Clone, Default)]
pub(super) struct Calendar {
    /// The last event that was read.
    pub(super) upto: Seq,
    /// The latest time seen so far.
    latest: Timestamp,
    /// The spans of displaced messages, by the day they were written.
    pub(super) days: BTreeMap<Day, Vec<Span>>,
    /// The stretches of the log in which every message is displaced.
    runs: Vec<Span>,
    /// The day of the last message, if that was displaced.
    last_day: Option<Day>,
}

impl Calendar {
    pub(super) fn learn(&mut self, event: &StoredEvent) {
        let is_later = event.ts > self.latest;
        (self.upto, self.latest) = (event.seq, self.latest.max(event.ts));
        if event.kind != EventKind::MessageCreated {
            return;
        }
        // A displaced message repeats a time or was moved, so most events need not be decoded.
        let [_, moved] = MessageContent::BACKDATED_MARKS;
        let day = if is_later && !event.push.windows(moved.len()).any(|window| window == moved) {
            None
        } else {
            displaced_to(event)
        };
        let before = std::mem::replace(&mut self.last_day, day);
        let Some(day) = day else { return };
        let here = Span { first: event.seq, last: event.seq };
        if self.runs.len() < RUNS_MAX {
            match self.runs.last_mut().filter(|_| before.is_some()) {
                Some(run) => run.last = event.seq,
                None => self.runs.push(here),
            }
        }
        if self.days.len() < DAYS_MAX || self.days.contains_key(&day) {
            let spans = self.days.entry(day).or_default();
            let goes_on = before == Some(day) || spans.len() == SPANS_MAX;
            match spans.last_mut().filter(|_| goes_on) {
                Some(span) => span.last = event.seq,
                None => spans.push(here),
            }
        }
    }

    /// Whether the log has been read up to its `head`.
    pub(super) fn is_complete(&self, head: Seq) -> bool {
        self.upto >= head
    }

    /// The days that have displaced messages, oldest first.
    pub(super) fn days(&self) -> impl DoubleEndedIterator<Item = Day> {
        self.days.keys().copied()
    }

    pub(super) fn run_at(&self, seq: Seq) -> Option<Span> {
        self.runs.get(self.runs.partition_point(|run| run.last < seq)).copied().filter(|run| run.first <= seq)
    }

    /// The spans that hold a day's messages, sorted and disjoint. `logged` is the part of the log with that day's
    /// times.
    pub(super) fn spans_of(&self, day: Day, logged: Span) -> Vec<Span> {
        let mut spans = self.days.get(&day).cloned().unwrap_or_default();
        let mut first = logged.first;
        for run in self.runs.iter().filter(|run| run.last >= logged.first && run.first <= logged.last) {
            spans.push(Span { first, last: run.before() });
            first = run.last.next();
        }
        spans.push(Span { first, last: logged.last });
        spans.retain(|span| span.first <= span.last);
        spans.sort_unstable();
        spans
    }
}

/// The day on which a message was written, unless that is its day in the log.
fn displaced_to(event: &StoredEvent) -> Option<Day> {
    let state = MessageState::begin(&Event::decode(&event.push).ok()?)?;
    Some(Day::of(state.written_at())).filter(|day| *day < Day::of(event.ts))
}

/// The calendars of the rooms that are read on the web.
#[derive(Debug)]
pub(super) struct Calendars(pub(super) BoundedCache<RoomId, Arc<Calendar>>);

impl Default for Calendars {
    fn default() -> Self {
        let entries = |calendar: &Arc<Calendar>| {
            let spans: usize = calendar.days.values().map(Vec::len).sum();
            (1 + spans + calendar.runs.len()) as u64
        };
        Self(BoundedCache::weighted(ENTRIES_MAX, entries))
    }
}
