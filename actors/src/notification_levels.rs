//! The notification level that each user has chosen for a room.
//!
//! A change is stored first and then pushed to the user's devices. A push can be lost, so clients read the list again
//! after connecting.

use std::sync::Arc;

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
    notification::NotificationLevel,
    push::Push,
    rest::RoomNotificationLevel,
    room::RoomKind,
};

use crate::{answer::OrUnavailable as _, directory::Directory, env::Env, peers::Notifier, user_locks::UserLocks};

/// The notification levels of all users.
#[derive(Debug, Clone)]
pub struct NotificationLevels {
    pub(crate) env: Arc<Env>,
    pub(crate) directory: Arc<Directory>,
    pub(crate) user_locks: Arc<UserLocks>,
    pub(crate) notifier: Arc<Notifier>,
}

impl NotificationLevels {
    /// Up to `limit` levels that `user` has chosen, ordered by room and starting after `after`.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn list(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<RoomNotificationLevel>, Refusal> {
        let levels = self.env.store.notification_levels(user, after, limit).await.or_unavailable()?;
        Ok(levels.into_iter().map(|(room, level)| RoomNotificationLevel { room, level }).collect())
    }

    /// Sets the level of a room that `user` can see.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `forbidden`, `unavailable`.
    pub async fn set(&self, user: UserId, room: RoomId, level: NotificationLevel) -> Result<(), Refusal> {
        if self.directory.access(user, room).await?.room.kind == RoomKind::Community {
            return Err(Refusal::not_found("room"));
        }
        self.store(user, room, Some(level)).await
    }

    /// Returns a room to the default level. This needs no access, so that a user can clean up after leaving.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn reset(&self, user: UserId, room: RoomId) -> Result<(), Refusal> {
        self.store(user, room, None).await
    }

    async fn store(&self, user: UserId, room: RoomId, level: Option<NotificationLevel>) -> Result<(), Refusal> {
        // Keeps the pushes of concurrent changes in the order of their writes.
        let _lock = self.user_locks.lock(user).await;
        self.env.store.set_notification_level(user, room, level).await.or_unavailable()?;
        self.notifier.push(&[user], &Push::NotificationLevel { room, level }, None);
        Ok(())
    }
}
