//! The installation's security log. Its entries are numbered from 1; the node chains them by their hashes.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::error::StoreError;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SecurityEntry {
    /// Its number.
    pub seq: u64,
    /// Its content, as JSON.
    pub body: String,
    /// The hash of the content.
    pub hash: String,
}

#[async_trait]
pub trait SecurityLogStore: Send + Sync + Debug {
    /// The entries after `after`, oldest first, at most `limit`.
    async fn security_entries(&self, after: u64, limit: usize) -> Result<Vec<SecurityEntry>, StoreError>;

    /// The newest entry.
    async fn last_security_entry(&self) -> Result<Option<SecurityEntry>, StoreError>;

    /// Atomically adds entries and deletes those up to `delete_through`.
    ///
    /// # Errors
    /// [`StoreError::Taken`] if one of their numbers is in use.
    async fn add_security_entries(&self, entries: &[SecurityEntry], delete_through: u64) -> Result<(), StoreError>;
}
