//! Accumulates one actor's cost between reports, without a lock.
//!
//! An actor whose last report is [`REPORT_INTERVAL`] ago reports at once, so a quiet room needs no timer; a busy one
//! has one timer a second. What is left is reported when the actor ends.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use hubbub_protocol::ids::RoomId;

use super::{HotRooms, cost::Cost};

/// Minimum interval between reports of one actor: 10,000 busy rooms make 20,000 a second, 0.2 µs each.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct CostCounter {
    hot: Arc<HotRooms>,
    room: RoomId,
    cost: Cost,
    reported_at: Option<Instant>,
    timer: bool,
}

impl CostCounter {
    pub(crate) fn new(hot: &Arc<HotRooms>, room: RoomId) -> Self {
        Self { hot: hot.clone(), room, cost: Cost::default(), reported_at: None, timer: false }
    }

    /// Records relay work from `begun` until now.
    pub(crate) fn worked(&mut self, begun: Instant) {
        self.cost.cpu_ns += u64::try_from(begun.elapsed().as_nanos()).unwrap_or(u64::MAX);
    }

    /// Records work of the room's actor from `begun` until now.
    pub(crate) fn ordered(&mut self, begun: Instant) {
        let before = self.cost.cpu_ns;
        self.worked(begun);
        self.cost.ordering_ns += self.cost.cpu_ns - before;
    }

    pub(crate) fn committed(&mut self, events: usize) {
        self.cost.events += events as u64;
    }

    /// Records the delivery of events totalling `bytes` to each of `followers`.
    pub(crate) fn delivered(&mut self, events: usize, bytes: usize, followers: usize) {
        self.cost.deliveries += (events * followers) as u64;
        self.cost.bytes += (bytes * followers) as u64;
    }

    /// Reports if due. Otherwise returns the delay before calling [`CostCounter::timer_fired`], unless a timer is
    /// already running.
    pub(crate) fn report(&mut self) -> Option<Duration> {
        if self.cost == Cost::default() || self.timer {
            return None;
        }
        let now = Instant::now();
        let since = self.reported_at.map(|at| now.saturating_duration_since(at));
        match since.and_then(|since| REPORT_INTERVAL.checked_sub(since)).filter(|wait| !wait.is_zero()) {
            Some(wait) => {
                self.timer = true;
                Some(wait)
            }
            None => {
                self.reported_at = Some(now);
                self.hot.add(self.room, std::mem::take(&mut self.cost), now);
                None
            }
        }
    }

    pub(crate) fn timer_fired(&mut self) {
        self.timer = false;
        self.reported_at = None;
        // The report is due, so no new timer is needed.
        self.report();
    }
}

impl Drop for CostCounter {
    fn drop(&mut self) {
        if self.cost != Cost::default() {
            self.hot.add(self.room, self.cost, Instant::now());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::hot::Measure;

    const ROOM: RoomId = RoomId::from_raw(7);

    fn told(hot: &HotRooms) -> u64 {
        hot.report(Measure::Deliveries, Instant::now()).total.deliveries
    }

    #[test]
    fn first_cost_is_reported_immediately_and_later_costs_batched() {
        let hot = Arc::new(HotRooms::new(Instant::now(), Arc::default()));
        let mut counter = CostCounter::new(&hot, ROOM);
        assert_eq!(counter.report(), None, "there is nothing to report");
        counter.delivered(2, 300, 10);
        assert_eq!((counter.report(), told(&hot)), (None, 20));
        counter.delivered(1, 100, 10);
        let wait = counter.report().expect("the batch lingers");
        assert!(wait <= REPORT_INTERVAL && wait > REPORT_INTERVAL / 2, "{wait:?}");
        counter.delivered(1, 100, 10);
        assert_eq!((counter.report(), told(&hot)), (None, 20), "one timer is enough");
        counter.timer_fired();
        assert_eq!(told(&hot), 40);
        let report = hot.report(Measure::Bytes, Instant::now());
        assert_eq!(report.rooms[0].cost.bytes, 3_000 + 1_000 + 1_000);
    }

    #[test]
    fn unreported_cost_is_flushed_on_drop() {
        let hot = Arc::new(HotRooms::new(Instant::now(), Arc::default()));
        let mut counter = CostCounter::new(&hot, ROOM);
        counter.delivered(1, 1, 1);
        counter.report();
        counter.delivered(1, 1, 4);
        counter.committed(3);
        counter.worked(Instant::now());
        drop(counter);
        let total = hot.report(Measure::Cpu, Instant::now()).total;
        assert_eq!((total.deliveries, total.events), (5, 3));
        assert!(total.cpu_ns > 0, "CPU time was recorded");
    }
}
