//! [`JobStore`] in memory.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hubbub_protocol::{ids::EntryId, time::Timestamp};

use super::{MemStore, metadata::Metadata};
use crate::{
    error::StoreError,
    jobs::{self, Backlog, Job, JobStore, Lease},
};

/// The rows that `lease` takes, with the time that `due_at` points to moved to its end.
pub(super) fn lease<'a, T: Clone + 'a>(
    rows: impl Iterator<Item = &'a mut T>,
    due_at: fn(&mut T) -> &mut Option<Timestamp>,
    lease: Lease,
) -> Vec<T> {
    let mut due: Vec<_> = rows.filter_map(|row| Some(((*due_at(row))?, row))).collect();
    due.retain(|(at, _)| *at > lease.after && *at <= lease.now);
    due.sort_by_key(|(at, _)| *at);
    let take = |(_, row): (Timestamp, &mut T)| {
        *due_at(row) = Some(lease.until);
        row.clone()
    };
    due.into_iter().take(lease.limit).map(take).collect()
}

fn is_due(job: &Job, kind: &str, now: Timestamp) -> bool {
    job.kind == kind && job.due_at.is_some_and(|at| at <= now)
}

impl Metadata {
    /// The times at which the rows of the subjects' own queues are due.
    fn queues(&self) -> [(&'static str, Vec<Timestamp>); 5] {
        [
            (jobs::PROCESS_FILE, self.files.files.values().filter_map(|file| file.due_at).collect()),
            (jobs::REMINDER, self.saved.values().filter_map(|(_, due_at)| *due_at).collect()),
            (jobs::SCHEDULED_MESSAGE, self.scheduled.values().filter_map(|one| one.due_at).collect()),
            (jobs::WEB_PUSH, self.notifications.values().filter_map(|one| one.push_at).collect()),
            (jobs::WEBHOOK_DELIVERY, self.deliveries.values().filter_map(|one| one.due_at).collect()),
        ]
    }
}

#[async_trait]
impl JobStore for MemStore {
    async fn job(&self, id: EntryId) -> Result<Option<Job>, StoreError> {
        Ok(self.read("jobs").await?.metadata.jobs.get(&id).cloned())
    }

    async fn job_by_key(&self, kind: &str, key: &str) -> Result<Option<Job>, StoreError> {
        Ok(self.read("jobs").await?.metadata.job_by_key(kind, key).cloned())
    }

    async fn jobs(&self, kind: Option<&str>, after: Option<EntryId>, limit: usize) -> Result<Vec<Job>, StoreError> {
        let all = &self.read("jobs").await?.metadata.jobs;
        let matching = all.values().filter(|job| Some(job.id) > after && kind.is_none_or(|kind| job.kind == kind));
        Ok(matching.take(limit).cloned().collect())
    }

    async fn job_count(&self, kind: &str) -> Result<u64, StoreError> {
        let all = &self.read("jobs").await?.metadata.jobs;
        Ok(all.values().filter(|job| job.kind == kind && job.due_at.is_some()).count() as u64)
    }

    async fn due_job_kinds(&self, kinds: &[String], now: Timestamp) -> Result<Vec<String>, StoreError> {
        let all = &self.read("jobs").await?.metadata.jobs;
        Ok(kinds.iter().filter(|kind| all.values().any(|job| is_due(job, kind, now))).cloned().collect())
    }

    async fn due_jobs(&self, kind: &str, now: Timestamp, limit: usize) -> Result<Vec<Job>, StoreError> {
        let all = &self.read("jobs").await?.metadata.jobs;
        let mut due: Vec<Job> = all.values().filter(|job| is_due(job, kind, now)).cloned().collect();
        due.sort_by_key(|job| job.due_at);
        due.truncate(limit);
        Ok(due)
    }

    async fn update_job(&self, job: &Job, version: u64) -> Result<bool, StoreError> {
        let all = &mut self.write("a job").await?.metadata.jobs;
        let stored = all.get_mut(&job.id).filter(|stored| stored.version == version);
        Ok(stored.map(|stored| stored.clone_from(job)).is_some())
    }

    async fn delete_job(&self, id: EntryId, version: u64) -> Result<bool, StoreError> {
        let all = &mut self.write("a job").await?.metadata.jobs;
        Ok(all.extract_if(id..=id, |_, job| job.version == version).count() > 0)
    }

    async fn backlogs(&self, now: Timestamp) -> Result<Vec<Backlog>, StoreError> {
        let (metadata, mut of_jobs) = (&self.read("jobs").await?.metadata, BTreeMap::new());
        for job in metadata.jobs.values() {
            let (kind, periodic_key) = (job.kind.clone(), job.is_periodic.then(|| job.key.clone()));
            let backlog = of_jobs.entry((kind.clone(), periodic_key.clone()));
            let backlog = backlog.or_insert(Backlog { kind, periodic_key, ..Backlog::default() });
            if job.due_at.is_none() {
                backlog.given_up += 1;
            } else if job.since <= now {
                backlog.waiting += 1;
                backlog.oldest = Some(backlog.oldest.map_or(job.since, |oldest| oldest.min(job.since)));
                backlog.error = backlog.error.take().max(job.error.clone());
            }
        }
        let of_queues = metadata.queues().map(|(kind, mut times)| {
            times.retain(|at| *at <= now);
            let (waiting, oldest) = (times.len() as u64, times.into_iter().min());
            Backlog { kind: kind.to_owned(), waiting, oldest, ..Backlog::default() }
        });
        Ok(of_jobs.into_values().chain(of_queues).collect())
    }

    async fn prune_jobs(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let is_old = |job: &Job| job.since < before && job.due_at.is_none_or(|at| job.is_periodic && at < before);
        Ok(self.write("jobs").await?.metadata.jobs.extract_if(.., |_, job| is_old(job)).take(limit).count() as u64)
    }
}
