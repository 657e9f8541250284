//! Detects a store rollback, and presents it to nodes and clients as a restore.
//!
//! The store's [`Witness`] stops the node's writes, and the node restarts. What the
//! witness knew is kept in the data directory, so one check at each start covers both a node that was running and one that
//! was not. That check marks the store as restored; the other nodes see the mark, and restart too.
//!
//! # Invariants
//!
//! * A rollback is marked once, however many nodes notice it. Each adds the undone changes that it knows of.
//! * Where a node cannot know whether events were lost, it assumes so. That costs clients one reload.

mod changes;
mod saved;
mod verdict;

use std::{
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use hubbub_base::{
    clock::SystemClock,
    store::{record::Record, restored::restored_at},
};
use hubbub_protocol::{ports::Clock as _, time::Timestamp};
use hubbub_storage::{
    Store, StoreError,
    witness::{Lineage, Seen, Witness},
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

pub use self::changes::{Change, Undone};
use self::{
    changes::{CHANGES_MAX, Recent},
    saved::Saved,
    verdict::{Evidence, Verdict},
};
use crate::{records, restored};

/// How often a running node checks its store.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The lock for marking a rollback, its lifetime, and the retry interval.
const LOCK: &str = "mark a rollback";
const LOCK_MS: i64 = 15_000;
const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// How long after a rollback `doctor` warns.
const RECENT_MS: u64 = 24 * 3_600 * 1_000;

const LINEAGE: Record<Lineage> =
    Record::new(records::LINEAGE, "a rollback of the database while all nodes were off may then go unnoticed");
const ROLLBACK: Record<Rollback> = Record::new(records::ROLLBACK, "only the report of the last rollback is lost");

/// A rollback that was marked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rollback {
    /// When it was detected.
    pub at: Timestamp,
    /// How many acknowledged events are known to be lost; 0 if unknown.
    pub lost: u64,
    /// When the store was last known to be complete.
    pub whole_at: Option<Timestamp>,
    /// What the security log has lost.
    #[serde(default)]
    pub undone: Undone,
}

impl Rollback {
    /// The last rollback of `store`.
    ///
    /// # Errors
    /// [`StoreError`].
    pub async fn read(store: &dyn Store) -> Result<Option<Self>, StoreError> {
        ROLLBACK.read(store).await
    }

    /// Whether it is still reported to operators at `now`.
    #[must_use]
    pub fn is_recent(&self, now: Timestamp) -> bool {
        now.ms_since(self.at) < RECENT_MS
    }
}

impl std::fmt::Display for Rollback {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        // `/readyz` shows this to anybody, so it names no change.
        let Self { at, lost, whole_at, undone } = self;
        let losses: Vec<String> = [(*lost, "acknowledged events"), (undone.entries, "entries of the security log")]
            .into_iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| format!("at least {count} {what} were lost"))
            .collect();
        if losses.is_empty() {
            write!(f, "the store may have gone back in time (noticed at {at}), and no node knows what was lost")?;
        } else {
            write!(f, "the store has gone back in time (noticed at {at}): {}", losses.join(", and "))?;
        }
        whole_at.map_or(Ok(()), |whole_at| write!(f, "; it was last seen whole at {whole_at}"))
    }
}

/// Marks `store` as restored, unless that has happened since it was restored at `before`.
///
/// # Errors
/// [`StoreError`].
pub async fn mark_rollback(
    store: &dyn Store,
    before: Option<Timestamp>,
    lost: u64,
    whole_at: Option<Timestamp>,
) -> Result<(), StoreError> {
    mark(store, before, lost, whole_at, &Undone::default()).await
}

