//! [`BlockStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, UserId};

use super::{MemStore, metadata::distinct};
use crate::{blocks::BlockStore, error::StoreError};

#[async_trait]
impl BlockStore for MemStore {
    async fn set_block(&self, user: UserId, other: UserId, is_blocked: bool) -> Result<(), StoreError> {
        let blocks = &mut self.write("a block").await?.metadata.blocks;
        if is_blocked {
            blocks.insert((user, other));
        } else {
            blocks.remove(&(user, other));
        }
        Ok(())
    }

    async fn blocked_by(
        &self,
        user: UserId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<UserId>, StoreError> {
        let blocks = &self.read("blocks").await?.metadata.blocks;
        let theirs = blocks.iter().filter(|(by, other)| *by == user && Some(*other) > after);
        Ok(theirs.take(limit).map(|(_, other)| *other).collect())
    }

    async fn blockers(&self, users: &[UserId], blocked: UserId) -> Result<Vec<UserId>, StoreError> {
        let blocks = &self.read("blocks").await?.metadata.blocks;
        Ok(distinct(users).copied().filter(|user| blocks.contains(&(*user, blocked))).collect())
    }

    async fn has_block(&self, room: RoomId) -> Result<bool, StoreError> {
        let metadata = &self.read("blocks").await?.metadata;
        let is_here = |user: &UserId| metadata.is_room_member(room, *user);
        Ok(metadata.blocks.iter().any(|(user, other)| is_here(user) && is_here(other)))
    }
}
