//! Runs scheduled backups, and those requested by an owner or a command. A requested backup runs on the node that
//! received the request.
//!
//! In a cluster, the owner of the first shard runs the scheduled backups, so another node takes over if it fails.
//! The time of the last backup is kept in the store, where all nodes read it.
//!
//! # Failure
//!
//! A failed backup is logged and retried after [`AGAIN_AFTER`]; `doctor` and the metrics report a missed one.
//! Nothing here blocks the node.

use std::{path::PathBuf, time::Duration};

use hubbub_protocol::{shard::ShardId, time::Timestamp};
use hubbub_storage::transfer::backup::UnfinishedBackup;
use tokio::{sync::mpsc, task::spawn_blocking};
use tokio_util::sync::CancellationToken;

use crate::{
    backup::{
        routine,
        sealing::Passphrase,
        status::{Backups, Kind},
        writing::{self, CHUNKS_AHEAD, FinishedBackup},
    },
    disk::Disk,
    failure::Failure,
    state::App,
};

/// How often to check whether a backup is due; another node may have created one in the meantime.
const LOOK_EVERY: Duration = Duration::from_secs(60);
/// Delay before the next check after a backup, or while another is running.
const SOON: Duration = Duration::from_secs(1);
/// How often a waiting command checks whether the previous backup has finished.
const TURN_LOOKED_FOR_EVERY: Duration = Duration::from_millis(100);
/// Delay before a failed backup is retried.
const AGAIN_AFTER: Duration = Duration::from_secs(600);

/// Runs backups when they are due or requested, until the node stops.
pub async fn make_backups(app: App, stopping: CancellationToken) {
    let _stopped = app.backups.stopped.clone().drop_guard();
    let mut not_before = Timestamp::default();
    let mut pause = Duration::ZERO;
    loop {
        pause = tokio::select! {
            pause = next(&app, pause, &mut not_before) => pause,
            () = stopping.cancelled() => return,
        };
    }
}

/// Runs a requested backup, or after `pause` one that is due. Returns the delay until the next check.
async fn next(app: &App, pause: Duration, not_before: &mut Timestamp) -> Duration {
    tokio::select! {
        () = app.backups.requested() => {
            // Do not prune: repeated requests must not push out backups from earlier days.
            app.backups.finish(logged(&make(app, usize::MAX, None).await));
            SOON
        }
        () = tokio::time::sleep(pause) => back_up_if_due(app, not_before).await,
    }
}

/// Makes a backup if one is due; returns when to check again.
async fn back_up_if_due(app: &App, not_before: &mut Timestamp) -> Duration {
    let backups = &app.backups;
    if let Err(error) = backups.load_last(app.store()).await {
        tracing::debug!(%error, "when the last backup was made is not known");
        return LOOK_EVERY;
    }
    let now = app.now();
    // Cap the retry time, in case the clock was ahead when a backup failed.
    *not_before = (*not_before).min(again_after(now));
    let Some(due) = backups.status(now).due.map(|due| due.max(*not_before)) else { return LOOK_EVERY };
    if due > now {
        return Duration::from_millis(due.ms_since(now)).min(LOOK_EVERY);
    }
    if app.placement.ownership(ShardId(0)).owner != app.placement.this_node() {
        return LOOK_EVERY;
    }
    if backups.begin(now) {
        let made = make(app, routine::keep(backups.settings()), None).await;
        backups.finish(logged(&made));
        if made.is_err() {
            *not_before = again_after(app.now());
        }
    }
    SOON
}

/// When to retry a backup that failed at `now`.
fn again_after(now: Timestamp) -> Timestamp {
    now.plus_ms(i64::try_from(AGAIN_AFTER.as_millis()).unwrap_or(i64::MAX))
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
            tokio::time::sleep(TURN_LOOKED_FOR_EVERY).await;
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
