//! When a store was last restored from a backup.

use hubbub_protocol::time::Timestamp;
use hubbub_storage::{Store, StoreError};

use super::record::read_bytes;

/// The key under which the store keeps the time of its last restore.
pub const RESTORED_AT: &str = "restored-at";

/// When `store` was last restored from a backup, if ever.
///
/// # Errors
/// [`StoreError::Read`].
pub async fn restored_at(store: &dyn Store) -> Result<Option<Timestamp>, StoreError> {
    let bytes = read_bytes(store, RESTORED_AT, "clients may then reload their data once").await?;
    Ok(bytes.map(|bytes| Timestamp(i64::from_be_bytes(bytes))))
}
