//! How many members communities and rooms have, and who takes part in conversations.

use std::sync::Arc;

use futures_util::future::try_join_all;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
};
use hubbub_storage::{BatchLoadError, metadata::Room};

use super::MetadataCache;
use crate::answer::OrUnavailable as _;

impl MetadataCache {
    /// How many members a room has.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn member_count(&self, room: &Room) -> Result<u64, Refusal> {
        match room.community {
            None => Ok(self.participants(room.id).await?.len() as u64),
            Some(_) if room.own_membership() => self.count(room.id, || self.reads.room_counts.get(room.id)).await,
            Some(community) => self.community_member_count(community).await,
        }
    }

    /// How many members a community has.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn community_member_count(&self, id: CommunityId) -> Result<u64, Refusal> {
        self.count(id.log(), || self.reads.community_counts.get(id)).await
    }

    /// Unlike other metadata, a count that changed while it was read is returned: in a rush of joins it always has.
    async fn count<F>(&self, key: RoomId, read: impl FnOnce() -> F + Send) -> Result<u64, Refusal>
    where
        F: Future<Output = Result<Option<u64>, BatchLoadError>> + Send,
    {
        if let Some(known) = self.counts.find(&key) {
            return Ok(known);
        }
        let stamp = self.counts.stamp(key);
        let count = read().await.or_unavailable()?.unwrap_or_default();
        self.counts.fill(key, stamp, count);
        Ok(count)
    }

    /// The participants of a conversation, sorted.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn participants(&self, room: RoomId) -> Result<Arc<[UserId]>, Refusal> {
        self.cached(&self.participants, room, Self::load_participants).await
    }

    /// The same for several conversations, in the order given.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn people_of(&self, rooms: &[RoomId]) -> Result<Vec<Arc<[UserId]>>, Refusal> {
        try_join_all(rooms.iter().map(|room| self.participants(*room))).await
    }
}
