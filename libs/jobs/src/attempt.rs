//! One attempt at a stored job: its lease, and what is stored about its outcome.
//!
//! # Failure
//!
//! If the node dies or the outcome cannot be stored, the lease runs out and the job is run again.

use std::{pin::pin, time::Duration};

use futures_util::future::BoxFuture;
use hubbub_protocol::ids::EntryId;
use hubbub_storage::{ErrorChain, StoreError, jobs::Job};
use hubbub_trace::{Span, SpanKind};
use tokio::sync::oneshot;

use crate::{
    error::{JobError, catch_panic},
    handle::Jobs,
    kind::{Payload, Queue, later},
};

/// How long the job of a dead node waits for another node.
const LEASE: Duration = Duration::from_secs(10);
const RENEW_INTERVAL: Duration = Duration::from_secs(3);

/// An attempt. It yields the pause until the next run if the job is periodic.
pub(crate) type Work = BoxFuture<'static, Result<Option<Duration>, JobError>>;

/// Keeps a job among those that this node is running.
struct Running<'a>(&'a Jobs, EntryId);

impl Drop for Running<'_> {
    fn drop(&mut self) {
        self.0.0.running.lock().remove(&self.1);
    }
}

impl Jobs {
    /// `job` as it is while this node makes its next attempt.
    pub(crate) fn leased(&self, job: Job) -> Job {
        let (due_at, node) = (Some(later(self.now(), LEASE)), Some(self.0.placement.this_node()));
        Job { due_at, node, attempts: job.attempts.saturating_add(1), version: job.version + 1, ..job }
    }

    /// A job whose first attempt this node is about to make, with [`Jobs::run_now`].
    #[must_use]
    pub fn leased_job<P: Payload>(&self, payload: &P) -> Job {
        self.leased(self.job(payload))
    }

    /// Stores a job from [`Jobs::leased_job`], unless its cause has, and makes its first attempt for a request that
    /// waits for the result. The attempt outlasts the request, and a runner continues after a transient failure.
    ///
    /// # Errors
    /// That of the attempt, or of storing the job.
    pub async fn run_now<P: Payload, T: Send + 'static>(
        &self,
        job: Job,
        work: impl Future<Output = Result<T, JobError>> + Send + 'static,
    ) -> Result<T, JobError> {
        let (jobs, (sender, result)) = (self.clone(), oneshot::channel());
        let attempt = tokio::spawn(async move {
            jobs.enqueue(vec![job.clone()]).await?;
            let work = async move {
                drop(sender.send(work.await?));
                Ok(None)
            };
            jobs.attempt(&P::QUEUE, job, Box::pin(work), std::future::pending()).await
        });
        let stopped = || JobError::transient("the node is stopping");
        attempt.await.map_err(|_| stopped())??;
        result.await.map_err(|_| stopped())
    }

    /// Makes an attempt at a job that this node has leased, and stores the outcome. If `interrupted` comes first, the
    /// job is left to another node.
    pub(crate) async fn attempt(
        &self,
        queue: &Queue,
        job: Job,
        work: Work,
        interrupted: impl Future<Output = ()>,
    ) -> Result<(), JobError> {
        self.0.running.lock().insert(job.id);
        let _running = Running(self, job.id);
        let span = Span::root(queue.name, SpanKind::Consumer);
        span.set_label("hubbub.job", queue.name);
        span.set_number("hubbub.attempt", job.attempts.into());
        let work = pin!(catch_panic(work));
        let outcome = tokio::select! {
            outcome = span.scope(work) => Some(outcome),
            () = interrupted => None,
            () = self.renew_lease(&job) => {
                return Err(JobError::transient("the job was cancelled, or another node has taken it over"));
            }
        };
        if matches!(outcome, Some(Err(_))) {
            span.fail("failed");
        }
        if let Err(error) = span.scope(pin!(self.conclude(queue, job, outcome.as_ref()))).await {
            tracing::debug!(error = %ErrorChain(&error), "the outcome of a job `{}` is not stored", queue.name);
        }
        outcome.map_or(Ok(()), |outcome| outcome.map(drop))
    }

    /// Renews the lease, and returns only when it is lost. While the store is unreachable, no other node can take
    /// it.
    async fn renew_lease(&self, job: &Job) {
        loop {
            tokio::time::sleep(RENEW_INTERVAL).await;
            let renewed = Job { due_at: Some(later(self.now(), LEASE)), ..job.clone() };
            if matches!(self.0.store.update_job(&renewed, job.version).await, Ok(false)) {
                return;
            }
        }
    }

    async fn conclude(
        &self,
        queue: &Queue,
        job: Job,
        outcome: Option<&Result<Option<Duration>, JobError>>,
    ) -> Result<bool, StoreError> {
        let (store, meter, now, version) = (&self.0.store, self.meter(queue.name), self.now(), job.version);
        let mut job = Job { node: None, version: version + 1, ..job };
        match outcome {
            None => (job.due_at, job.attempts) = (Some(now), job.attempts.saturating_sub(1)),
            Some(Ok(pause)) => {
                meter.done(1);
                let Some(pause) = pause else { return store.delete_job(job.id, version).await };
                let since = later(now, *pause);
                job = Job { since, due_at: Some(since), attempts: 0, error: None, ..job };
            }
            Some(Err(error)) => {
                let is_too_old = queue.give_up_after.is_some_and(|age| later(job.since, age) <= now);
                if !job.is_periodic && (error.is_permanent() || is_too_old) {
                    meter.given_up(error);
                    job.due_at = None;
                } else {
                    meter.failed(error);
                    job.due_at = Some(later(now, queue.backoff.after(job.attempts)));
                }
                job.error = Some(error.to_string());
            }
        }
        store.update_job(&job, version).await
    }
}
