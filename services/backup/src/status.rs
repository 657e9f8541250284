//! The backups of an installation: the last one, and when the next is due.
//!
//! The store records the last one of each [`Kind`], so all nodes know of them.

use std::{
    fmt,
    path::{Path, PathBuf},
    sync::Arc,
};

use hubbub_base::{
    config::{BackupSettings, NodeConfig, values::time_of_day},
    store::record::Record,
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::NodeId,
    time::Timestamp,
};
use hubbub_storage::{Store, StoreError, transfer::backup::BackupInfo};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use crate::{folder::FOLDER, plan::Plan, settings::about};

/// Minimum age of the last backup before an owner may request another. Each takes disk space, and a requested
/// backup prunes no older ones.
const REQUEST_COOLDOWN_MS: u64 = 10 * 60 * 1_000;

/// Node clocks differ by less than this. A backup dated further in the future was created while a clock was wrong,
/// and is ignored for scheduling.
const CLOCK_SKEW_MS_MAX: i64 = 10 * 60 * 1_000;

/// How a backup was made.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Created according to `[backup]`: in its folder, encrypted, and followed by its command. The next one is
    /// scheduled from it.
    Routine,
    /// Written to an explicitly given folder. It does not replace or postpone a routine backup.
    Manual,
}

impl Kind {
    /// The record of the last backup of this kind.
    const fn record(self) -> Record<LastBackup> {
        let key = match self {
            Self::Routine => "last-backup",
            Self::Manual => "last-manual-backup",
        };
        Record::new(key, "the backup files are not affected, and the next backup of its kind also replaces it")
    }
}

/// The last backup that was made.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct LastBackup {
    /// The time of the snapshot.
    pub cut: Timestamp,
    /// Its file, on the machine of the node that made it.
    pub file: String,
    /// Its size.
    pub bytes: u64,
    /// The node.
    pub node: NodeId,
}

/// A backup in progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RunningBackup {
    /// When it started.
    pub since: Timestamp,
    /// Rows written so far.
    pub rows: u64,
    /// Total rows; 0 until they are counted.
    pub rows_total: u64,
}

/// The backup status of an installation.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = BackupStanding))]
pub struct BackupStatus {
    /// Whether the responding node is configured for scheduled backups.
    pub scheduled: bool,
    /// Whether it has a `folder`, `passphrase_file` or `command` for them, scheduled or not.
    #[serde(default)]
    pub configured: bool,
    /// The last backup by any node.
    pub last: Option<LastBackup>,
    /// When the next one is due.
    pub due: Option<Timestamp>,
    /// Whether it is overdue.
    pub missed: bool,
    /// Why this node's last attempt, or the command after it, failed.
    pub failure: Option<String>,
    /// The backup in progress on the responding node.
    #[serde(default)]
    pub running: Option<RunningBackup>,
}

impl fmt::Display for BackupStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.last {
            Some(last) => write!(f, "the last backup is from {}", last.cut)?,
            None => f.write_str("there is no backup yet")?,
        }
        if let Some(failure) = &self.failure {
            return write!(f, ", and THE LAST TRY FAILED: {failure}; `hubbub doctor` says what to do");
        }
        match (self.due, self.missed) {
            (Some(due), true) => write!(f, ", and ANOTHER WAS DUE at {due}: `hubbub doctor` says why"),
            (Some(due), false) => write!(f, ", and the next is due at {due}"),
            (None, _) => Ok(()),
        }
    }
}

/// The state of backups as a node knows it.
#[derive(Debug)]
pub struct Backups {
    settings: BackupSettings,
    folder: PathBuf,
    about: BackupInfo,
    since: Timestamp,
    last: Mutex<Option<LastBackup>>,
    last_manual: Mutex<Option<LastBackup>>,
    failure: Mutex<Option<String>>,
    running: Mutex<Option<RunningBackup>>,
    logged_damage: Mutex<Vec<String>>,
    requested: Notify,
    /// Cancelled when the node stops creating backups.
    pub stopped: CancellationToken,
}

