//! Runs scheduled backups, and those requested by an owner or a command. A requested backup runs on the node that
//! received the request.
//!
//! In a cluster, one node at a time runs the scheduled backups: the one that made the last, unless it is down.
//! The time of the last backup is kept in the store, where all nodes read it.
//!
//! # Failure
//!
//! A failed backup is logged and retried after [`RETRY_DELAY`]; `doctor` and the metrics report a missed one.
//! Nothing here blocks the node.

use std::{path::PathBuf, time::Duration};

use hubbub_backup::{
    routine,
    sealing::Passphrase,
    status::{BackupStatus, Backups, Kind},
    writing::{self, CHUNKS_AHEAD, FinishedBackup},
};
use hubbub_base::{disk::Disk, failure::Failure};
use hubbub_jobs::{Backoff, JobError, Periodic, Runner};
use hubbub_storage::transfer::backup::UnfinishedBackup;
use tokio::{sync::mpsc, task::spawn_blocking};

use crate::state::App;

/// How often to check whether a backup is due; another node may have created one in the meantime.
const POLL_INTERVAL: Duration = Duration::from_secs(60);
/// Delay before the next check after a backup, or while another is running.
const RECHECK_DELAY: Duration = Duration::from_secs(1);
/// How often a waiting command checks whether the previous backup has finished.
const TURN_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Delay before a failed backup is retried.
const RETRY_DELAY: Duration = Duration::from_secs(600);
/// How long other nodes leave a due backup to the node that made the last one, which has the earlier files.
const TAKEOVER_DELAY_MS: u64 = 60_000;

/// Registers the backups that owners request, and with `backup.folder` the scheduled ones.
pub fn register_jobs(app: &App, runner: &mut Runner) {
    runner.repeat("requested_backup", app, back_up_on_request);
    if !app.backups.settings().folder.is_empty() {
        let backoff = Backoff { first: RETRY_DELAY, max: RETRY_DELAY };
        let schedule = Periodic { first: Duration::ZERO, backoff, ..Periodic::new("backup", POLL_INTERVAL) };
        runner.periodic(schedule, app, back_up_if_due);
    }
}

/// Waits for a request, and meanwhile learns of the backups of other nodes.
async fn back_up_on_request(app: App) -> Result<Duration, JobError> {
    app.backups.load_last(app.store()).await?;
    if tokio::time::timeout(POLL_INTERVAL, app.backups.requested()).await.is_ok() {
        let _turn = Turn(&app.backups);
        // Do not prune: repeated requests must not push out backups from earlier days.
        app.backups.set_failure(logged(&make(&app, usize::MAX, None).await));
    }
    Ok(Duration::ZERO)
}

/// Makes a backup if one is due; returns when to check again.
async fn back_up_if_due(app: App) -> Result<Option<Duration>, JobError> {
    let backups = &app.backups;
    if backups.load_last(app.store()).await.is_err() {
        return Ok(None);
    }
    let now = app.now();
    let BackupStatus { due: Some(due), last, .. } = backups.status(now) else { return Ok(None) };
    if due > now {
        return Ok(Some(Duration::from_millis(due.ms_since(now))));
    }
    let is_left = now.ms_since(due) < TAKEOVER_DELAY_MS
        && last.is_some_and(|last| app.placement.live_peers().contains(&last.node));
    if is_left || !backups.begin(now) {
        return Ok(Some(RECHECK_DELAY));
    }
    let _turn = Turn(backups);
    let failure = logged(&make(&app, routine::keep(backups.settings()), None).await);
    backups.set_failure(failure.clone());
    failure.map_or(Ok(Some(RECHECK_DELAY)), |failure| Err(JobError::transient(failure)))
}

/// Logs and returns the reason a backup failed.
fn logged(made: &Result<FinishedBackup, Failure>) -> Option<String> {
    let failure = made.as_ref().err()?;
    tracing::error!("a backup failed: {failure}");
    Some(failure.to_string())
}

/// The exclusive right to run a backup, released on drop.
struct Turn<'a>(&'a Backups);

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        self.0.end();
    }
}

/// Creates a backup like a scheduled one, after waiting for any backup in progress. `passphrase` overrides the
/// configured one. Dropping the future abandons the backup.
///
/// # Errors
/// The backup or `backup.command` fails, or the node stops.
pub async fn make_now(app: &App, passphrase: Option<Passphrase>) -> Result<FinishedBackup, Failure> {
    let backups = &app.backups;
    let making = async {
        while !backups.begin(app.now()) {
            tokio::time::sleep(TURN_POLL_INTERVAL).await;
        }
        let _turn = Turn(backups);
        let made = make(app, routine::keep(backups.settings()), passphrase).await;
        backups.set_failure(logged(&made));
        made
    };
    let stopped = || Failure::Failed("the node is stopping: repeat the command".to_owned());
    backups.stopped.run_until_cancelled(making).await.unwrap_or_else(|| Err(stopped()))
}

/// Makes a backup and removes all but the newest `keep`.
async fn make(app: &App, keep: usize, passphrase: Option<Passphrase>) -> Result<FinishedBackup, Failure> {
    let settings = app.backups.settings();
    let passphrase = if passphrase.is_some() { passphrase } else { routine::passphrase(settings)? };
    let made = write_backup(app, app.backups.folder().to_owned(), passphrase).await?;
    tracing::info!("made the backup {}: {} rows, {} bytes", made.file.display(), made.header.rows, made.bytes);
    app.backups.store_last(app.store(), Kind::Routine, made.record(app.placement.this_node())).await?;
    routine::follow_up(settings, &made.file, keep).await?;
    Ok(made)
}

async fn write_backup(
    app: &App,
    folder: PathBuf,
    passphrase: Option<Passphrase>,
) -> Result<FinishedBackup, Failure> {
    let none = || Failure::Failed("a store in memory has no backups".to_owned());
    let snapshot = app.store().snapshot().await?.ok_or_else(none)?;
    let (to, chunks) = mpsc::channel(CHUNKS_AHEAD);
    let backups = app.backups.clone();
    let settings = &app.doctor_settings;
    let store = Disk { path: settings.data_dir.clone(), space_min_bytes: settings.space_min_bytes };
    let writing = spawn_blocking(move || {
        writing::write(&folder, &store, passphrase.as_ref(), chunks, &mut |rows, total| {
            backups.set_progress(rows, total);
        })
    });
    let given = snapshot.write(app.backup_info(), &to).await;
    // Closing the channel ends the file.
    drop(to);
    let made = writing.await.map_err(|panicked| Failure::Failed(panicked.to_string()))?;
    match (made, given) {
        (Ok(made), _) => Ok(made),
        (Err(_), Err(UnfinishedBackup::Store(error))) => {
            Err(Failure::Failed(format!("the store cannot be read: {error}")))
        }
        (Err(_), Err(error @ UnfinishedBackup::Content(_))) => Err(Failure::Failed(error.to_string())),
        (Err(failure), _) => Err(failure),
    }
}
