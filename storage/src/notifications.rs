//! The notification level that each user has chosen for a room.
//!
//! A level is deleted with its room.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    notification::NotificationLevel,
};

use crate::error::StoreError;

/// Notification levels.
#[async_trait]
pub trait NotificationStore: Send + Sync + Debug {
    /// The levels that `user` has chosen, by room after `after`, at most `limit`.
    async fn notification_levels(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<(RoomId, NotificationLevel)>, StoreError>;
    /// Sets the level of `user` in `room`; `None` returns to the default.
    async fn set_notification_level(
        &self,
        user: UserId,
        room: RoomId,
        level: Option<NotificationLevel>,
    ) -> Result<(), StoreError>;
}
