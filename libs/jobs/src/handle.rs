//! The handle through which services enqueue jobs and report on their work.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use hubbub_protocol::{
    ids::{EntryId, TsidGenerator},
    ports::{Clock, Placement},
    time::Timestamp,
};
use hubbub_storage::{
    Effect, ShardAppend, Store, StoreError,
    jobs::{Backlog, Job},
};
use parking_lot::{Mutex, RwLock};
use serde_json::json;

use crate::{commits::Commits, kind::Payload, meter::Meter};

/// The background work of one node. Clones share it.
#[derive(Debug, Clone)]
pub struct Jobs(pub(crate) Arc<Shared>);

#[derive(Debug)]
pub(crate) struct Shared {
    pub(crate) store: Arc<dyn Store>,
    pub(crate) placement: Arc<dyn Placement>,
    clock: Arc<dyn Clock>,
    ids: Arc<TsidGenerator>,
    pub(crate) meters: Mutex<BTreeMap<&'static str, Arc<Meter>>>,
    pub(crate) followers: RwLock<Vec<(Arc<Commits>, Arc<Meter>)>>,
    /// The jobs that this node is running. It does not lease them again, even if their lease has run out.
    pub(crate) running: Mutex<BTreeSet<EntryId>>,
    /// The backlogs last read from the store.
    pub(crate) backlogs: Mutex<Vec<Backlog>>,
}

impl Jobs {
    /// Nothing runs until a [`Runner`](crate::Runner) does.
    #[must_use]
    pub fn new(
        store: Arc<dyn Store>,
        clock: Arc<dyn Clock>,
        placement: Arc<dyn Placement>,
        ids: Arc<TsidGenerator>,
    ) -> Self {
        Self(Arc::new(Shared {
            store,
            placement,
            clock,
            ids,
            meters: Mutex::default(),
            followers: RwLock::default(),
            running: Mutex::default(),
            backlogs: Mutex::default(),
        }))
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.0.clock.now()
    }

    pub(crate) fn blank_job(&self, kind: &str, payload: String) -> Job {
        let now = self.now();
        Job::new(EntryId::from_raw(self.0.ids.next(u64::try_from(now.0).unwrap_or(0))), kind, payload, now)
    }

    /// The meter of a kind.
    #[must_use]
    pub fn meter(&self, kind: &'static str) -> Arc<Meter> {
        self.0.meters.lock().entry(kind).or_insert_with(|| Arc::new(Meter::new(kind))).clone()
    }

    /// Makes this node look for work of a kind now.
    pub fn wake(&self, kind: &str) {
        if let Some(meter) = self.0.meters.lock().get(kind) {
            meter.wake();
        }
    }

    /// A job that is due now. Store it with its cause, as an [`Effect::AddJob`], or else with [`Jobs::enqueue`].
    #[must_use]
    pub fn job<P: Payload>(&self, payload: &P) -> Job {
        self.blank_job(P::QUEUE.name, json!(payload).to_string())
    }

    /// Stores jobs that have no other cause in the store, all or none.
    ///
    /// # Errors
    /// [`StoreError::Write`].
    pub async fn enqueue(&self, jobs: Vec<Job>) -> Result<(), StoreError> {
        let effects: Vec<Effect> = jobs.into_iter().map(Box::new).map(Effect::AddJob).collect();
        if !effects.is_empty() {
            self.0.store.apply(&effects).await?;
        }
        self.wake_for(&effects);
        Ok(())
    }

    /// Takes note of an append that this node has committed: wakes the followers, and the queues of its jobs.
    pub fn committed(&self, part: &ShardAppend) {
        for (commits, meter) in self.0.followers.read().iter() {
            commits.add(part);
            meter.wake();
        }
        self.wake_for(&part.effects);
    }

    fn wake_for(&self, effects: &[Effect]) {
        for effect in effects {
            if let Effect::AddJob(job) = effect {
                self.wake(&job.kind);
            }
        }
    }
}
