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
    let kept = store.secret(KEY).await?;
    let Some(id) = kept.and_then(|kept| Some(UserId::from_raw(u64::from_be_bytes(kept.try_into().ok()?)))) else {
        return Ok(None);
    };
    Ok(store.user(id).await?.map(|user| user.id))
}

/// Forgets the placeholder account once its communities have passed to the first owner.
///
/// # Errors
/// [`StoreError::Write`].
pub async fn forget(store: &dyn Store) -> Result<(), StoreError> {
    store.delete_secret(KEY).await.map(drop)
}
