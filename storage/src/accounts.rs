//! Accounts and their passwords.
//!
//! Two nodes may change one account at the same time, so [`AccountStore::replace_user`] is a compare-and-swap: the loser
//! reads the account again.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    event::Event,
    ids::{ShardSeq, UserId},
    shard::ShardId,
};

use crate::{StoredEvent, error::StoreError, metadata::User};

#[async_trait]
pub trait AccountStore: Send + Sync + Debug {
    /// Creates an account, with a password hash unless it signs in through another provider.
    ///
    /// # Errors
    /// [`StoreError::Taken`] if the name is taken.
    async fn create_user(&self, user: &User, password_hash: Option<&str>) -> Result<(), StoreError>;
    /// The password hash of an account, if it has one.
    async fn password_hash(&self, user: UserId) -> Result<Option<String>, StoreError>;
    /// Replaces the password hash.
    async fn set_password_hash(&self, user: UserId, hash: &str) -> Result<(), StoreError>;
    async fn user(&self, id: UserId) -> Result<Option<User>, StoreError> {
        Ok(self.users(&[id]).await?.pop())
    }
    /// The accounts among `ids` that exist, in any order.
    async fn users(&self, ids: &[UserId]) -> Result<Vec<User>, StoreError>;
    /// The account with this name.
    async fn user_by_name(&self, name: &str) -> Result<Option<User>, StoreError>;
    /// The accounts and imported people with this address, ignoring ASCII case; by id, at most `limit`.
    async fn users_by_email(&self, email: &str, limit: usize) -> Result<Vec<User>, StoreError>;

    /// Accounts by id after `after`, at most `limit`.
    async fn list_users(&self, after: Option<UserId>, limit: usize) -> Result<Vec<User>, StoreError>;
    /// The number of accounts that people can sign in to, which leaves out imported ones and bots.
    async fn count_users(&self) -> Result<u64, StoreError>;
    /// Accounts that own the installation and may sign in, by id after `after`, at most `limit`.
    async fn owners(&self, after: Option<UserId>, limit: usize) -> Result<Vec<User>, StoreError>;
    /// Replaces `before` with `after`, except for the name, if the stored account still equals `before`. Returns whether it did.
    async fn replace_user(&self, before: &User, after: &User) -> Result<bool, StoreError>;

    /// The events of `user` in a range of a shard's feed, in order. `with_references` adds other people's events that
    /// contain the user's id, such as mentions and forwards.
    async fn written_by(
        &self,
        shard: ShardId,
        user: UserId,
        after: ShardSeq,
        until: ShardSeq,
        with_references: bool,
    ) -> Result<Vec<StoredEvent>, StoreError>;

    /// Replaces stored events with these, which differ only in their text.
    async fn rewrite_events(&self, events: &[Event]) -> Result<(), StoreError>;

    /// Removes the reasons that `user` gave in reports, sanctions and audit logs, and what reports quote of the user.
    /// The notes and warnings that the user wrote go too. It reads those tables whole.
    async fn erase_reasons(&self, user: UserId) -> Result<(), StoreError>;

    /// Removes a user's profile and nicknames, also from audit logs and reports, and the notes and warnings about them.
    async fn erase_profile(&self, user: UserId) -> Result<(), StoreError>;
}
