//! Drafts: at most one unsent text for each user and room.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    rest::Draft,
    time::Timestamp,
};

use crate::error::StoreError;

/// Maximum tombstones of removed drafts per user.
pub(crate) const REMOVALS_MAX: usize = 20;

/// Drafts. They are deleted with their room, and when their user is erased.
#[async_trait]
pub trait DraftStore: Send + Sync + Debug {
    /// The drafts of `user`, by room. Those removed most recently are among them, with an empty text.
    async fn drafts(&self, user: UserId) -> Result<Vec<Draft>, StoreError>;

    /// Adds or replaces a draft, unless the user has `max` others. Returns whether it did.
    async fn put_draft(&self, user: UserId, draft: &Draft, max: usize) -> Result<bool, StoreError>;

    /// Removes a draft, if there is one, and records when.
    async fn delete_draft(&self, user: UserId, room: RoomId, now: Timestamp) -> Result<(), StoreError>;

    /// Removes everyone's drafts in a room and its threads that were saved before `before`.
    async fn delete_old_drafts(&self, room: RoomId, before: Timestamp) -> Result<(), StoreError>;
}
