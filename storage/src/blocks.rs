//! The users that a user has blocked.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::ids::{RoomId, UserId};

use crate::error::StoreError;

#[async_trait]
pub trait BlockStore: Send + Sync + Debug {
    /// Records whether `user` blocks `other`.
    async fn set_block(&self, user: UserId, other: UserId, is_blocked: bool) -> Result<(), StoreError>;
    /// The users that `user` has blocked, by id after `after`, at most `limit`.
    async fn blocked_by(
        &self,
        user: UserId,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<UserId>, StoreError>;
    /// Those among `users` who have blocked `blocked`, by id.
    async fn blockers(&self, users: &[UserId], blocked: UserId) -> Result<Vec<UserId>, StoreError>;
    /// The users who have blocked `blocked`, by id, at most `limit`. Scans all blocks.
    async fn all_blockers(&self, blocked: UserId, limit: usize) -> Result<Vec<UserId>, StoreError>;
    /// Whether one of two users is banned for good from a community of the other, and they share none.
    async fn are_parted_by_ban(&self, one: UserId, other: UserId) -> Result<bool, StoreError>;
    /// Whether one member of a conversation has blocked another, or a ban has parted them.
    async fn has_block(&self, room: RoomId) -> Result<bool, StoreError>;
}
