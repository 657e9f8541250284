//! What one node knows about one kind of work: its counts, its last failure, and how to wake it.

use std::{fmt::Display, time::Duration};

use hubbub_protocol::time::Timestamp;
use parking_lot::Mutex;
use tokio::{sync::Notify, time::Instant};

use crate::kind::Shape;

/// A loop is reported as failing after this time; a shard that moves or a store that restarts takes less.
const FAILING_AFTER: Duration = Duration::from_secs(30);
/// How long the failure of an item is reported, unless another item succeeds.
const FAILURE_SHOWN_FOR: Duration = Duration::from_mins(15);
/// Failures of one kind are logged at most so often.
const LOGGED_EVERY: Duration = Duration::from_mins(1);

/// See the module. A loop reports the outcome of its items here; the runner reports everything else.
#[derive(Debug)]
pub struct Meter {
    name: &'static str,
    pub(crate) wake: Notify,
    pub(crate) state: Mutex<State>,
}

#[derive(Debug, Default)]
pub(crate) struct State {
    /// None until a runner has registered the kind.
    pub(crate) shape: Option<Shape>,
    pub(crate) periodic_key: Option<String>,
    pub(crate) done: u64,
    pub(crate) failed: u64,
    pub(crate) given_up: u64,
    /// The events that a follower is behind, and since when it is.
    pub(crate) lag: Option<(u64, Timestamp)>,
    item_failure: Option<(Instant, String)>,
    /// With the time of the first of the failures in a row.
    round_failure: Option<(Instant, String)>,
    logged_at: Option<Instant>,
}

impl State {
    /// Why a loop needs attention, if it does.
    pub(crate) fn failure(&self) -> Option<String> {
        let round = self.round_failure.as_ref().filter(|(since, _)| since.elapsed() >= FAILING_AFTER);
        let item = self.item_failure.as_ref().filter(|(at, _)| at.elapsed() < FAILURE_SHOWN_FOR);
        round.or(item).map(|(_, why)| why.clone())
    }

    fn log(&mut self, kind: &str, why: &str, is_lasting: bool) {
        if is_lasting && self.logged_at.is_none_or(|at| at.elapsed() >= LOGGED_EVERY) {
            self.logged_at = Some(Instant::now());
            tracing::warn!("the job `{kind}` has failed, and is tried again: {why}");
        } else {
            tracing::debug!("the job `{kind}` has failed, and is tried again: {why}");
        }
    }
}

impl Meter {
    pub(crate) fn new(name: &'static str) -> Self {
        Self { name, wake: Notify::new(), state: Mutex::default() }
    }

    /// Ends the pause of this kind on this node, since there is work.
    pub fn wake(&self) {
        self.wake.notify_one();
    }

    /// Counts items that are done.
    pub fn done(&self, count: usize) {
        let mut state = self.state.lock();
        state.done += count as u64;
        state.item_failure.take_if(|_| count > 0);
    }

    /// Counts a failed attempt at an item that will be tried again.
    pub fn failed(&self, why: &dyn Display) {
        let (mut state, why) = (self.state.lock(), why.to_string());
        state.log(self.name, &why, true);
        (state.failed, state.item_failure) = (state.failed + 1, Some((Instant::now(), why)));
    }

    /// Counts the last failed attempt at an item.
    pub fn given_up(&self, why: &dyn Display) {
        tracing::warn!("a job `{}` is given up: {why}", self.name);
        let mut state = self.state.lock();
        (state.failed, state.given_up) = (state.failed + 1, state.given_up + 1);
        state.item_failure = Some((Instant::now(), why.to_string()));
    }

    /// Reports how many events a follower is behind at `now`.
    pub fn set_lag(&self, events: u64, now: Timestamp) {
        let lag = &mut self.state.lock().lag;
        *lag = (events > 0).then(|| (events, lag.map_or(now, |(_, since)| since)));
    }

    pub(crate) fn round_succeeded(&self) {
        self.state.lock().round_failure = None;
    }

    pub(crate) fn round_failed(&self, why: &dyn Display) {
        let (mut state, why) = (self.state.lock(), why.to_string());
        let since = state.round_failure.as_ref().map_or_else(Instant::now, |(since, _)| *since);
        state.log(self.name, &why, since.elapsed() >= FAILING_AFTER);
        (state.failed, state.round_failure) = (state.failed + 1, Some((since, why)));
    }
}
