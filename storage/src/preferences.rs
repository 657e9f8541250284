//! Room preferences (favourite, marked as unread), invisibility, and a combined read of all a user's preferences.

use std::{collections::HashMap, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    rest::{Draft, NotificationSettings, RoomPreference},
    time::Timestamp,
};

use crate::{error::StoreError, notifications::ChosenLevel};

/// A user's preferences. Each list is sorted by id.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StoredPreferences {
    /// The blocked users.
    pub blocks: Vec<UserId>,
    /// The notification levels that have not ended.
    pub levels: Vec<ChosenLevel>,
    /// Keywords and quiet hours.
    pub notification_settings: NotificationSettings,
    /// The rooms that are marked in some way.
    pub rooms: Vec<RoomPreference>,
    /// The followed threads that were active last.
    pub followed_threads: Vec<RoomId>,
    pub drafts: Vec<Draft>,
    /// Whether one of the user's communities has a warning that the user has not acknowledged.
    pub has_warnings: bool,
}

/// Maximum lengths of the lists in [`StoredPreferences`].
#[derive(Debug, Clone, Copy)]
pub struct PreferenceLimits {
    /// Blocks, levels and rooms, each.
    pub entries: usize,
    /// Followed threads and drafts, each.
    pub threads: usize,
}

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

    /// The preferences of those among `users` who have any at `now`, in one statement.
    async fn preferences(
        &self,
        users: &[UserId],
        now: Timestamp,
        limits: PreferenceLimits,
    ) -> Result<HashMap<UserId, StoredPreferences>, StoreError>;

    /// Records whether a room is a favourite of `user`.
    async fn set_favourite(&self, user: UserId, room: RoomId, favourite: bool) -> Result<(), StoreError>;

    /// Marks a room as unread from `seq` on; `None` removes the mark.
    async fn set_unread_from(&self, user: UserId, room: RoomId, seq: Option<Seq>) -> Result<(), StoreError>;

    /// Records whether `user` has chosen to look offline.
    async fn set_invisible(&self, user: UserId, invisible: bool) -> Result<(), StoreError>;
}
