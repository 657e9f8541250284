//! Confirmed mail addresses, and what their accounts want to get there.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{ids::UserId, time::Timestamp};

use crate::{error::StoreError, jobs::Job};

/// The address that an account has confirmed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailAddress {
    /// The account.
    pub user: UserId,
    /// The address.
    pub address: String,
    /// The language tag for its mails.
    pub language: String,
    /// Whether it gets digests.
    pub digests: bool,
    /// Messages up to this time are in no further digest.
    pub digested_at: Timestamp,
}

/// Confirmed addresses.
#[async_trait]
pub trait MailStore: Send + Sync + Debug {
    /// An account's address.
    async fn mail_address(&self, user: UserId) -> Result<Option<MailAddress>, StoreError>;

    /// Creates or replaces an account's address.
    async fn put_mail_address(&self, address: &MailAddress) -> Result<(), StoreError>;

    /// Changes the settings that are given.
    async fn set_mail_settings(
        &self,
        user: UserId,
        digests: Option<bool>,
        language: Option<String>,
    ) -> Result<(), StoreError>;

    /// Up to `limit` addresses that get digests and are digested up to `before` at most, oldest first.
    async fn due_digests(&self, before: Timestamp, limit: usize) -> Result<Vec<MailAddress>, StoreError>;

    /// Atomically sets an account's `digested_at`, and adds the job that sends the digest.
    async fn set_digested(&self, user: UserId, at: Timestamp, job: Option<&Job>) -> Result<(), StoreError>;
}
