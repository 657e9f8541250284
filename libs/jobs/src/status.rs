//! What operators see of kinds and of single jobs.

use std::collections::BTreeMap;

use hubbub_protocol::{
    ids::{EntryId, NodeId},
    time::Timestamp,
};
use hubbub_storage::{StoreError, jobs::Job};
use serde::{Deserialize, Serialize};

use crate::{handle::Jobs, kind::Shape};

/// One kind of background work.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = JobKind))]
pub struct KindStatus {
    /// Its name.
    pub kind: String,
    /// How the responding node runs it; null if that node does not.
    pub shape: Option<Shape>,
    /// What is due and not done in the cluster; for a follower of the log, the events that this node is behind.
    pub waiting: u64,
    /// For how many seconds the oldest of that has waited.
    pub oldest_s: u64,
    /// Stored jobs that were given up, and can be retried.
    pub given_up: u64,
    /// Why it is failing, if it is.
    pub error: Option<String>,
    /// What the responding node has finished since it started.
    pub done_total: u64,
    /// Its failed attempts since then.
    pub failed_total: u64,
    /// What it has given up since then.
    pub given_up_total: u64,
}

/// The state of a stored job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum JobState {
    /// A periodic job between two runs.
    Scheduled,
    /// It is due, and waits for a node.
    Waiting,
    /// A node is making an attempt.
    Running,
    /// An attempt has failed, and another will follow.
    Retrying,
    /// No attempt follows unless an operator asks for one.
    GivenUp,
}

/// A stored job, without its payload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = Job))]
pub struct JobInfo {
    /// Its id.
    pub id: EntryId,
    /// Its kind.
    pub kind: String,
    /// Its state.
    pub state: JobState,
    /// Whether it runs at intervals. Such a job cannot be cancelled.
    pub periodic: bool,
    /// When its first attempt was or is due.
    pub since: Timestamp,
    /// When its next attempt is due.
    pub next_at: Option<Timestamp>,
    /// The node that is running it.
    pub node: Option<NodeId>,
    /// Attempts so far.
    pub attempts: u32,
    /// Why the last attempt failed.
    pub error: Option<String>,
}

impl JobInfo {
    pub(crate) fn of(job: Job, now: Timestamp) -> Self {
        let Job { id, kind, is_periodic, since, due_at, node, attempts, error, .. } = job;
        let node = node.filter(|_| due_at > Some(now));
        let state = match due_at {
            None => JobState::GivenUp,
            Some(_) if node.is_some() => JobState::Running,
            Some(_) if error.is_some() => JobState::Retrying,
            Some(at) if at > now => JobState::Scheduled,
            Some(_) => JobState::Waiting,
        };
        let next_at = due_at.filter(|_| node.is_none());
        Self { id, kind, state, periodic: is_periodic, since, next_at, node, attempts, error }
    }
}

impl Jobs {
    /// The status of every kind, by name.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    pub async fn read_status(&self) -> Result<Vec<KindStatus>, StoreError> {
        let backlogs = self.0.store.backlogs(self.now()).await?;
        *self.0.backlogs.lock() = backlogs;
        Ok(self.last_status())
    }

    /// The same without asking the store, whose part is a few seconds old while a runner runs.
    #[must_use]
    pub fn last_status(&self) -> Vec<KindStatus> {
        let (mut kinds, mut periodic_keys, now) = (BTreeMap::new(), BTreeMap::new(), self.now());
        for (name, meter) in self.0.meters.lock().iter() {
            let state = meter.state.lock();
            let Some(shape) = state.shape else { continue };
            let (waiting, since) = state.lag.unwrap_or((0, now));
            let status = KindStatus {
                kind: (*name).to_owned(),
                shape: Some(shape),
                waiting,
                oldest_s: now.ms_since(since) / 1_000,
                given_up: 0,
                error: state.failure().filter(|_| shape == Shape::Loop),
                done_total: state.done,
                failed_total: state.failed,
                given_up_total: state.given_up,
            };
            periodic_keys.insert(*name, state.periodic_key.clone());
            kinds.insert(status.kind.clone(), status);
        }
        for backlog in self.0.backlogs.lock().iter() {
            // A periodic job that this node does not run may be left from earlier settings.
            if backlog.periodic_key != periodic_keys.get(&*backlog.kind).cloned().flatten() {
                continue;
            }
            let unknown = || KindStatus { kind: backlog.kind.clone(), ..KindStatus::default() };
            let status = kinds.entry(backlog.kind.clone()).or_insert_with(unknown);
            (status.waiting, status.given_up) = (backlog.waiting, backlog.given_up);
            status.oldest_s = backlog.oldest.map_or(0, |oldest| now.ms_since(oldest) / 1_000);
            status.error = backlog.error.clone().or(status.error.take());
        }
        kinds.into_values().collect()
    }
}
