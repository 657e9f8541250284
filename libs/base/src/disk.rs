//! Free space on the disk of the data directory: operators are warned before sends fail.

use std::{
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use hubbub_jobs::Runner;
use rustix::fs::statvfs;

use crate::config::{StoreConfig, units};

/// How often the free space is checked for the log.
const POLL_INTERVAL: Duration = Duration::from_secs(30);

/// Free space on the disk of `path`. Some file systems do not report it.
#[must_use]
pub fn free_bytes(path: &Path) -> Option<u64> {
    let stat = statvfs(path).ok()?;
    Some(stat.f_bavail.saturating_mul(stat.f_frsize))
}

/// The disk of the data directory.
#[derive(Debug, Clone)]
pub struct Disk {
    /// The data directory.
    pub path: PathBuf,
    /// Free bytes below which a warning is given.
    pub space_min_bytes: u64,
}

impl Disk {
    /// The disk of `data_dir`.
    #[must_use]
    pub fn of(data_dir: &Path, config: &StoreConfig) -> Self {
        Self { path: data_dir.to_owned(), space_min_bytes: config.space_min.0 }
    }

    /// A warning when too little space is free.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        let free_bytes = free_bytes(&self.path)?;
        (free_bytes < self.space_min_bytes).then(|| {
            format!(
                "the disk of {} has {} left, less than `store.space_min` ({}): free up space",
                self.path.display(),
                units::of_size(free_bytes),
                units::of_size(self.space_min_bytes),
            )
        })
    }

    /// Logs when space becomes scarce, and when there is enough again.
    pub fn register_jobs(self, runner: &mut Runner) {
        runner.repeat("watch_disk", &(self, Arc::<AtomicBool>::default()), |(disk, was_scarce)| async move {
            let warning = disk.warning();
            match (&warning, was_scarce.swap(warning.is_some(), Ordering::Relaxed)) {
                (Some(warning), false) => tracing::warn!("{warning}"),
                (None, true) => tracing::info!("the disk of {} has room again", disk.path.display()),
                _ => {}
            }
            Ok(POLL_INTERVAL)
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn low_space_warning_names_directory_and_key() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let disk = |space_min_bytes| Disk { path: folder.path().to_owned(), space_min_bytes };
        assert_eq!(disk(0).warning(), None);
        let warning = disk(u64::MAX).warning().expect("no disk is that large");
        assert!(warning.contains("store.space_min"), "{warning}");
        assert!(warning.contains(&folder.path().display().to_string()), "{warning}");
    }
}