/// As [`mark_rollback`]. If the rollback is marked already, `undone` is added to its report.
async fn mark(
    store: &dyn Store,
    before: Option<Timestamp>,
    lost: u64,
    whole_at: Option<Timestamp>,
    undone: &Undone,
) -> Result<(), StoreError> {
    while !store.try_lock(LOCK, SystemClock.now(), SystemClock.now().plus_ms(LOCK_MS)).await? {
        tokio::time::sleep(LOCK_RETRY_INTERVAL).await;
    }
    let marked = restored_at(store).await?;
    if marked <= before {
        let at = SystemClock.now().max(before.map_or(Timestamp(0), |before| before.plus_ms(1)));
        let rollback = Rollback { at, lost, whole_at, undone: undone.clone() };
        ROLLBACK.write(store, &rollback).await?;
        restored::apply(store, &restored::for_clients(at)).await?;
        tracing::error!(lost, "{rollback}. Clients are told as after a restore: see docs/backups.md");
    } else if let Some(mut rollback) = last_report(store).await?.filter(|rollback| Some(rollback.at) == marked) {
        rollback.undone.merge(undone);
        ROLLBACK.write(store, &rollback).await?;
    }
    for change in &undone.changes {
        tracing::warn!("a security change was undone, and must be repeated: {change}");
    }
    store.unlock(LOCK).await
}

async fn last_report(store: &dyn Store) -> Result<Option<Rollback>, StoreError> {
    match Rollback::read(store).await {
        // No decision depends on this record, so the node can start.
        Err(StoreError::Damaged(damage)) => {
            tracing::error!("{damage}");
            Ok(None)
        }
        read => read,
    }
}

/// Records that the store's present lineage is accounted for.
///
/// # Errors
/// [`StoreError`].
pub async fn accept_lineage(store: &dyn Store) -> Result<(), StoreError> {
    let lineage = store.position(&Seen::default()).await?.lineage;
    LINEAGE.write(store, &lineage).await
}

/// Monitors a node's store for rollbacks.
#[derive(Debug)]
pub struct Continuity {
    store: Arc<dyn Store>,
    data_dir: PathBuf,
    saved: Mutex<Saved>,
    recent: Mutex<Recent>,
    /// The entry of the security log up to which `recent` has the changes of other nodes.
    followed_to: AtomicU64,
    /// The last rollback, as of this node's start.
    pub rollback: Option<Rollback>,
}

impl Continuity {
    /// Checks `store` against what the node in `data_dir` knew, and marks a rollback. To be called before anything else
    /// is read. `is_alone`: no other node can have watched this store.
    ///
    /// # Errors
    /// [`StoreError`].
    pub async fn begin(store: Arc<dyn Store>, data_dir: &Path, is_alone: bool) -> Result<Self, StoreError> {
        let before = Saved::read(data_dir);
        let mut marked = restored_at(&*store).await?;
        let recorded = LINEAGE.read(&*store).await?;
        let known = before.as_ref().map(|saved| saved.seen.clone()).unwrap_or_default();
        let position = store.position(&known).await?;
        let evidence =
            Evidence { saved: before.as_ref(), restored_at: marked, recorded, position: &position, is_alone };
        let verdict = evidence.verdict();
        let marked_before = before.as_ref().and_then(|saved| saved.restored_at);
        let mut recent = Recent::read(data_dir);
        let mut undone = Undone { entries: known.lost_entries(&position), ..Undone::default() };
        if undone.entries > 0 || verdict != Verdict::Whole || marked != marked_before {
            undone.merge(&Undone { entries: 0, changes: recent.take_lost(&*store).await? });
        }
        if let Verdict::RolledBack { lost } = verdict {
            let whole_at = before.as_ref().map(|saved| saved.whole_at);
            mark(&*store, marked.max(marked_before), lost, whole_at, &undone).await?;
            marked = restored_at(&*store).await?;
        } else if marked > marked_before && undone.entries > 0 {
            mark(&*store, marked_before, 0, None, &undone).await?;
        }
        recent.save_if_changed(data_dir);
        let position = store.check_continuity().await?;
        let seen = store.witness().map(Witness::seen).unwrap_or_default();
        let saved = Saved::new(seen, &position, marked, SystemClock.now());
        saved.write(data_dir, true);
        if verdict != Verdict::Unknown && recorded != Some(position.lineage) {
            LINEAGE.write(&*store, &position.lineage).await?;
        }
        let rollback = last_report(&*store).await?;
        let followed_to = AtomicU64::new(position.security_seq().saturating_sub(CHANGES_MAX as u64));
        let (saved, recent) = (Mutex::new(saved), Mutex::new(recent));
        Ok(Self { store, data_dir: data_dir.to_owned(), saved, recent, followed_to, rollback })
    }

