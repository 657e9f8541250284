//! Applies the `[backup]` settings to each backup, whether scheduled, requested or made by `hubbub backup create`.

use std::path::Path;

use hubbub_base::{config::BackupSettings, failure::Failure};
use tokio::task::spawn_blocking;

use crate::{folder, hook, sealing::Passphrase};

/// The passphrase in `backup.passphrase_file`, if that is set.
///
/// # Errors
/// The file cannot be read, or is empty.
pub fn passphrase(settings: &BackupSettings) -> Result<Option<Passphrase>, Failure> {
    if settings.passphrase_file.is_empty() {
        return Ok(None);
    }
    let read = Passphrase::read(Path::new(&settings.passphrase_file));
    read.map(Some).map_err(|failure| failure.about("`backup.passphrase_file`"))
}

/// How many backups are kept: all, unless there is a schedule.
#[must_use]
pub fn keep(settings: &BackupSettings) -> usize {
    if settings.folder.is_empty() { usize::MAX } else { usize::from(settings.keep) }
}

/// Removes all but the newest `keep` backups from the folder of `made`, and runs `backup.command`.
///
/// # Errors
/// An old backup cannot be removed, or the command fails. The new backup stays.
pub async fn follow_up(settings: &BackupSettings, made: &Path, keep: usize) -> Result<(), Failure> {
    let file = made.to_owned();
    let pruned = spawn_blocking(move || folder::prune(file.parent().unwrap_or(&file), keep, &file)).await;
    // Run the command even if pruning failed: it may make the off-site copy.
    hook::run(&settings.command, made, settings.command_within).await?;
    pruned.map_err(|panicked| Failure::Failed(panicked.to_string()))?.map(drop)
}
