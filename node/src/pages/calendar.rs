//! Where in a room's log the messages of a day are.
//!
//! Times in a log do not go back, so a day is found by bisection. But a message that is imported into a room in use has
//! the time of the event before it there, and belongs to an earlier day: it is *displaced*. A [`Calendar`] lists those. It
//! is made by reading the log once, in steps, and kept in memory.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventKind},
    ids::{RoomId, Seq},
    message::MessageState,
    time::Timestamp,
};
use hubbub_storage::{StoredEvent, Window};
use moka::sync::Cache;

use super::{
    day::Day,
    paging::Span,
    source::{Source, read},
};

/// Events read at once.
const BATCH: usize = 2_000;
/// Batches read for one page. A longer log is continued by the next page, and lacks its later imports until then.
const BATCHES_MAX: usize = 100;
/// Days with displaced messages in one room: 54 years. Messages of further days are on no day's page.
const DAYS_MAX: usize = 20_000;
/// Spans of one day. Past that the last one grows, and takes longer to read.
const SPANS_MAX: usize = 64;
/// Runs of displaced messages in one room. Further ones are read and passed over instead of being skipped.
const RUNS_MAX: usize = 10_000;
/// Days and runs of all rooms together, of some 100 bytes each. A calendar that is dropped is made again.
const ENTRIES_MAX: u64 = 200_000;

/// The displaced messages of one log.
#[derive(Debug, Clone, Default)]
pub(super) struct Calendar {
    /// The last event that was read.
    upto: Seq,
    /// The latest time until there.
    latest: Timestamp,
    /// Where they are, by the day on which they were written.
    days: BTreeMap<Day, Vec<Span>>,
    /// The stretches of the log that have no other messages.
    runs: Vec<Span>,
    /// The day of the last message, if that was displaced.
    last_day: Option<Day>,
}

impl Calendar {
    fn learn(&mut self, event: &StoredEvent) {
        let is_later = event.ts > self.latest;
        (self.upto, self.latest) = (event.seq, self.latest.max(event.ts));
        if event.kind != EventKind::MessageCreated {
            return;
        }
        // A displaced message repeats a time, so most events need not be decoded.
        let day = if is_later { None } else { displaced_to(event) };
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

    fn run_at(&self, seq: Seq) -> Option<Span> {
        self.runs.get(self.runs.partition_point(|run| run.last < seq)).copied().filter(|run| run.first <= seq)
    }

    /// Where the messages of a day are, in order and apart. `logged` is the part of the log with that day's times.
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
pub(super) struct Calendars(Cache<RoomId, Arc<Calendar>>);

impl Default for Calendars {
    fn default() -> Self {
        let entries = |_: &RoomId, calendar: &Arc<Calendar>| {
            let spans: usize = calendar.days.values().map(Vec::len).sum();
            u32::try_from(1 + spans + calendar.runs.len()).unwrap_or(u32::MAX)
        };
        Self(Cache::builder().weigher(entries).max_capacity(ENTRIES_MAX).build())
    }
}

impl Source<'_> {
    /// The calendar of a log, brought up to its `head` as far as one page may.
    pub(super) async fn calendar(&self, log: RoomId, head: Seq) -> Result<Arc<Calendar>, Refusal> {
        let (store, known) = (self.app.store(), &self.shared.calendars.0);
        let mut calendar = known.get(&log).unwrap_or_default();
        if calendar.upto > head && read(store.events(log, Seq(calendar.upto.0 - 1), 1).await)?.is_empty() {
            // The store was restored from a backup.
            calendar = Arc::default();
        }
        for _ in 0..BATCHES_MAX {
            if calendar.is_complete(head) {
                break;
            }
            let events = read(store.events(log, calendar.upto, BATCH).await)?;
            let learning = Arc::make_mut(&mut calendar);
            events.iter().for_each(|event| learning.learn(event));
            known.insert(log, calendar.clone());
        }
        Ok(calendar)
    }

    /// The newest seq of a log before a day, found by bisection.
    pub(super) async fn last_before(&self, log: RoomId, day: Day) -> Result<Seq, Refusal> {
        let (mut low, mut high) = (0, self.head(log).await?.0);
        while low < high {
            let middle = u64::midpoint(low, high);
            let events = read(self.app.store().events(log, Seq(middle), 1).await)?;
            if events.first().is_some_and(|event| event.ts < day.begin()) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        Ok(Seq(low))
    }

    /// The last day with messages before `day`.
    pub(super) async fn day_before(
        &self,
        log: RoomId,
        calendar: &Calendar,
        day: Day,
    ) -> Result<Option<Day>, Refusal> {
        let displaced = calendar.days.range(..day).next_back().map(|(day, _)| *day);
        let window = Window::Before(self.last_before(log, day).await?.next());
        Ok(self.logged_day(log, calendar, window).await?.max(displaced))
    }

    /// The first day with messages after `day`, whose part of the log ends at `last`.
    pub(super) async fn day_after(
        &self,
        log: RoomId,
        calendar: &Calendar,
        day: Day,
        last: Seq,
    ) -> Result<Option<Day>, Refusal> {
        let displaced = calendar.days.range(day.plus(1)..).next().map(|(day, _)| *day);
        let logged = self.logged_day(log, calendar, Window::After(last)).await?.filter(|logged| *logged > day);
        Ok(logged.into_iter().chain(displaced).min())
    }

    /// The day of the nearest message in a window that is not displaced.
    pub(super) async fn logged_day(
        &self,
        log: RoomId,
        calendar: &Calendar,
        window: Window,
    ) -> Result<Option<Day>, Refusal> {
        let mut found = read(self.app.store().messages(log, window, 1).await)?.messages.pop();
        if let Some(run) = found.as_ref().and_then(|state| calendar.run_at(state.seq)) {
            let is_forward = matches!(window, Window::After(_));
            let beyond = if is_forward { Window::After(run.last) } else { Window::Before(run.first) };
            found = read(self.app.store().messages(log, beyond, 1).await)?.messages.pop();
        }
        Ok(found.map(|state| Day::of(state.ts)))
    }
}
