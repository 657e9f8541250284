//! Background jobs for files.

use std::{sync::Arc, time::Duration};

use hubbub_jobs::{JobError, Periodic, Runner};
use hubbub_protocol::error::Refusal;
use hubbub_storage::{OrUnavailable as _, files::File, jobs::PROCESS_FILE};
use tokio::time::sleep;

use super::{ANNOUNCE_FILE, Files, health::CHECK_FILE_STORAGE, sweeping::RemoveUnused};

/// How often the store is polled for due files and for other nodes' changes.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Minimum pause between rounds, so that a burst of uploads is batched.
const PAUSE: Duration = Duration::from_millis(50);

const REMOVAL_INTERVAL: Duration = Duration::from_mins(1);
const SWEEP_INTERVAL: Duration = Duration::from_hours(1);

impl Files {
    /// Registers the jobs that resume due files, announce their states, check the storage and sweep it.
    pub fn register_jobs(self: &Arc<Self>, runner: &mut Runner) {
        runner.repeat(PROCESS_FILE, self, |files| async move { pace(files.continue_due().await).await });
        runner.repeat(
            ANNOUNCE_FILE,
            self,
            |files| async move { pace(files.hub.rooms().announce_files().await).await },
        );
        runner.repeat(CHECK_FILE_STORAGE, self, |files| async move { Ok(files.check_round().await) });
        runner.repeat("mark_file_storage", self, |files| async move { files.mark_round().await });
        runner.repeat("remove_temporary_files", self, |files| async move {
            files.remove_temporary_files().await;
            Ok(SWEEP_INTERVAL)
        });
        runner.periodic(Periodic::new("remove_file_content", REMOVAL_INTERVAL), self, |files| async move {
            if !files.is_unshared() {
                files.finish_removals().await?;
            }
            Ok(None)
        });
        let every = self.settings.unused_for.clamp(REMOVAL_INTERVAL, SWEEP_INTERVAL);
        let sweep = Periodic { first: REMOVAL_INTERVAL, ..Periodic::new("remove_unused_files", every) };
        runner.periodic(sweep, self, |files| async move {
            if !files.is_unshared() {
                files.remove_unused(RemoveUnused::default()).await?;
            }
            Ok(None)
        });
    }

    /// Begins work on the files that are due.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn continue_due(self: &Arc<Self>) -> Result<(), Refusal> {
        // Without shared storage, the upload may be on another node's disk.
        let free = if self.is_unshared() { 0 } else { self.jobs.available_permits() };
        for file in self.store().due_files(self.hub.now(), free).await.or_unavailable()? {
            let (Some(seen), Ok(permit)) = (file.due_at, self.jobs.clone().try_acquire_owned()) else { break };
            let until = self.lease_end();
            if self.store().lease_file(file.id(), seen, until).await.or_unavailable()? {
                self.spawn_work(File { due_at: Some(until), ..file }, permit);
            }
        }
        Ok(())
    }
}

async fn pace(round: Result<(), Refusal>) -> Result<Duration, JobError> {
    round?;
    sleep(PAUSE).await;
    Ok(POLL_INTERVAL)
}
