//! Invites and the count of their uses.
//!
//! The store enforces an invite's limit and expiry, because only the database can do so atomically for all nodes.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, UserId},
    time::Timestamp,
};

use crate::{error::StoreError, metadata::Invite};

#[async_trait]
pub trait InviteStore: Send + Sync + Debug {
    /// An invite, used up or not.
    async fn invite(&self, code: &str) -> Result<Option<Invite>, StoreError> {
        Ok(self.invites_by_code(&[code.to_owned()]).await?.pop())
    }
    /// The invites among `codes` that exist, used up or not, in any order.
    async fn invites_by_code(&self, codes: &[String]) -> Result<Vec<Invite>, StoreError>;
    /// Invites of a community, newest first, at most 1,000.
    async fn invites_of(&self, community: CommunityId) -> Result<Vec<Invite>, StoreError> {
        self.invites(community, None, None, 1_000).await
    }
    /// Invites of a community, optionally only those created by `by`: newest first, then by code. At most `limit`, starting
    /// after the invite whose creation time and code are `after`.
    async fn invites(
        &self,
        community: CommunityId,
        by: Option<UserId>,
        after: Option<(Timestamp, &str)>,
        limit: usize,
    ) -> Result<Vec<Invite>, StoreError>;
    /// Atomically counts one use of an invite and returns the invite; `None` if it is unknown, expired or used up.
    async fn use_invite(&self, code: &str, now: Timestamp) -> Result<Option<Invite>, StoreError> {
        self.add_invite_uses(code, 1, now).await
    }
    /// The same for several uses, all or none.
    async fn add_invite_uses(&self, code: &str, uses: u32, now: Timestamp) -> Result<Option<Invite>, StoreError>;
    /// Atomically takes back one use of an invite, after a join has failed. An unknown or unused invite is left as it is.
    async fn give_back_invite(&self, code: &str) -> Result<(), StoreError>;
}
