//! The changes that a restore makes to a store, so that no state from after the backup is trusted.
//!
//! A restored log ends earlier, and its sequence numbers are reused. Therefore:
//!
//! * The store records the time of the restore, which `hello` passes on to clients. It is an ordinary row: every
//!   node reads the same value, and later backups and moves preserve it.
//! * The keys for resume tokens and for hints in Redis are removed. The next start generates new ones, so older
//!   sessions are closed with 4007 and older hints are ignored.
//!
//! The search index compares its last event with the log by itself, and pages are cached in memory only.

use hubbub_base::store::restored::RESTORED_AT;
use hubbub_identity::auth::resume_token;
use hubbub_protocol::time::Timestamp;
use hubbub_storage::{Store, StoreError, transfer::backup::SecretChange};

use crate::{cache, records, store_cluster};

/// The changes for a restore at `now`. The store remains bound to its cluster only if that cluster is `cluster`.
#[must_use]
pub fn changes(now: Timestamp, cluster: Option<u128>) -> Vec<SecretChange> {
    let cluster = cluster.map(|cluster| cluster.to_be_bytes().to_vec()).unwrap_or_default();
    let mut changes = vec![SecretChange::RemoveUnless(store_cluster::NAME, cluster)];
    changes
        .extend([records::DIRECTORY, records::ROSTER, records::LINEAGE, records::REGION].map(SecretChange::Remove));
    changes.extend(for_clients(now));
    changes
}

/// The changes that invalidate client sessions and caches. The time is written last, so a node that reads it gets
/// the new keys.
#[must_use]
pub fn for_clients(now: Timestamp) -> [SecretChange; 3] {
    [
        SecretChange::Remove(resume_token::KEY),
        SecretChange::Remove(cache::KEY),
        SecretChange::Set(RESTORED_AT, now.0.to_be_bytes().to_vec()),
    ]
}

/// Makes `changes` in an open store, which stays bound to its cluster.
///
/// # Errors
/// [`StoreError::Write`].
pub async fn apply(store: &dyn Store, changes: &[SecretChange]) -> Result<(), StoreError> {
    for change in changes {
        match change {
            SecretChange::Set(name, bytes) => store.put_secret(name, bytes).await?,
            SecretChange::Remove(name) => drop(store.delete_secret(name).await?),
            SecretChange::RemoveUnless(..) => {}
        }
    }
    Ok(())
}
