//! Finds a day's messages using the room's calendar.

use std::sync::Arc;

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq},
};
use hubbub_storage::Window;

use super::{calendar::Calendar, day::Day, facts::read, source::Source};

/// Events read at once.
const BATCH: usize = 2_000;

/// Batches read per page. The next page continues a longer log; until then its later imports are missing.
const BATCHES_MAX: usize = 100;

impl Source<'_> {
    /// A log's calendar, advanced towards its `head` within one page's budget.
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
