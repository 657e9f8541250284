//! Confirmed mail addresses and their digest settings.

use async_trait::async_trait;
use hubbub_protocol::{ids::UserId, time::Timestamp};

use crate::{
    credentials::{Credential, CredentialStore},
    error::StoreError,
    jobs::Job,
};

/// Released stores keep the records of mailed messages in the `credential` table, under this kind.
const MAILED_MESSAGES: &str = "mailed_messages";

/// The address that an account has confirmed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailAddress {
    /// The account.
    pub user: UserId,
    pub address: String,
    /// The language tag for its mails.
    pub language: String,
    /// Whether it gets digests.
    pub digests: bool,
    /// Future digests exclude messages up to this time.
    pub digested_at: Timestamp,
}

/// Confirmed addresses, and the progress of their digests.
#[async_trait]
pub trait MailStore: CredentialStore {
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

    /// Up to `limit` addresses that get digests and whose `digested_at` is at most `before`, oldest first.
    async fn due_digests(&self, before: Timestamp, limit: usize) -> Result<Vec<MailAddress>, StoreError>;

    /// Atomically sets an account's `digested_at`, and adds the job that sends the digest.
    async fn set_digested(&self, user: UserId, at: Timestamp, job: Option<&Job>) -> Result<(), StoreError>;

    /// The record of the messages that have been mailed to `user`, as JSON. It is erased with the account.
    async fn mailed_messages(&self, user: UserId) -> Result<Option<String>, StoreError> {
        Ok(self.credential(MAILED_MESSAGES, &user.to_string()).await?.map(|row| row.body))
    }

    /// Sets that record to `after` if it is still `before`, where `None` means absent. Returns whether it did.
    async fn swap_mailed_messages(
        &self,
        user: UserId,
        before: Option<&str>,
        after: &str,
    ) -> Result<bool, StoreError> {
        let row = Credential {
            kind: MAILED_MESSAGES.to_owned(),
            name: user.to_string(),
            user: Some(user),
            body: after.to_owned(),
            expires_at: None,
        };
        match before {
            Some(before) => self.replace_credential(&row, before).await,
            // These rows never expire, so the time has no effect.
            None => self.add_credential(&row, Timestamp(0)).await,
        }
    }
}
