//! Credentials other than passwords: second factors, identities at other providers, and certificates. The node defines
//! each kind and its body. An account's credentials are erased with it.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{ids::UserId, time::Timestamp};

use crate::error::StoreError;

/// The kind of credential that an account has, under its id, exactly while it has a second factor.
pub const SECOND_FACTOR: &str = "second_factor";

#[derive(Clone, PartialEq, Eq)]
pub struct Credential {
    pub kind: String,
    /// Unique within its kind.
    pub name: String,
    /// Its account, unless it belongs to the installation.
    pub user: Option<UserId>,
    /// Its content, as JSON.
    pub body: String,
    /// Reads may still return it for some time after it expires.
    pub expires_at: Option<Timestamp>,
}

impl Debug for Credential {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Credential").field("kind", &self.kind).field("user", &self.user).finish_non_exhaustive()
    }
}

impl Credential {
    /// Whether it is unexpired at `now`.
    #[must_use]
    pub fn is_valid(&self, now: Timestamp) -> bool {
        self.expires_at.is_none_or(|end| end > now)
    }
}

/// One part of a transaction on credentials.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CredentialChange {
    /// Creates a credential, whose name must be free.
    Add(Credential),
    /// Creates or replaces a credential.
    Put(Credential),
    /// Deletes the credential with this kind and name, if it exists.
    Delete(&'static str, String),
}

#[async_trait]
pub trait CredentialStore: Send + Sync + Debug {
    async fn credential(&self, kind: &str, name: &str) -> Result<Option<Credential>, StoreError>;

    /// The credentials of a kind, optionally only those of `user`; by name after `after`, at most `limit`.
    async fn credentials(
        &self,
        kind: &str,
        user: Option<UserId>,
        after: &str,
        limit: usize,
    ) -> Result<Vec<Credential>, StoreError>;

    /// Makes all changes, or none.
    ///
    /// # Errors
    /// [`StoreError::Taken`] if the name of an added credential is taken.
    async fn change_credentials(&self, changes: &[CredentialChange]) -> Result<(), StoreError>;

    /// Creates a credential, unless one of its name is valid at `now`. Returns whether it did.
    async fn add_credential(&self, credential: &Credential, now: Timestamp) -> Result<bool, StoreError>;

    /// Replaces a credential if its body is still `before`. Returns whether it did.
    async fn replace_credential(&self, credential: &Credential, before: &str) -> Result<bool, StoreError>;

    /// Deletes up to `limit` credentials that have expired at `now`. Returns how many.
    async fn prune_credentials(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError>;
}
