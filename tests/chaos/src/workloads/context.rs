//! The context passed to each workload.

use std::sync::{
    Arc,
    atomic::{AtomicU32, Ordering},
};

use tokio::sync::watch;

use crate::{api::Community, shared::Shared, site::receivers::Receivers, wait::sleep_ms};

/// Seconds in which everything must have converged after the last fault: twice the longest lease of a job.
pub(crate) const CONVERGENCE_TIMEOUT_S: u64 = 120;

/// Turns after the last fault, so that even a short round checks something.
const LAST_TURNS: u32 = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phase {
    Faults,
    Healed,
}

pub(crate) struct Context {
    pub(crate) community: Community,
    pub(crate) shared: Arc<Shared>,
    pub(crate) receivers: Arc<Receivers>,
    pub(crate) phase: watch::Receiver<Phase>,
    /// By how much pauses are longer than at the full rate.
    pub(crate) slowdown: u64,
    pub(crate) last_turns: AtomicU32,
}

impl Context {
    /// Pauses for about `milliseconds`, and says whether to take another turn.
    pub(crate) async fn goes_on(&self, milliseconds: u64) -> bool {
        sleep_ms(rand::random_range(milliseconds / 2..milliseconds * 3 / 2) * self.slowdown).await;
        *self.phase.borrow() == Phase::Faults || self.last_turns.fetch_add(1, Ordering::Relaxed) < LAST_TURNS
    }
}
