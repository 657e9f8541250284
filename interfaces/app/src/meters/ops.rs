//! Edge counters: client requests by kind, and frames dropped for slow clients.
//!
//! # Invariants
//!
//! * The rows come from fixed lists, so no client can add one: an unknown request counts as [`INVALID`].
//! * Counting only increments a number; nothing locks or allocates.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use hubbub_actors::meter::{Histogram, Meters, Stamp};
use hubbub_protocol::{
    error::ErrorCode,
    op::{Op, OpKind},
};

/// The label for a request that could not be parsed.
pub const INVALID: &str = "invalid";
/// The number of request kinds that are counted separately.
pub const OPS: usize = OpKind::ALL.len() + 1;
/// The number of error codes that are counted separately: the server's own, plus one for any other.
pub const CODES: usize = ErrorCode::ALL.len() + 1;

/// The row under which a kind of request is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OpRow(u8);

impl OpRow {
    /// The row of a request.
    #[must_use]
    pub fn of<E>(op: &Result<Op, E>) -> Self {
        let kind = op.as_ref().ok().map(Op::kind);
        let row = OpKind::ALL.iter().position(|known| Some(*known) == kind).unwrap_or(OpKind::ALL.len());
        Self(u8::try_from(row).unwrap_or(u8::MAX))
    }
}

impl OpRow {
    #[must_use]
    pub fn name(self) -> &'static str {
        OpKind::ALL.get(usize::from(self.0)).map_or(INVALID, |kind| kind.as_str())
    }
}

/// The names of the rows.
pub fn op_names() -> impl Iterator<Item = &'static str> {
    OpKind::ALL.iter().map(|kind| kind.as_str()).chain([INVALID])
}

/// The names of the codes.
pub fn code_names() -> impl Iterator<Item = &'static str> {
    ErrorCode::ALL.iter().chain([&ErrorCode::Unknown]).map(|code| code.as_str())
}

/// Requests of one kind.
#[derive(Debug)]
pub struct OpMeter {
    /// Requests received.
    pub requests: AtomicU64,
    /// Response times.
    pub duration: Histogram,
    /// Refusals, by code.
    pub refusals: [AtomicU64; CODES],
}

impl Default for OpMeter {
    fn default() -> Self {
        Self {
            requests: AtomicU64::default(),
            duration: Histogram::default(),
            refusals: std::array::from_fn(|_| AtomicU64::default()),
        }
    }
}

/// Kinds of frames that are dropped for slow clients.
pub const LEFT_OUT: [&str; 3] = ["event", "replay", "ephemeral"];

/// The edge's meters.
#[derive(Debug)]
pub struct EdgeMeters {
    /// The clock, and delivery times.
    pub times: Arc<Meters>,
    /// By kind of request, in the order of [`op_names`].
    pub ops: [OpMeter; OPS],
    /// Frames not sent, in the order of [`LEFT_OUT`].
    pub left_out: [AtomicU64; LEFT_OUT.len()],
}

impl EdgeMeters {
    /// Creates zeroed meters that use the clock of `times`.
    #[must_use]
    pub fn new(times: Arc<Meters>) -> Arc<Self> {
        Arc::new(Self { times, ops: std::array::from_fn(|_| OpMeter::default()), left_out: Default::default() })
    }

    fn row(&self, row: OpRow) -> &OpMeter {
        &self.ops[usize::from(row.0).min(OPS - 1)]
    }

    /// Counts a received request.
    pub fn count_request(&self, row: OpRow) {
        if self.times.is_on() {
            self.row(row).requests.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Counts a refused request.
    pub fn count_refusal(&self, row: OpRow, code: ErrorCode) {
        if self.times.is_on() {
            let at = ErrorCode::ALL.iter().position(|known| *known == code).unwrap_or(CODES - 1);
            self.row(row).refusals[at].fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Records the response to a request that arrived at `since`.
    pub fn observe_answer(&self, row: OpRow, since: Stamp, refused: Option<ErrorCode>) {
        self.row(row).duration.observe(since, self.times.stamp());
        if let Some(code) = refused {
            self.count_refusal(row, code);
        }
    }

    /// Records how long a connection's task spent writing data that its socket did not accept immediately.
    pub fn observe_late_write(&self, took: Duration) {
        let ns = u64::try_from(took.as_nanos()).unwrap_or(u64::MAX);
        self.times.late_ns.fetch_add(ns, Ordering::Relaxed);
    }

    /// Counts an event dropped for one client as part of a gap.
    pub fn count_dropped(&self, is_replay: bool) {
        self.left_out[usize::from(is_replay)].fetch_add(1, Ordering::Relaxed);
    }

    /// Counts an ephemeral push dropped for one client.
    pub fn count_dropped_ephemeral(&self) {
        self.left_out[2].fetch_add(1, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_op_has_row_and_invalid_is_last() {
        assert_eq!((op_names().count(), code_names().count()), (OPS, CODES));
        assert_eq!(op_names().nth(usize::from(OpRow::of::<()>(&Ok(Op::Heartbeat)).0)), Some("heartbeat"));
        assert_eq!(op_names().nth(usize::from(OpRow::of(&Err(())).0)), Some(INVALID));
    }

    #[test]
    fn disabled_meters_count_no_requests() {
        let meters = EdgeMeters::new(Arc::new(Meters::new(false)));
        let row = OpRow::of::<()>(&Ok(Op::Heartbeat));
        meters.count_request(row);
        meters.observe_answer(row, Stamp::NONE, Some(ErrorCode::Busy));
        let counted = |count: &AtomicU64| count.load(Ordering::Relaxed);
        assert_eq!(counted(&meters.row(row).requests), 0);
        assert_eq!(meters.row(row).refusals.iter().map(counted).sum::<u64>(), 0);
    }
}
