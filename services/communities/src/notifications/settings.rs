//! What users want to be notified of: levels, keywords and quiet hours.
//!
//! A change is stored first and then pushed to the user's devices. A push can be lost, so clients read the settings
//! again after connecting.

use hubbub_actors::answer::OrUnavailable;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
    limits::KEYWORDS_MAX,
    names,
    permissions::Permissions,
    push::Push,
    rest::{NotificationSettings, RoomNotificationLevel, SetNotificationLevel},
    room::RoomKind,
};
use hubbub_storage::notifications::ChosenLevel;

use super::{Notifications, rules};

impl Notifications {
    /// Up to `limit` levels that `user` has chosen and that still apply, ordered by room and starting after `after`.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn levels(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<RoomNotificationLevel>, Refusal> {
        let env = &self.deps.env;
        let levels = env.store.notification_levels(user, env.now(), after, limit).await.or_unavailable()?;
        Ok(levels
            .into_iter()
            .map(|ChosenLevel { room, level, until, .. }| RoomNotificationLevel { room, level, until })
            .collect())
    }

    /// Sets the level of a room or thread that `user` can see.
    ///
    /// # Errors
    /// `bad_request`, `not_found`, `not_member`, `forbidden`, `unavailable`.
    pub async fn set_room_level(
        &self,
        user: UserId,
        room: RoomId,
        request: SetNotificationLevel,
    ) -> Result<(), Refusal> {
        if self.deps.metadata_cache.access(user, room).await?.room.kind == RoomKind::Community {
            return Err(Refusal::not_found("room"));
        }
        self.set_level(user, room, request).await
    }

    /// Sets the level for those rooms of a community that have none of their own.
    ///
    /// # Errors
    /// `bad_request`, `not_found`, `forbidden`, `unavailable`.
    pub async fn set_community_level(
        &self,
        user: UserId,
        id: CommunityId,
        request: SetNotificationLevel,
    ) -> Result<(), Refusal> {
        let context = self
            .deps
            .metadata_cache
            .context(user, id)
            .await?
            .filter(|context| context.is_member() || context.community.public);
        context
            .ok_or_else(|| Refusal::not_found("community"))?
            .require(Permissions::NONE, "be notified of this community")?;
        self.set_level(user, id.log(), request).await
    }

    async fn set_level(
        &self,
        user: UserId,
        room: RoomId,
        SetNotificationLevel { level, until }: SetNotificationLevel,
    ) -> Result<(), Refusal> {
        if until.is_some_and(|until| until <= self.deps.env.now()) {
            return Err(Refusal::field("until", "`until` must be in the future"));
        }
        // Keeps the pushes of concurrent changes in the order of their writes.
        let _lock = self.deps.user_locks.lock(user).await;
        self.deps
            .env
            .store
            .put_notification_level(ChosenLevel { user, room, level, until })
            .await
            .or_unavailable()?;
        self.deps.notifier.push(&[user], &Push::NotificationLevel { room, level: Some(level), until }, None);
        Ok(())
    }

    /// Removes the level of a room, or of the community with this log. This needs no access, so that a user can clean
    /// up after leaving.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn reset_level(&self, user: UserId, room: RoomId) -> Result<(), Refusal> {
        let _lock = self.deps.user_locks.lock(user).await;
        self.deps.env.store.delete_notification_level(user, room).await.or_unavailable()?;
        self.deps.notifier.push(&[user], &Push::NotificationLevel { room, level: None, until: None }, None);
        Ok(())
    }

    /// A user's keywords and quiet hours.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn settings(&self, user: UserId) -> Result<NotificationSettings, Refusal> {
        Ok(self
            .deps
            .env
            .store
            .notification_settings(&[user])
            .await
            .or_unavailable()?
            .remove(&user)
            .unwrap_or_default())
    }

    /// Replaces them.
    ///
    /// # Errors
    /// `bad_request`, `unavailable`.
    pub async fn set_settings(&self, user: UserId, settings: &NotificationSettings) -> Result<(), Refusal> {
        if settings.keywords.len() > KEYWORDS_MAX {
            return Err(Refusal::field("keywords", format!("there are at most {KEYWORDS_MAX} keywords")));
        }
        for keyword in &settings.keywords {
            names::checked("keywords", keyword.clone())?;
        }
        settings.quiet_hours.as_ref().map(rules::parse_quiet_hours).transpose()?;
        self.deps
            .env
            .store
            .put_notification_settings(user, settings, self.deps.env.now())
            .await
            .or_unavailable()?;
        self.deps.notifier.push_user_field(&[user], "notification_settings_changed", true.into());
        Ok(())
    }
}
