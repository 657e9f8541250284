//! [`NotificationStore`] in memory.

use std::ops::Bound::{Excluded, Included, Unbounded};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    notification::NotificationLevel,
};

use super::MemStore;
use crate::{error::StoreError, notifications::NotificationStore};

#[async_trait]
impl NotificationStore for MemStore {
    async fn notification_levels(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<(RoomId, NotificationLevel)>, StoreError> {
        let levels = &self.read("notification levels").await?.facts.notification_levels;
        let first = after.map_or(Included((user, RoomId::from_raw(0))), |room| Excluded((user, room)));
        let theirs = levels.range((first, Unbounded)).take_while(|((owner, _), _)| *owner == user);
        Ok(theirs.take(limit).map(|((_, room), level)| (*room, *level)).collect())
    }

    async fn set_notification_level(
        &self,
        user: UserId,
        room: RoomId,
        level: Option<NotificationLevel>,
    ) -> Result<(), StoreError> {
        let levels = &mut self.write("a notification level").await?.facts.notification_levels;
        match level {
            Some(level) => levels.insert((user, room), level),
            None => levels.remove(&(user, room)),
        };
        Ok(())
    }
}
