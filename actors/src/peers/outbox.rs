//! Reports of users that wait to be sent to other nodes; [`super::reports`] sends them.

use std::collections::{BTreeMap, HashMap};

use hubbub_protocol::ids::{NodeId, UserId};
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::wire::Report;

/// Reports in one message: at most 450 KB, as a user's line has at most 128 characters and an emoji 66.
const BATCH_MAX: usize = 512;

/// At most one report is queued per node, user and kind.
type Key = (UserId, bool);

impl Report {
    const fn key(&self, user: UserId) -> Key {
        (user, matches!(self, Self::OfNode(..)))
    }
}

#[derive(Debug, Default)]
struct Waiting {
    reports: BTreeMap<Key, Report>,
    /// Signalled once the home acknowledges the user's reports.
    waiters: Vec<(UserId, oneshot::Sender<()>)>,
}

/// Queued reports by receiver. A node has an entry while a task is sending to it.
#[derive(Debug, Default)]
pub(crate) struct Outbox(Mutex<HashMap<NodeId, Waiting>>);

impl Outbox {
    /// Queues a report; returns whether a sending task must be started for that node.
    #[must_use]
    pub(super) fn put(&self, to: NodeId, user: UserId, report: Report) -> bool {
        let mut all = self.0.lock();
        let sending = all.contains_key(&to);
        all.entry(to).or_default().reports.insert(report.key(user), report);
        !sending
    }

    /// Signals `known` once `home` acknowledges the user's reports, or immediately if none are pending. Drops it if
    /// `home` is unreachable.
    pub(crate) fn notify_when_acked(&self, home: NodeId, user: UserId, known: oneshot::Sender<()>) {
        match self.0.lock().get_mut(&home) {
            Some(waiting) => waiting.waiters.push((user, known)),
            // The receiver may be gone.
            None => {
                let _: Result<(), ()> = known.send(());
            }
        }
    }

    /// Drops the reports for a node whose link is broken.
    pub(super) fn forget(&self, node: NodeId) {
        if let Some(waiting) = self.0.lock().get_mut(&node) {
            *waiting = Waiting::default();
        }
    }

    /// The next batch. If there is none, removes the node's entry and returns `None`.
    pub(super) fn next(&self, to: NodeId) -> Option<Vec<(UserId, Report)>> {
        let mut all = self.0.lock();
        let waiting = all.get_mut(&to)?;
        let keys: Vec<Key> = waiting.reports.keys().take(BATCH_MAX).copied().collect();
        if keys.is_empty() {
            let done = all.remove(&to);
            for (_, known) in done.into_iter().flat_map(|done| done.waiters) {
                let _: Result<(), ()> = known.send(());
            }
            return None;
        }
        let taken = keys.into_iter().filter_map(|key| waiting.reports.remove(&key).map(|report| (key.0, report)));
        Some(taken.collect())
    }

    /// Requeues unacknowledged reports, unless newer ones are queued.
    pub(super) fn put_back(&self, to: NodeId, reports: impl IntoIterator<Item = (UserId, Report)>) {
        if let Some(waiting) = self.0.lock().get_mut(&to) {
            for (user, report) in reports {
                waiting.reports.entry(report.key(user)).or_insert(report);
            }
        }
    }

    /// Signals the waiters whose users have no pending reports.
    pub(super) fn taken(&self, to: NodeId) {
        if let Some(waiting) = self.0.lock().get_mut(&to) {
            let (later, now) = std::mem::take(&mut waiting.waiters)
                .into_iter()
                .partition(|(user, _)| waiting.reports.contains_key(&(*user, true)));
            waiting.waiters = later;
            for (_, known) in now {
                let _: Result<(), ()> = known.send(());
            }
        }
    }
}
