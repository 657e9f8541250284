//! A community as outsiders see it: imported people who have not been claimed do not count as members.

use hubbub_actors::answer::OrUnavailable as _;
use hubbub_protocol::{error::Refusal, ids::CommunityId, rest};
use hubbub_storage::metadata;

use super::{Shared, rest_community_with};

/// Counting reads a row for each person, so counts above this are kept for a while.
const UNCACHED_COUNT_MAX: u64 = 1_000;
const CACHE_TTL_MS: u64 = 60_000;

impl Shared {
    /// The community for an invite or the directory.
    pub(crate) async fn preview(&self, community: &metadata::Community) -> Result<rest::Community, Refusal> {
        let members = self.metadata_cache.community_member_count(community.id).await?;
        self.preview_with(community, members).await
    }

    /// The same, given the number of all its members.
    pub(crate) async fn preview_with(
        &self,
        community: &metadata::Community,
        members: u64,
    ) -> Result<rest::Community, Refusal> {
        let imported = self.imported_count(community.id).await?;
        Ok(rest_community_with(community, members.saturating_sub(imported)))
    }

    async fn imported_count(&self, id: CommunityId) -> Result<u64, Refusal> {
        let (counts, now) = (&self.imported_counts, self.env.now());
        let kept = {
            let mut counts = counts.lock();
            counts.retain(|_, (_, at)| now.ms_since(*at) < CACHE_TTL_MS);
            counts.get(&id).map(|(count, _)| *count)
        };
        if let Some(count) = kept {
            return Ok(count);
        }
        let count = self.env.store.imported_member_count(id).await.or_unavailable()?;
        if count > UNCACHED_COUNT_MAX {
            counts.lock().insert(id, (count, now));
        }
        Ok(count)
    }
}
