//! [`NotificationStore`] in memory.

use std::collections::HashMap;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    notification::NotificationLevel,
    rest::NotificationSettings,
    time::Timestamp,
};

use super::MemStore;
use crate::{NotificationStore, StoreError, notifications::ChosenLevel};

#[async_trait]
impl NotificationStore for MemStore {
    async fn notification_levels(
        &self,
        user: UserId,
        now: Timestamp,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<ChosenLevel>, StoreError> {
        let levels = self.read("notification levels").await?;
        let is_match =
            |level: &&ChosenLevel| level.user == user && Some(level.room) > after && level.is_active(now);
        Ok(levels.metadata.notification_levels.values().filter(is_match).take(limit).copied().collect())
    }

    async fn levels_of(&self, users: &[UserId], rooms: &[RoomId]) -> Result<Vec<ChosenLevel>, StoreError> {
        let levels = &self.read("notification levels").await?.metadata.notification_levels;
        Ok(levels
            .values()
            .filter(|level| users.contains(&level.user) && rooms.contains(&level.room))
            .copied()
            .collect())
    }

    async fn pushed_levels(&self, rooms: &[RoomId]) -> Result<Vec<ChosenLevel>, StoreError> {
        let metadata = &self.read("notification levels").await?.metadata;
        let is_pushed = |user| metadata.push_subscriptions.values().any(|subscription| subscription.user == user);
        let all = metadata.notification_levels.values().filter(|level| level.level == NotificationLevel::All);
        Ok(all.filter(|level| rooms.contains(&level.room) && is_pushed(level.user)).copied().collect())
    }

    async fn put_notification_level(&self, level: ChosenLevel) -> Result<(), StoreError> {
        self.write("a notification level")
            .await?
            .metadata
            .notification_levels
            .insert((level.user, level.room), level);
        Ok(())
    }

    async fn delete_notification_level(&self, user: UserId, room: RoomId) -> Result<(), StoreError> {
        self.write("a notification level").await?.metadata.notification_levels.remove(&(user, room));
        Ok(())
    }

    async fn notification_settings(
        &self,
        users: &[UserId],
    ) -> Result<HashMap<UserId, NotificationSettings>, StoreError> {
        let all = &self.read("notification settings").await?.metadata.notification_settings;
        Ok(users.iter().filter_map(|user| Some((*user, all.get(user)?.0.clone()))).collect())
    }

    async fn notification_settings_since(
        &self,
        since: Timestamp,
    ) -> Result<HashMap<UserId, NotificationSettings>, StoreError> {
        let all = &self.read("notification settings").await?.metadata.notification_settings;
        Ok(all
            .iter()
            .filter(|(_, (_, at))| *at >= since)
            .map(|(user, (settings, _))| (*user, settings.clone()))
            .collect())
    }

    async fn put_notification_settings(
        &self,
        user: UserId,
        settings: &NotificationSettings,
        now: Timestamp,
    ) -> Result<(), StoreError> {
        self.write("notification settings")
            .await?
            .metadata
            .notification_settings
            .insert(user, (settings.clone(), now));
        Ok(())
    }
}
