//! Notification settings: levels for communities, rooms and threads, keywords and quiet hours.
//!
//! A community's level is stored under the id of its log. A level is deleted with its room.

use std::{collections::HashMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    notification::NotificationLevel,
    rest::NotificationSettings,
    time::Timestamp,
};

use crate::StoreError;

/// A level that a user has chosen.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChosenLevel {
    pub user: UserId,
    pub room: RoomId,
    pub level: NotificationLevel,
    /// When it ends, if ever.
    pub until: Option<Timestamp>,
}

impl ChosenLevel {
    /// Whether it applies at `now`.
    #[must_use]
    pub fn is_active(&self, now: Timestamp) -> bool {
        self.until.is_none_or(|until| until > now)
    }
}

/// Notification levels and settings.
#[async_trait]
pub trait NotificationStore: Send + Sync + Debug {
    /// The levels of `user` that apply at `now`, by room after `after`, at most `limit`.
    async fn notification_levels(
        &self,
        user: UserId,
        now: Timestamp,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<ChosenLevel>, StoreError>;

    /// The levels that these users have chosen for these rooms, including those that have ended.
    async fn levels_of(&self, users: &[UserId], rooms: &[RoomId]) -> Result<Vec<ChosenLevel>, StoreError>;

    /// The levels `all` in these rooms, of users who have a push subscription.
    async fn pushed_levels(&self, rooms: &[RoomId]) -> Result<Vec<ChosenLevel>, StoreError>;

    /// Creates or replaces a level.
    async fn put_notification_level(&self, level: ChosenLevel) -> Result<(), StoreError>;

    /// Returns a room to the default level.
    async fn delete_notification_level(&self, user: UserId, room: RoomId) -> Result<(), StoreError>;

    /// The settings of those among `users` who have stored any.
    async fn notification_settings(
        &self,
        users: &[UserId],
    ) -> Result<HashMap<UserId, NotificationSettings>, StoreError>;

    /// The settings that were stored at `since` or later.
    async fn notification_settings_since(
        &self,
        since: Timestamp,
    ) -> Result<HashMap<UserId, NotificationSettings>, StoreError>;

    /// Creates or replaces a user's settings.
    async fn put_notification_settings(
        &self,
        user: UserId,
        settings: &NotificationSettings,
        now: Timestamp,
    ) -> Result<(), StoreError>;
}
