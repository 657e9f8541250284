//! Communities.
//!
//! They are written by [`Effect`](crate::Effect)s, together with the events that report the change.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, UserId};

use crate::{error::StoreError, metadata::Community};

#[async_trait]
pub trait CommunityStore: Send + Sync + Debug {
    async fn community(&self, id: CommunityId) -> Result<Option<Community>, StoreError> {
        Ok(self.communities(&[id]).await?.pop())
    }
    /// The communities among `ids` that exist, in any order.
    async fn communities(&self, ids: &[CommunityId]) -> Result<Vec<Community>, StoreError>;
    /// The oldest community with this name.
    async fn community_by_name(&self, name: &str) -> Result<Option<Community>, StoreError>;
    /// Communities a user is a member of, by id.
    async fn communities_of(&self, user: UserId) -> Result<Vec<Community>, StoreError>;
    /// Communities that belong to a user, by id, at most `limit`.
    async fn owned_by(&self, user: UserId, limit: usize) -> Result<Vec<Community>, StoreError>;
    /// Communities by id after `after`, at most `limit`; with `name`, only those with exactly that name.
    async fn list_communities(
        &self,
        name: Option<&str>,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<Vec<Community>, StoreError>;
    /// Public communities, by id after `after`, at most `limit`.
    async fn open_communities(
        &self,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<Vec<Community>, StoreError>;
}
