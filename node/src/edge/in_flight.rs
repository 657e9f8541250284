//! Bounds and times the unanswered requests of one connection.
//!
//! # Invariants
//!
//! * At most [`IN_FLIGHT_MAX`] are in flight.
//! * A connection with no requests in flight allocates no memory for them.

use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering},
};

use hubbub_actors::meter::Stamp;
use hubbub_app::meters::{EdgeMeters, OpRow};
use hubbub_protocol::{frame::Frame, limits::IN_FLIGHT_MAX};
use parking_lot::Mutex;

#[derive(Debug, Clone, Copy)]
struct PendingRequest {
    id: u32,
    row: OpRow,
    since: Stamp,
}

/// Counts and times the requests in flight.
#[derive(Debug)]
pub struct InFlight {
    count: AtomicUsize,
    /// In order of arrival. Two requests with the same id may have their times mixed up.
    pending: Mutex<Vec<PendingRequest>>,
    meters: Arc<EdgeMeters>,
}

impl InFlight {
    #[must_use]
    pub const fn new(meters: Arc<EdgeMeters>) -> Self {
        Self { count: AtomicUsize::new(0), pending: Mutex::new(Vec::new()), meters }
    }

    #[must_use]
    pub fn meters(&self) -> &EdgeMeters {
        &self.meters
    }

    /// Counts a request; `false` when there are too many.
    pub fn begin(&self, id: u32, row: OpRow) -> bool {
        if self.count.fetch_add(1, Ordering::AcqRel) >= IN_FLIGHT_MAX {
            self.count.fetch_sub(1, Ordering::AcqRel);
            return false;
        }
        let since = self.meters.times.stamp();
        if !since.is_none() {
            self.pending.lock().push(PendingRequest { id, row, since });
        }
        true
    }

    /// Marks the request that `answer` replies to as done.
    pub fn end(&self, answer: &Frame) {
        self.count.fetch_sub(1, Ordering::AcqRel);
        let Some(answers) = answer.answers().filter(|_| self.meters.times.is_on()) else { return };
        let begun = {
            let mut pending = self.pending.lock();
            let begun = pending.iter().position(|pending| pending.id == answers.re).map(|at| pending.remove(at));
            if pending.is_empty() {
                *pending = Vec::new();
            }
            begun
        };
        if let Some(PendingRequest { row, since, .. }) = begun {
            self.meters.observe_answer(row, since, answers.refused);
            tracing::trace!(op = row.name(), refused = ?answers.refused, "a request was answered");
        }
    }
}

#[cfg(test)]
mod tests {
    use hubbub_actors::meter::Meters;
    use hubbub_protocol::{
        error::{ErrorCode, Refusal},
        op::Op,
    };

    use super::*;

    fn in_flight(on: bool) -> InFlight {
        InFlight::new(EdgeMeters::new(Arc::new(Meters::new(on))))
    }

    #[test]
    fn slots_are_bounded_and_freed_by_responses() {
        for on in [true, false] {
            let (in_flight, row) = (in_flight(on), OpRow::of::<()>(&Ok(Op::Heartbeat)));
            let begin = |id: usize| in_flight.begin(u32::try_from(id).expect("few"), row);
            assert!((0..IN_FLIGHT_MAX).all(begin));
            assert!(!begin(IN_FLIGHT_MAX));
            in_flight.end(&Frame::ok(3, &()));
            assert!(begin(IN_FLIGHT_MAX) && !begin(IN_FLIGHT_MAX));
        }
    }

    #[test]
    fn response_is_metered_under_its_request() {
        let in_flight = in_flight(true);
        in_flight.begin(1, OpRow::of::<()>(&Ok(Op::Heartbeat)));
        in_flight.begin(2, OpRow::of(&Err(())));
        in_flight.end(&Frame::refused(2, &Refusal::new(ErrorCode::BadRequest, "no")));
        in_flight.end(&Frame::ok(1, &()));
        let answered = |name: &str| {
            let row = hubbub_app::meters::op_names().position(|known| known == name).expect("a row");
            let meter = &in_flight.meters.ops[row];
            let refused = meter.refusals.iter().map(|count| count.load(Ordering::Relaxed)).sum::<u64>();
            (meter.duration.counts().iter().sum::<u64>(), refused)
        };
        assert_eq!((answered("heartbeat"), answered("invalid")), ((1, 0), (1, 1)));
        assert_eq!(in_flight.pending.lock().capacity(), 0, "nothing in flight, nothing held");
    }
}