impl Backups {
    /// The initial state for a node that starts at `now` with `config` and `data_dir`.
    #[must_use]
    pub fn of(config: &NodeConfig, data_dir: &Path, now: Timestamp) -> Arc<Self> {
        let settings = config.backup.clone();
        let folder = match settings.folder.as_str() {
            "" => data_dir.join(FOLDER),
            // This path is passed to commands that run in a different working directory.
            named => std::path::absolute(named).unwrap_or_else(|_| named.into()),
        };
        Arc::new(Self {
            settings,
            folder,
            about: about(config, now),
            since: now,
            last: Mutex::default(),
            last_manual: Mutex::default(),
            failure: Mutex::default(),
            running: Mutex::default(),
            logged_damage: Mutex::default(),
            requested: Notify::new(),
            stopped: CancellationToken::new(),
        })
    }

    /// The node metadata for a backup created now.
    #[must_use]
    pub fn about(&self, now: Timestamp) -> BackupInfo {
        BackupInfo { now, ..self.about.clone() }
    }

    #[must_use]
    pub const fn settings(&self) -> &BackupSettings {
        &self.settings
    }

    /// `backup.folder`, or else `backups` in the data directory.
    #[must_use]
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Requests a backup now.
    ///
    /// # Errors
    /// `conflict` while one is in progress, `rate_limited` soon after the last one.
    pub fn request(&self, now: Timestamp) -> Result<(), Refusal> {
        let cut = self.last_cut(Kind::Routine, now).max(self.last_cut(Kind::Manual, now));
        let age_ms = cut.map(|cut| now.ms_since(cut));
        if let Some(left_ms) =
            age_ms.and_then(|age_ms| REQUEST_COOLDOWN_MS.checked_sub(age_ms)).filter(|left| *left > 0)
        {
            let message = "there is a backup of the last ten minutes; `hubbub backup create` makes one at any time";
            return Err(Refusal::new(ErrorCode::RateLimited, message).after_ms(left_ms));
        }
        if !self.begin(now) {
            return Err(Refusal::new(ErrorCode::Conflict, "a backup is being made"));
        }
        self.requested.notify_one();
        Ok(())
    }

    /// Waits until a backup is requested. It is already marked as running when this returns.
    pub async fn requested(&self) {
        self.requested.notified().await;
    }

    /// Marks a backup as running; false if another is in progress.
    #[must_use]
    pub fn begin(&self, now: Timestamp) -> bool {
        let mut running = self.running.lock();
        let is_free = running.is_none();
        running.get_or_insert(RunningBackup { since: now, rows: 0, rows_total: 0 });
        is_free
    }

    /// Reports the progress of the running backup.
    pub fn set_progress(&self, rows: u64, rows_total: u64) {
        if let Some(running) = self.running.lock().as_mut() {
            *running = RunningBackup { rows, rows_total, ..*running };
        }
    }

    /// Records why the last attempt failed, or clears the failure.
    pub fn set_failure(&self, failure: Option<String>) {
        *self.failure.lock() = failure;
    }

    /// Marks the running backup as finished.
    pub fn end(&self) {
        *self.running.lock() = None;
    }

    const fn last_of(&self, kind: Kind) -> &Mutex<Option<LastBackup>> {
        match kind {
            Kind::Routine => &self.last,
            Kind::Manual => &self.last_manual,
        }
    }

    /// The time of the last backup, unless it is in the future.
    fn last_cut(&self, kind: Kind, now: Timestamp) -> Option<Timestamp> {
        let cut = self.last_of(kind).lock().as_ref().map(|last| last.cut);
        cut.filter(|cut| *cut <= now.plus_ms(CLOCK_SKEW_MS_MAX))
    }

    fn plan(&self) -> Plan {
        Plan { every: self.settings.every, at: time_of_day(&self.settings.at) }
    }

    /// The current state, as far as this node knows.
    #[must_use]
    pub fn status(&self, now: Timestamp) -> BackupStatus {
        // A backup dated in the future ranks lowest.
        let newest = [Kind::Manual, Kind::Routine].into_iter().max_by_key(|kind| self.last_cut(*kind, now));
        let last = newest.and_then(|kind| self.last_of(kind).lock().clone());
        let BackupSettings { folder, passphrase_file, command, .. } = &self.settings;
        let scheduled = !folder.is_empty();
        let configured = scheduled || !passphrase_file.is_empty() || !command.is_empty();
        // The node may have started while its clock was ahead.
        let due = scheduled.then(|| self.plan().due(self.last_cut(Kind::Routine, now), self.since.min(now)));
        let missed = due.is_some_and(|due| self.plan().is_missed(due, now));
        // With a damaged record, `last` would pass for "there is no backup yet".
        let damage = self.logged_damage.lock().first().cloned();
        let (failure, running) = (self.failure.lock().clone().or(damage), *self.running.lock());
        BackupStatus { scheduled, configured, last, due, missed, failure, running }
    }

