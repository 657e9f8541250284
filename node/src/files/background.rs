//! The node's work on files that no request waits for.

use std::{sync::Arc, time::Duration};

use hubbub_protocol::{error::Refusal, shard::ShardId};
use hubbub_storage::files::File;
use tokio::time::{sleep, timeout};

use super::{Files, stored, sweeping::RemoveUnused};

/// How often the store is asked for files that are due, and for what other nodes have changed.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// The shortest pause between two rounds, so that a rush of uploads shares them.
const PAUSE: Duration = Duration::from_millis(50);

const REMOVALS_EVERY: Duration = Duration::from_secs(60);
const SWEEP_EVERY: Duration = Duration::from_secs(3_600);

impl Files {
    /// Continues files that are due, tells rooms of their states, and sweeps. It never returns, and may be dropped at
    /// any time.
    pub async fn run(self: &Arc<Self>) {
        let rounds = async {
            loop {
                if let Err(refusal) = self.round().await {
                    tracing::debug!(%refusal, "files are delayed");
                }
                sleep(PAUSE).await;
                // Either way there is another round.
                let _ = timeout(LOOK_EVERY, self.has_work.notified()).await;
            }
        };
        tokio::join!(rounds, self.sweep());
    }

    /// Begins work on the files that are due, and tells this node's rooms what has changed.
    ///
    /// # Errors
    /// `busy`, `unavailable`.
    pub async fn round(self: &Arc<Self>) -> Result<(), Refusal> {
        // An upload in another node's own folder is not here.
        let room = if self.is_unshared() { 0 } else { self.jobs.available_permits() };
        for file in stored(self.store().due_files(self.hub.now(), room).await)? {
            let (Some(seen), Ok(permit)) = (file.due_at, self.jobs.clone().try_acquire_owned()) else { break };
            let until = self.lease_end();
            if stored(self.store().lease_file(file.id(), seen, until).await)? {
                self.spawn_work(File { due_at: Some(until), ..file }, permit);
            }
        }
        self.hub.rooms().announce_files().await
    }

    async fn sweep(&self) {
        let rounds_between = SWEEP_EVERY.min(self.settings.unused_for).as_secs() / REMOVALS_EVERY.as_secs();
        for round in 0_u64.. {
            sleep(REMOVALS_EVERY).await;
            let is_due = round % rounds_between.max(1) == 0;
            if is_due {
                self.remove_temporary_files().await;
            }
            if self.placement.ownership(ShardId(0)).owner != self.placement.this_node() || self.is_unshared() {
                continue;
            }
            let mut swept = self.finish_removals().await;
            if is_due {
                swept = swept.and(self.remove_unused(RemoveUnused::default()).await.map(drop));
            }
            if let Err(refusal) = swept {
                tracing::debug!(%refusal, "unused files are left for the next sweep");
            }
        }
    }
}
