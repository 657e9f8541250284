//! What operators do with stored jobs.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::EntryId,
};
use hubbub_storage::{OrUnavailable as _, jobs::Job};

use crate::{
    handle::Jobs,
    status::{JobInfo, JobState},
};

/// Tries at changing a job that nodes keep leasing and releasing.
const TRIES_MAX: usize = 5;

fn busy() -> Refusal {
    Refusal::new(ErrorCode::Busy, "nodes keep changing this job: try again").after_ms(1_000)
}

impl Jobs {
    /// Up to `limit` stored jobs after `after`, oldest first; optionally only those of one kind.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn list(
        &self,
        kind: Option<&str>,
        after: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<JobInfo>, Refusal> {
        let found = self.0.store.jobs(kind, after, limit).await.or_unavailable()?;
        Ok(found.into_iter().map(|job| JobInfo::of(job, self.now())).collect())
    }

    async fn find(&self, id: EntryId) -> Result<Job, Refusal> {
        self.0.store.job(id).await.or_unavailable()?.ok_or_else(|| Refusal::not_found("job"))
    }

    /// Makes a job due now, unless it is running. One that was given up begins anew.
    ///
    /// # Errors
    /// `not_found`, `busy`, `unavailable`.
    pub async fn retry(&self, id: EntryId) -> Result<JobInfo, Refusal> {
        for _ in 0..TRIES_MAX {
            let (job, now) = (self.find(id).await?, self.now());
            let shown = JobInfo::of(job.clone(), now);
            if shown.state == JobState::Running {
                return Ok(shown);
            }
            let (version, since) = (job.version, job.due_at.map_or(now, |_| job.since.min(now)));
            let due = Job { since, due_at: Some(now), node: None, attempts: 0, version: version + 1, ..job };
            if self.0.store.update_job(&due, version).await.or_unavailable()? {
                self.wake(&due.kind);
                return Ok(JobInfo::of(due, now));
            }
        }
        Err(busy())
    }

    /// Deletes a job, and returns it as it was. A running attempt ends within a few seconds.
    ///
    /// # Errors
    /// `not_found`, `conflict` for a periodic job, `busy`, `unavailable`.
    pub async fn cancel(&self, id: EntryId) -> Result<JobInfo, Refusal> {
        for _ in 0..TRIES_MAX {
            let job = self.find(id).await?;
            if job.is_periodic {
                let message = "a periodic job cannot be cancelled: its feature is turned off in the configuration";
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
            if self.0.store.delete_job(id, job.version).await.or_unavailable()? {
                return Ok(JobInfo::of(job, self.now()));
            }
        }
        Err(busy())
    }
}
