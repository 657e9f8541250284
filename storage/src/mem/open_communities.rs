//! [`OpenCommunityStore`] in memory.

use std::{
    collections::BTreeMap,
    ops::Bound::{Excluded, Unbounded},
};

use async_trait::async_trait;
use hubbub_protocol::ids::CommunityId;

use super::{
    MemStore,
    facts::{USER_MAX, USER_MIN},
};
use crate::{error::StoreError, facts::Community, open_communities::OpenCommunityStore};

#[async_trait]
impl OpenCommunityStore for MemStore {
    async fn open_communities(
        &self,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<Vec<Community>, StoreError> {
        let facts = &self.read("communities").await?.facts;
        let later = facts.communities.range((after.map_or(Unbounded, Excluded), Unbounded));
        Ok(later.map(|(_, community)| community).filter(|one| one.public).take(limit).cloned().collect())
    }

    async fn member_counts(&self, ids: &[CommunityId]) -> Result<BTreeMap<CommunityId, u64>, StoreError> {
        let facts = &self.read("members").await?.facts;
        let count = |&id: &CommunityId| (id, facts.members.range((id, USER_MIN)..=(id, USER_MAX)).count() as u64);
        Ok(ids.iter().map(count).filter(|(_, count)| *count > 0).collect())
    }
}
