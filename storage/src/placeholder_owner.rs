//! The account that owns imported communities until the installation has an owner.

use hubbub_protocol::ids::UserId;

use crate::{Store, StoreError};

/// The key of the account's id among the store's secrets.
pub const KEY: &str = "archive_owner";

/// The account, if an import has created it.
///
/// # Errors
/// [`StoreError::Read`].
pub async fn find(store: &dyn Store) -> Result<Option<UserId>, StoreError> {
    let Some(kept) = store.secret(KEY).await? else { return Ok(None) };
    Ok(store.user(decode(&kept)?).await?.map(|user| user.id))
}

/// The id in the record at [`KEY`].
///
/// # Errors
/// [`StoreError::Damaged`], with the remedy.
pub fn decode(record: &[u8]) -> Result<UserId, StoreError> {
    let id = record.try_into().map_err(|_| {
        StoreError::Damaged(format!(
            "the store's record `{KEY}` is damaged: remove it with `DELETE FROM secret WHERE name = '{KEY}'`; then \
             give imported communities an owner with `hubbub community hand-over`"
        ))
    })?;
    Ok(UserId::from_raw(u64::from_be_bytes(id)))
}

/// Forgets the placeholder account once its communities have passed to the first owner.
///
/// # Errors
/// [`StoreError::Write`].
pub async fn forget(store: &dyn Store) -> Result<(), StoreError> {
    store.delete_secret(KEY).await.map(drop)
}
