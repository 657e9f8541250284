//! What one node knows about one kind of work: its counts, its last failure, and how to wake it.

use std::{collections::BTreeMap, fmt::Display, time::Duration};

use hubbub_protocol::time::Timestamp;
use parking_lot::Mutex;
use tokio::{sync::Notify, time::Instant};

use crate::kind::Shape;

/// A loop is reported as failing after this time; a shard that moves or a store that restarts takes less.
const FAILING_AFTER: Duration = Duration::from_secs(30);
/// How long the failure of an item is reported, unless another item for the same receiver succeeds.
const FAILURE_SHOWN_FOR: Duration = Duration::from_mins(15);
/// Receivers whose last failure is kept; beyond that, the oldest failure is forgotten.
const FAILING_RECEIVERS_MAX: usize = 64;
/// Failures of one kind are logged at most so often.
const LOG_INTERVAL: Duration = Duration::from_mins(1);

/// A loop reports the outcome of its items here; the runner reports everything else.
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
    /// By receiver; under the empty name for kinds that have none.
    item_failures: BTreeMap<String, (Instant, String)>,
    /// With the time of the first of the failures in a row.
    round_failure: Option<(Instant, String)>,
    logged_at: Option<Instant>,
}

impl State {
    /// Why a loop needs attention, if it does.
    pub(crate) fn failure(&self) -> Option<String> {
        let round = self.round_failure.as_ref().filter(|(since, _)| since.elapsed() >= FAILING_AFTER);
        let item = self.item_failures.values().max().filter(|(at, _)| at.elapsed() < FAILURE_SHOWN_FOR);
        round.or(item).map(|(_, why)| why.clone())
    }

    fn item_failed(&mut self, receiver: &str, why: String) {
        self.failed += 1;
        self.item_failures.insert(receiver.to_owned(), (Instant::now(), why));
        if self.item_failures.len() > FAILING_RECEIVERS_MAX {
            let oldest = self.item_failures.values().map(|(at, _)| *at).min();
            self.item_failures.retain(|name, (at, _)| name == receiver || Some(*at) != oldest);
        }
    }

    fn log(&mut self, kind: &str, why: &str, is_lasting: bool) {
        if is_lasting && self.logged_at.is_none_or(|at| at.elapsed() >= LOG_INTERVAL) {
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
        self.receiver("").done(count);
    }

    /// Counts a failed attempt at an item that will be tried again.
    pub fn failed(&self, why: &dyn Display) {
        self.receiver("").failed(why);
    }

    /// Counts the last failed attempt at an item.
    pub fn given_up(&self, why: &dyn Display) {
        self.receiver("").given_up(why);
    }

    /// The same counts for one of several receivers, such as a webhook, whose failure no other's success clears.
    #[must_use]
    pub const fn receiver<'a>(&'a self, name: &'a str) -> ReceiverMeter<'a> {
        ReceiverMeter { meter: self, name }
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

/// See [`Meter::receiver`].
#[derive(Debug)]
pub struct ReceiverMeter<'a> {
    meter: &'a Meter,
    name: &'a str,
}

impl ReceiverMeter<'_> {
    /// As [`Meter::done`].
    pub fn done(&self, count: usize) {
        let mut state = self.meter.state.lock();
        state.done += count as u64;
        if count > 0 {
            state.item_failures.remove(self.name);
        }
    }

    /// As [`Meter::failed`].
    pub fn failed(&self, why: &dyn Display) {
        let (mut state, why) = (self.meter.state.lock(), why.to_string());
        state.log(self.meter.name, &why, true);
        state.item_failed(self.name, why);
    }

    /// As [`Meter::given_up`].
    pub fn given_up(&self, why: &dyn Display) {
        tracing::warn!("a job `{}` is given up: {why}", self.meter.name);
        let mut state = self.meter.state.lock();
        state.given_up += 1;
        state.item_failed(self.name, why.to_string());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn healthy_receiver_does_not_mask_failing_one() {
        let meter = Meter::new("webhook_delivery");
        meter.receiver("broken").failed(&"refused");
        meter.receiver("healthy").done(1);
        assert_eq!(meter.state.lock().failure().as_deref(), Some("refused"));
        meter.receiver("broken").done(1);
        assert_eq!(meter.state.lock().failure(), None);
        (0..200).for_each(|receiver| meter.receiver(&receiver.to_string()).failed(&"refused"));
        assert!(meter.state.lock().item_failures.len() <= FAILING_RECEIVERS_MAX);
    }
}
