//! What a restore changes in a store, so that nothing from after the backup is trusted.
//!
//! A restored log ends earlier, and its sequence numbers are used again. So:
//!
//! * The store records the time of the restore, which `hello` passes on to clients. It is a row like any other: every
//!   node reads the same, and later backups and moves keep it.
//! * The keys of resume tokens and of hints in Redis are removed. The next start makes new ones, so older sessions are
//!   closed with 4007 and older hints are ignored.
//!
//! The search index compares its last event with the log by itself, and pages are cached in memory only.

use hubbub_protocol::time::Timestamp;
use hubbub_storage::transfer::backup::SecretChange;

use crate::{auth::resume_token, cache, store::restored::RESTORED_AT, store_cluster};

/// The changes of a restore at `now`. The store stays that of its cluster only if that is `cluster`.
#[must_use]
pub fn changes(now: Timestamp, cluster: Option<u128>) -> Vec<SecretChange> {
    let cluster = cluster.map(|cluster| cluster.to_be_bytes().to_vec()).unwrap_or_default();
    vec![
        SecretChange::RemoveUnless(store_cluster::NAME, cluster),
        SecretChange::Remove(resume_token::KEY),
        SecretChange::Remove(cache::KEY),
        SecretChange::Set(RESTORED_AT, now.0.to_be_bytes().to_vec()),
    ]
}