    /// Returns once a rollback is detected.
    pub async fn watch(self: &Arc<Self>) {
        let Some(witness) = self.store.witness() else { return std::future::pending().await };
        let check = async {
            loop {
                tokio::time::sleep(CHECK_INTERVAL).await;
                // Requests and `/readyz` report a store that does not answer.
                drop(self.check(witness).await);
                self.save_if_changed(witness).await;
            }
        };
        tokio::select! {
            () = witness.rolled_back() => {}
            () = check => {}
        }
    }

    async fn check(&self, witness: &Witness) -> Result<(), StoreError> {
        let position = self.store.check_continuity().await?;
        let Saved { restored_at: marked, lineage, .. } = *self.saved.lock();
        if restored_at(&*self.store).await? != marked {
            witness.report_rollback(0);
            return Ok(());
        }
        if position.lineage != lineage {
            accept_lineage(&*self.store).await?;
            tracing::warn!(
                "the database has failed over or was replaced, and has all events that this node knows of"
            );
        }
        self.follow_security_log(position.security_seq()).await?;
        let mut saved = self.saved.lock();
        saved.is_written &= (saved.lineage, saved.is_synchronous) == (position.lineage, position.is_synchronous);
        (saved.lineage, saved.is_synchronous) = (position.lineage, position.is_synchronous);
        saved.whole_at = SystemClock.now();
        Ok(())
    }

    async fn follow_security_log(&self, head: u64) -> Result<(), StoreError> {
        let after = self.followed_to.load(Ordering::Relaxed);
        if after < head {
            let entries = self.store.security_entries(after, CHANGES_MAX).await?;
            self.followed_to.store(entries.last().map_or(after, |entry| entry.seq), Ordering::Relaxed);
            self.recent.lock().add(entries);
        }
        Ok(())
    }

    fn save_changes(&self) {
        let mut recent = self.recent.lock();
        recent.add(self.store.witness().map(Witness::take_logged).unwrap_or_default());
        recent.save_if_changed(&self.data_dir);
    }

    async fn save_if_changed(self: &Arc<Self>, witness: &Witness) {
        let seen = witness.seen();
        let this = self.clone();
        let write = move || {
            this.save_changes();
            let mut saved = this.saved.lock();
            if !saved.is_complete && (!saved.is_written || saved.seen != seen) {
                (saved.seen, saved.is_written) = (seen, true);
                saved.write(&this.data_dir, false);
            }
        };
        // This fails only at runtime shutdown.
        drop(tokio::task::spawn_blocking(write).await);
    }

    /// Saves the witness's final state. Call it after the last append.
    pub fn end(&self) {
        let Some(witness) = self.store.witness() else { return };
        self.save_changes();
        let mut saved = self.saved.lock();
        (saved.seen, saved.lost, saved.is_complete) = (witness.seen(), witness.lost().unwrap_or(0), true);
        saved.write(&self.data_dir, true);
    }
}

#[cfg(test)]
mod tests {
    use hubbub_storage::MemStore;

    use super::*;

    /// Regression: it was read as absent and overwritten, which could hide a rollback.
    #[tokio::test]
    async fn damaged_lineage_stops_start_until_removed() {
        let store: Arc<dyn Store> = Arc::new(MemStore::new());
        let folder = tempfile::tempdir().expect("a folder");
        store.put_secret("lineage", b"{").await.expect("a write");
        let started = Continuity::begin(store.clone(), folder.path(), true).await;
        assert!(matches!(started, Err(StoreError::Damaged(_))));
        store.delete_secret("lineage").await.expect("a write");
        Continuity::begin(store, folder.path(), true).await.expect("the remedy works");
    }
}