    /// Reads the last backups from the store. A damaged record is logged once and leaves the known state
    /// unchanged: failing here would stop the backups of a store that is already damaged.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    pub async fn load_last(&self, store: &dyn Store) -> Result<(), StoreError> {
        let mut damage = Vec::new();
        for kind in [Kind::Routine, Kind::Manual] {
            match kind.record().read(store).await {
                Ok(last) => *self.last_of(kind).lock() = last,
                Err(StoreError::Damaged(sentence)) => damage.push(sentence),
                Err(error) => return Err(error),
            }
        }
        let mut logged = self.logged_damage.lock();
        for sentence in damage.iter().filter(|sentence| !logged.contains(sentence)) {
            tracing::error!("{sentence}");
        }
        *logged = damage;
        Ok(())
    }

    /// Records a new backup.
    ///
    /// # Errors
    /// [`StoreError::Write`].
    pub async fn store_last(&self, store: &dyn Store, kind: Kind, last: LastBackup) -> Result<(), StoreError> {
        kind.record().write(store, &last).await?;
        *self.last_of(kind).lock() = Some(last);
        let was_damaged = !self.logged_damage.lock().is_empty();
        if was_damaged { self.load_last(store).await } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use hubbub_storage::MemStore;

    use super::*;

    #[test]
    fn future_dated_backup_does_not_delay_next() {
        let mut config = NodeConfig::default();
        config.backup.folder = "/backups".to_owned();
        let now = Timestamp(1_800_000_000_000);
        let backups = Backups::of(&config, Path::new("/data"), now);
        let made = |cut| LastBackup { cut, file: String::new(), bytes: 1, node: NodeId(1) };
        *backups.last.lock() = Some(made(now.plus_ms(60_000)));
        assert!(backups.status(now).due > Some(now), "small clock skew is tolerated");
        assert!(backups.request(now).is_err(), "there is one");
        *backups.last.lock() = Some(made(now.plus_ms(400 * 24 * 3_600 * 1_000)));
        assert_eq!(backups.status(now).due, Some(now));
        assert!(backups.status(now.plus_ms(24 * 3_600 * 1_000)).missed);
        backups.request(now).expect("a future-dated backup is ignored");
    }

    #[test]
    fn status_shows_failure_with_last_success() {
        let last = LastBackup { cut: Timestamp(0), file: String::new(), bytes: 1, node: NodeId(1) };
        let well = BackupStatus { last: Some(last), due: Some(Timestamp(0)), ..BackupStatus::default() };
        assert!(well.to_string().ends_with("the next is due at 1970-01-01T00:00:00.000Z"), "{well}");
        let failed = BackupStatus { failure: Some("the disk is full".to_owned()), ..well };
        assert!(failed.to_string().starts_with("the last backup is from 1970"), "{failed}");
        assert!(failed.to_string().contains("THE LAST TRY FAILED: the disk is full"), "{failed}");
    }

    #[test]
    fn backup_is_due_after_fast_clock_is_corrected() {
        let mut config = NodeConfig::default();
        config.backup.folder = "/backups".to_owned();
        let now = Timestamp(1_800_000_000_000);
        let backups = Backups::of(&config, Path::new("/data"), now.plus_ms(400 * 24 * 3_600 * 1_000));
        assert_eq!(backups.status(now).due, Some(now));
    }

    /// Regression: it silently read as "there is no backup yet".
    #[tokio::test]
    async fn damaged_record_is_reported_and_keeps_last_backup() {
        let store: &dyn Store = &MemStore::new();
        let now = Timestamp(1_800_000_000_000);
        let backups = Backups::of(&NodeConfig::default(), Path::new("/data"), now);
        let last = LastBackup { cut: now, file: String::new(), bytes: 1, node: NodeId(1) };
        backups.store_last(store, Kind::Routine, last.clone()).await.expect("a write");
        store.put_secret("last-backup", b"{").await.expect("a write");
        backups.load_last(store).await.expect("backups continue");
        assert_eq!(backups.status(now).last, Some(last));
        assert!(backups.logged_damage.lock().concat().contains("`last-backup` is damaged"));
    }
}
