//! The file `witness-changes` in the data directory: the newest security changes of all nodes, so that those which a
//! rollback undoes can be listed. Noticing the rollback does not depend on it.

use std::{collections::BTreeSet, fmt, fs, io::ErrorKind, path::Path};

use hubbub_disk as disk;
use hubbub_identity::security_log::change_in;
use hubbub_protocol::{ids::UserId, time::Timestamp};
use hubbub_storage::{Store, StoreError, security_log::SecurityEntry};
use serde::{Deserialize, Serialize};

const FILE: &str = "witness-changes";
/// How many changes are kept, in about 250 kB. The oldest routine ones are dropped first.
pub(super) const CHANGES_MAX: usize = 1_000;

/// A change from the security log. Changes sort in the log's order.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Change {
    seq: u64,
    hash: String,
    at: Timestamp,
    action: String,
    user: Option<UserId>,
    detail: String,
}

impl Change {
    /// Whether ordinary members cause many of its kind, which must not crowd out a revocation.
    #[must_use]
    pub fn is_routine(&self) -> bool {
        ["sign_in.registered", "sign_out", "room.changed", "member.removed", "block.added"]
            .contains(&self.action.as_str())
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let by = self.user.map(|user| format!(" by {user}")).unwrap_or_default();
        write!(f, "{} {}{by} ({})", self.at, self.action, self.detail)
    }
}

/// What a rollback has taken from the security log.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Undone {
    /// How many entries are known to be lost, including mere sign-ins.
    pub entries: u64,
    /// The changes among them that a node remembers.
    pub changes: BTreeSet<Change>,
}

impl Undone {
    /// Adds what another node knows.
    pub(super) fn merge(&mut self, other: &Self) {
        self.changes.extend(other.changes.iter().cloned());
        self.entries = self.entries.max(other.entries).max(self.changes.len() as u64);
        keep_newest(&mut self.changes);
    }
}

fn keep_newest(changes: &mut BTreeSet<Change>) {
    // A quarter stays theirs, or old changes would in time leave no room for the newest.
    let spare = changes.iter().filter(|change| change.is_routine()).count().saturating_sub(CHANGES_MAX / 4);
    let mut excess = changes.len().saturating_sub(CHANGES_MAX).min(spare);
    changes.retain(|change| {
        let is_dropped = excess > 0 && change.is_routine();
        excess -= usize::from(is_dropped);
        !is_dropped
    });
    while changes.len() > CHANGES_MAX {
        changes.pop_first();
    }
}

#[derive(Debug, Default)]
pub(super) struct Recent {
    changes: BTreeSet<Change>,
    is_dirty: bool,
}

impl Recent {
    pub(super) fn read(data_dir: &Path) -> Self {
        let path = data_dir.join(FILE);
        match fs::read(&path).and_then(|bytes| serde_json::from_slice(&bytes).map_err(Into::into)) {
            Ok(changes) => Self { changes, is_dirty: false },
            Err(error) if error.kind() == ErrorKind::NotFound => Self::default(),
            Err(error) => {
                tracing::warn!(%error, "cannot read {}: undone security changes cannot be listed", path.display());
                Self { is_dirty: true, ..Self::default() }
            }
        }
    }

    pub(super) fn add(&mut self, entries: Vec<SecurityEntry>) {
        for entry in entries {
            let Some(event) = change_in(&entry) else { continue };
            self.is_dirty |= self.changes.insert(Change {
                seq: entry.seq,
                hash: entry.hash,
                at: event.ts,
                action: event.action,
                user: event.user,
                detail: event.detail,
            });
        }
        keep_newest(&mut self.changes);
    }

    /// Removes and returns the changes that `store` neither has nor has pruned.
    pub(super) async fn take_lost(&mut self, store: &dyn Store) -> Result<BTreeSet<Change>, StoreError> {
        let mut lost = BTreeSet::new();
        for change in &self.changes {
            let found = store.security_entries(change.seq.saturating_sub(1), 1).await?.pop();
            if found.is_none_or(|entry| entry.seq == change.seq && entry.hash != change.hash) {
                lost.insert(change.clone());
            }
        }
        self.changes.retain(|change| !lost.contains(change));
        self.is_dirty |= !lost.is_empty();
        Ok(lost)
    }

    pub(super) fn save_if_changed(&mut self, data_dir: &Path) {
        if self.is_dirty {
            let bytes = serde_json::to_vec(&self.changes).expect("changes are plain data");
            // A full disk is reported elsewhere, and the next call tries again.
            self.is_dirty = disk::replace(&data_dir.join(FILE), &bytes).is_err();
        }
    }
}
