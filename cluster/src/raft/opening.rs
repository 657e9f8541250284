//! Opens log and snapshot, and recovers from a kill at any point.
//!
//! A snapshot from the leader is on disk before the log that it replaces is purged, so an interrupted step is repeated.
//!
//! # Nodes of earlier releases
//!
//! They wrote journal and snapshot to one `raft.new`, and purged the log while the snapshot was still on its way to the
//! disk. A kill could leave a log that begins after its snapshot, or a damaged one. If the missing snapshot is in `raft.new`
//! it is taken from there. Otherwise the node goes back to the snapshot it has, or to none, and the leader sends
//! the newest again. That is safe as long as the log has no entry after the gap: a leader sends only what a majority has
//! on disk, without a node that is so far behind, and since then this node has confirmed nothing. With such an entry it is refused.

use std::path::Path;

use hubbub_disk as disk;

use super::{
    StartError,
    log_store::LogStore,
    machine::StateMachine,
    snapshot::{self, SnapshotError},
};

/// The temporary file that earlier releases used for both the journal and the snapshot.
const SHARED: &str = "raft.new";

/// Opens what is in `directory`. Blocks on the disk.
///
/// # Errors
/// [`StartError`], with the remedy in its text.
pub(super) fn open(directory: &Path) -> Result<(LogStore, StateMachine), StartError> {
    take_leftover(directory)?;
    let log = LogStore::open(directory)?;
    let machine = match StateMachine::open(directory) {
        Err(SnapshotError::Damaged { path }) if log.purged().is_some() && log.is_empty() => {
            tracing::warn!("the Raft snapshot is incomplete: the leader sends it again");
            disk::remove(&path).map_err(|source| SnapshotError::Io { path, source })?;
            StateMachine::open(directory)?
        }
        opened => opened?,
    };
    if let Some(purged) = log.purged().filter(|purged| machine.applied() < Some(*purged)) {
        if !log.is_empty() {
            return Err(StartError::SnapshotMissing { purged: purged.index });
        }
        tracing::warn!(purged = purged.index, "the Raft snapshot is older than the log: the leader sends it again");
        log.reset_after(machine.applied()).map_err(|error| StartError::Raft(error.to_string()))?;
    }
    let last_included = machine.last_included();
    Ok((log.wait_for_snapshots(last_included), machine))
}

/// Adopts the snapshot in `raft.new` if it is complete and newer than the current one; otherwise deletes the file.
fn take_leftover(directory: &Path) -> Result<(), SnapshotError> {
    let (leftover, place) = (directory.join(SHARED), snapshot::path_in(directory));
    if !leftover.exists() {
        return Ok(());
    }
    let reaches = |path| snapshot::read(path).ok().flatten().and_then(|stored| stored.meta.last_log_id);
    let done = if reaches(&leftover) > reaches(&place) {
        disk::rename(&leftover, &place)
    } else {
        disk::remove(&leftover)
    };
    done.map_err(|source| SnapshotError::Io { path: leftover, source })
}

#[cfg(test)]
#[path = "opening_tests.rs"]
mod tests;
