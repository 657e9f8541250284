//! What the directory of open communities reads.

use std::{collections::BTreeMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::ids::CommunityId;

use crate::{error::StoreError, facts::Community};

/// The communities that anyone may join. Reads fail with [`StoreError::Read`].
#[async_trait]
pub trait OpenCommunityStore: Send + Sync + Debug {
    /// Public communities, by id after `after`, at most `limit`.
    async fn open_communities(
        &self,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<Vec<Community>, StoreError>;
    /// The number of members of each of these communities. One without members is left out.
    async fn member_counts(&self, ids: &[CommunityId]) -> Result<BTreeMap<CommunityId, u64>, StoreError>;
}
