//! Rooms, threads and conversations, without their logs.
//!
//! They are written by [`Effect`](crate::Effect)s, together with the events that report the change.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::ids::{CommunityId, RoomId, UserId};

use crate::{
    error::StoreError,
    metadata::{Requests, Room},
};

#[async_trait]
pub trait RoomStore: Send + Sync + Debug {
    async fn room(&self, id: RoomId) -> Result<Option<Room>, StoreError> {
        Ok(self.rooms(&[id]).await?.pop())
    }
    /// The rooms among `ids` that exist, in any order.
    async fn rooms(&self, ids: &[RoomId]) -> Result<Vec<Room>, StoreError>;
    /// The rooms of a community by position and id, including threads if `threads` is set.
    async fn rooms_of(&self, community: CommunityId, threads: bool) -> Result<Vec<Room>, StoreError>;
    /// The direct conversation of these two users, if there is one.
    async fn dm_of(&self, one: UserId, other: UserId) -> Result<Option<Room>, StoreError>;
    /// Threads of `room` older than the thread `before`, newest first, at most `limit`.
    async fn threads_of(&self, room: RoomId, before: Option<RoomId>, limit: usize)
    -> Result<Vec<Room>, StoreError>;
    /// Rooms that are marked as published, by id after `after`, at most `limit`. Their communities may be closed.
    async fn published_rooms(&self, after: Option<RoomId>, limit: usize) -> Result<Vec<Room>, StoreError>;
    /// Replaces a conversation's message requests if they are still `old`. Returns whether it did.
    async fn swap_requests(&self, room: RoomId, old: &Requests, new: &Requests) -> Result<bool, StoreError>;
}
