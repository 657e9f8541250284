//! The set-up token: how a new installation gets its owner without a command line.
//!
//! The store keeps one secret, `setup`: 32 bytes while there is no owner yet, afterwards the word
//! `done`. The bytes are printed as a link when a node starts, and are good for making one account.
//!
//! # Invariants
//!
//! * Only one of several concurrent requests creates an owner, because [`claim`] deletes the token atomically.
//! * Once [`close`] has returned, no node gives out a token again.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_storage::{Store, StoreError};

use super::mac::constant_time_eq;

const NAME: &str = "setup";
const DONE: &[u8] = b"done";

/// The token while there is no owner; makes it at the first start.
///
/// # Errors
/// [`StoreError::Read`], [`StoreError::Write`].
pub async fn token(store: &dyn Store) -> Result<Option<String>, StoreError> {
    let fresh: [u8; 32] = rand::random();
    let stored = store.secret_or(NAME, &fresh).await?;
    if stored == DONE {
        return Ok(None);
    }
    // An existing account may have been promoted instead.
    if !store.owners(None, 1).await?.is_empty() {
        close(store).await?;
        return Ok(None);
    }
    Ok(Some(URL_SAFE_NO_PAD.encode(stored)))
}

/// Consumes the token if `offered` matches. On `true`, the caller creates the owner and calls [`close`], or
/// [`reopen`] on failure.
///
/// # Errors
/// [`StoreError::Read`], [`StoreError::Write`].
pub async fn claim(store: &dyn Store, offered: &str) -> Result<bool, StoreError> {
    match token(store).await? {
        Some(token) if constant_time_eq(&token, offered) => store.delete_secret(NAME).await,
        _ => Ok(false),
    }
}

/// Puts a claimed token back.
///
/// # Errors
/// [`StoreError::Read`], [`StoreError::Write`].
pub async fn reopen(store: &dyn Store, token: &str) -> Result<(), StoreError> {
    let bytes = URL_SAFE_NO_PAD.decode(token).unwrap_or_default();
    store.secret_or(NAME, &bytes).await.map(drop)
}

/// Notes that there is an owner.
///
/// # Errors
/// [`StoreError::Read`], [`StoreError::Write`].
pub async fn close(store: &dyn Store) -> Result<(), StoreError> {
    // Another node that is just starting may have written a token again: remove that as well.
    while store.secret_or(NAME, DONE).await? != DONE {
        store.delete_secret(NAME).await?;
    }
    Ok(())
}
