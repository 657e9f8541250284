//! Leases and runs the stored jobs of one kind.

use std::{fmt, sync::Arc, time::Duration};

use hubbub_storage::{ErrorChain, StoreError, jobs::Job};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::{
    attempt::Work,
    handle::Jobs,
    kind::{Periodic, Queue, later},
};

/// How long a stopping node lets its attempts finish.
const STOP_TIMEOUT: Duration = Duration::from_secs(1);

pub(crate) struct Worker {
    pub(crate) jobs: Jobs,
    pub(crate) queue: Queue,
    pub(crate) periodic: Option<Periodic>,
    /// Makes the attempt for a payload.
    pub(crate) handler: Box<dyn Fn(String) -> Work + Send + Sync>,
}

impl fmt::Debug for Worker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Worker").field(&self.queue.name).finish()
    }
}

impl Worker {
    /// Makes sure that a periodic job is stored, and is due within its longest pause: a clock may have been ahead.
    /// When the node has just started, its settings may have changed, so the job is due within `first`.
    pub(crate) async fn schedule(&self, is_start: bool) -> Result<(), StoreError> {
        let Some(Periodic { name, key, first, every, backoff }) = &self.periodic else { return Ok(()) };
        let (store, now) = (&self.jobs.0.store, self.jobs.now());
        let (soon, latest) = (later(now, *first), later(now, 2 * backoff.max.max(*every)));
        let Some(job) = store.job_by_key(name, key).await? else {
            let job = self.jobs.blank_job(name, String::new());
            let job = Job { key: key.clone(), is_periodic: true, since: soon, due_at: Some(soon), ..job };
            return self.jobs.enqueue(vec![job]).await;
        };
        if job.due_at > Some(if is_start && job.node.is_none() { soon } else { latest }) {
            let (since, version) = (job.since.min(soon), job.version);
            let sooner = Job { since, due_at: Some(soon), node: None, version: version + 1, ..job };
            store.update_job(&sooner, version).await?;
        }
        Ok(())
    }

    /// Leases up to `limit` due jobs. Those that it has leased before a failure are due again when the lease ends.
    pub(crate) async fn lease(&self, limit: usize) -> Result<Vec<Job>, StoreError> {
        let (store, now, mut leased) = (&self.jobs.0.store, self.jobs.now(), Vec::new());
        let mut due = match &self.periodic {
            Some(periodic) => Vec::from_iter(store.job_by_key(periodic.name, &periodic.key).await?),
            None => store.due_jobs(self.queue.name, now, limit).await?,
        };
        due.retain(|job| job.due_at <= Some(now) && !self.jobs.0.running.lock().contains(&job.id));
        for job in due {
            let (version, job) = (job.version, self.jobs.leased(job));
            if store.update_job(&job, version).await? {
                leased.push(job);
            }
        }
        Ok(leased)
    }

    pub(crate) async fn attempt(self: Arc<Self>, job: Job, stopping: CancellationToken) {
        let interrupted = async {
            stopping.cancelled().await;
            tokio::time::sleep(STOP_TIMEOUT).await;
        };
        let work = (self.handler)(job.payload.clone());
        // A failure is stored with the job.
        drop(self.jobs.attempt(&self.queue, job, work, interrupted).await);
    }

    /// Runs jobs whenever the kind is woken, until the node stops.
    pub(crate) async fn run(self: Arc<Self>, stopping: CancellationToken) {
        let (meter, mut attempts) = (self.jobs.meter(self.queue.name), JoinSet::new());
        loop {
            tokio::select! {
                biased;
                () = stopping.cancelled() => break,
                Some(_) = attempts.join_next() => {}
                () = meter.wake.notified(), if attempts.len() < self.queue.at_once => {}
            }
            match self.lease(self.queue.at_once - attempts.len()).await {
                Ok(leased) => {
                    for job in leased {
                        attempts.spawn(self.clone().attempt(job, stopping.clone()));
                    }
                }
                Err(error) => {
                    tracing::debug!(error = %ErrorChain(&error), "no job `{}` is leased", self.queue.name)
                }
            }
        }
        // A store that does not answer must not keep the node from stopping.
        let _ = tokio::time::timeout(2 * STOP_TIMEOUT, attempts.join_all()).await;
    }
}
