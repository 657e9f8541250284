//! When a store was last restored from a backup.

use hubbub_protocol::time::Timestamp;
use hubbub_storage::{Store, StoreError};

/// The key under which the store keeps the time of its last restore.
pub const RESTORED_AT: &str = "restored-at";

/// When `store` was last restored from a backup, if ever.
///
/// # Errors
/// [`StoreError::Read`].
pub async fn restored_at(store: &dyn Store) -> Result<Option<Timestamp>, StoreError> {
    let bytes = store.secret(RESTORED_AT).await?;
    Ok(bytes.and_then(|bytes| bytes.try_into().ok()).map(|bytes| Timestamp(i64::from_be_bytes(bytes))))
}
