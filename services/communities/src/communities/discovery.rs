//! Finding communities that anyone may join: the directory, and the preview behind an address.
//!
//! Names are matched here and not in the store, because the databases fold the case of ASCII letters only.
//!
//! # Invariant
//!
//! A private community, and a private room of an open one, are answered like something that does not exist.

use hubbub_actors::{Caller, answer::OrUnavailable as _, permissions::is_open};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId},
    limits::NAME_CHARS_MAX,
    names,
    permissions::Permissions,
    rest,
    text::optional_line,
};
use hubbub_storage::metadata;

use super::Communities;

/// Communities read and matched at a time: with descriptions of 1,024 characters, some hundred kilobytes.
const BATCH: usize = 250;
/// Batches that one request searches. If there are more, its page may be short and still have a `next`.
const BATCHES_MAX: usize = 20;

impl Communities {
    /// A page of the open communities, oldest first, whose name or description contains every word of `query`.
    ///
    /// # Errors
    /// `bad_request` for `q`, `unavailable`.
    pub async fn open_communities(
        &self,
        caller: Caller,
        query: String,
        after: Option<CommunityId>,
        limit: usize,
    ) -> Result<rest::Page<rest::OpenCommunity>, Refusal> {
        let query = names::folded(&optional_line("q", query, NAME_CHARS_MAX)?);
        let (found, next) = self.find_open(&query, after, limit).await?;
        let ids: Vec<CommunityId> = found.iter().map(|community| community.id).collect();
        let counts = self.shared.env.store.member_counts(&ids).await.or_unavailable()?;
        let own = self.shared.metadata_cache.communities_of(caller.user).await?;
        let mut items = Vec::new();
        for community in &found {
            let members = counts.get(&community.id).copied().unwrap_or_default();
            let joined = own.iter().any(|joined| joined.id == community.id);
            items.push(rest::OpenCommunity {
                community: self.shared.preview_with(community, members).await?,
                joined,
            });
        }
        Ok(rest::Page { items, next: next.map(|id| id.to_string()) })
    }

    /// At most `limit` matches, and the id after which the next page begins.
    async fn find_open(
        &self,
        query: &str,
        mut after: Option<CommunityId>,
        limit: usize,
    ) -> Result<(Vec<metadata::Community>, Option<CommunityId>), Refusal> {
        let mut found = Vec::new();
        for _ in 0..BATCHES_MAX {
            let batch = self.shared.env.store.open_communities(after, BATCH).await.or_unavailable()?;
            let is_last = batch.len() < BATCH;
            for community in batch {
                let id = community.id;
                if matches_query(&community, query) {
                    if found.len() == limit {
                        return Ok((found, after));
                    }
                    found.push(community);
                }
                after = Some(id);
            }
            if is_last {
                return Ok((found, None));
            }
        }
        Ok((found, after))
    }

    /// The open community that `id` names: its own id, or that of one of its rooms or threads.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn preview(&self, id: RoomId) -> Result<rest::Community, Refusal> {
        let metadata_cache = &self.shared.metadata_cache;
        let missing = || Refusal::not_found("open community");
        // A community's log is a room with the community's id.
        let mut room = metadata_cache.room(id).await?.ok_or_else(missing)?;
        let community = room.community.ok_or_else(missing)?;
        if let Some(parent) = room.parent {
            room = metadata_cache.room(parent.room).await?.ok_or_else(missing)?;
        }
        let community =
            metadata_cache.community(community).await?.filter(|found| found.public).ok_or_else(missing)?;
        if id != community.id.log() && !is_open(&room, &community, Permissions::VIEW) {
            return Err(missing());
        }
        self.shared.preview(&community).await
    }
}

/// `query` is folded already.
fn matches_query(community: &metadata::Community, query: &str) -> bool {
    if query.is_empty() {
        return true;
    }
    let (name, description) = (names::folded(&community.name), names::folded(&community.description));
    query.split(' ').all(|word| name.contains(word) || description.contains(word))
}
