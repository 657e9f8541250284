//! [`BlockStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, UserId};

use super::{
    MemStore,
    metadata::{Metadata, distinct},
    moderation_metadata::ModerationMetadata,
};
use crate::{blocks::BlockStore, error::StoreError, metadata::SanctionKind};

fn are_parted(metadata: &Metadata, people: &[UserId]) -> bool {
    let is_member = |community, user: &UserId| metadata.members.contains_key(&(community, *user));
    let is_banned_near = |(community, moderation): (&_, &ModerationMetadata)| {
        let is_banned = |user: &UserId| {
            moderation.sanctions.get(&(SanctionKind::Ban, *user)).is_some_and(|ban| ban.until.is_none())
        };
        people.iter().any(is_banned) && people.iter().any(|user| is_member(*community, user))
    };
    let share_one = || metadata.communities.keys().any(|id| people.iter().all(|user| is_member(*id, user)));
    metadata.moderation.iter().any(is_banned_near) && !share_one()
}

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

    async fn all_blockers(&self, blocked: UserId, limit: usize) -> Result<Vec<UserId>, StoreError> {
        let blocks = &self.read("blocks").await?.metadata.blocks;
        Ok(blocks.iter().filter(|(_, other)| *other == blocked).take(limit).map(|(user, _)| *user).collect())
    }

    async fn are_parted_by_ban(&self, one: UserId, other: UserId) -> Result<bool, StoreError> {
        Ok(are_parted(&self.read("blocks").await?.metadata, &[one, other]))
    }

    async fn has_block(&self, room: RoomId) -> Result<bool, StoreError> {
        let metadata = &self.read("blocks").await?.metadata;
        let is_here = |user: &UserId| metadata.is_room_member(room, *user);
        let people: Vec<UserId> = metadata.users.keys().copied().filter(is_here).collect();
        Ok(metadata.blocks.iter().any(|(user, other)| is_here(user) && is_here(other))
            || are_parted(metadata, &people))
    }
}
