//! Named secrets that all nodes share, such as signing keys.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::error::StoreError;

#[async_trait]
pub trait SecretStore: Send + Sync + Debug {
    /// The secret `name`, which is set to `fresh` if it does not exist. Atomic, so two nodes that start together get the
    /// same secret.
    async fn secret_or(&self, name: &str, fresh: &[u8]) -> Result<Vec<u8>, StoreError>;
    /// Creates or replaces the secret `name`.
    async fn put_secret(&self, name: &str, bytes: &[u8]) -> Result<(), StoreError>;
    /// Sets the secret `name` to `after` if it is `before`, where `None` means absent. Returns whether it did.
    async fn swap_secret(&self, name: &str, before: Option<&[u8]>, after: &[u8]) -> Result<bool, StoreError>;
    /// The secret `name`, if it exists.
    async fn secret(&self, name: &str) -> Result<Option<Vec<u8>>, StoreError>;
    /// Deletes the secret `name`. Returns whether it existed.
    async fn delete_secret(&self, name: &str) -> Result<bool, StoreError>;
}
