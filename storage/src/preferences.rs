//! What a user has chosen for a room (favourite, marked as unread), and whether the user is invisible.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    rest::RoomPreference,
};

use crate::error::StoreError;

/// A user's choices about rooms and presence.
#[async_trait]
pub trait PreferenceStore: Send + Sync + Debug {
    /// The rooms that `user` has marked in some way, by id after `after`, at most `limit`.
    async fn room_preferences(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<RoomPreference>, StoreError>;

    /// Records whether a room is a favourite of `user`.
    async fn set_favourite(&self, user: UserId, room: RoomId, favourite: bool) -> Result<(), StoreError>;

    /// Marks a room as unread from `seq` on; `None` removes the mark.
    async fn set_unread_from(&self, user: UserId, room: RoomId, seq: Option<Seq>) -> Result<(), StoreError>;

    /// Records whether `user` has chosen to look offline.
    async fn set_invisible(&self, user: UserId, invisible: bool) -> Result<(), StoreError>;
}
