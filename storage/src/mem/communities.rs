//! [`CommunityStore`] in memory.

use std::ops::Bound::{Excluded, Unbounded};

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, UserId};

use super::{MemStore, metadata::distinct};
use crate::{communities::CommunityStore, error::StoreError, metadata::Community};

#[async_trait]
impl CommunityStore for MemStore {
    async fn communities(&self, ids: &[CommunityId]) -> Result<Vec<Community>, StoreError> {
        let metadata = &self.read("communities").await?.metadata;
        Ok(distinct(ids).filter_map(|id| metadata.communities.get(id)).cloned().collect())
    }

    async fn community_by_name(&self, name: &str) -> Result<Option<Community>, StoreError> {
        let metadata = &self.read("a community").await?.metadata;
        let named = metadata.communities.values().filter(|known| known.name == name);
        Ok(named.min_by_key(|known| (known.created_at, known.id)).cloned())
    }

    async fn communities_of(&self, user: UserId) -> Result<Vec<Community>, StoreError> {
        let metadata = &self.read("communities").await?.metadata;
        let all = metadata.communities.values();
        let own = all.filter(|known| metadata.is_member(known.id, user));
        Ok(own.cloned().collect())
    }

    async fn owned_by(&self, user: UserId, limit: usize) -> Result<Vec<Community>, StoreError> {
        let metadata = &self.read("communities").await?.metadata;
        let theirs = metadata.communities.values().filter(|community| community.owner == user);
        Ok(theirs.take(limit).cloned().collect())
    }

    async fn list_communities(
        &self,
        name: Option<&str>,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<Vec<Community>, StoreError> {
        let metadata = &self.read("communities").await?.metadata;
        let all = metadata.communities.range((after.map_or(Unbounded, Excluded), Unbounded));
        let named = all.map(|(_, community)| community).filter(|known| name.is_none_or(|name| known.name == name));
        Ok(named.take(limit).cloned().collect())
    }

    async fn open_communities(
        &self,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<Vec<Community>, StoreError> {
        let metadata = &self.read("communities").await?.metadata;
        let later = metadata.communities.range((after.map_or(Unbounded, Excluded), Unbounded));
        Ok(later.map(|(_, community)| community).filter(|one| one.public).take(limit).cloned().collect())
    }
}
