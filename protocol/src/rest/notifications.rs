//! Notification levels.

use serde::{Deserialize, Serialize};

use crate::{ids::RoomId, notification::NotificationLevel};

/// `PUT /v1/rooms/{r}/notification-level`.
#[derive(Debug, Clone, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetNotificationLevel {
    /// The new level.
    pub level: NotificationLevel,
}

/// The level that the caller has chosen for a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RoomNotificationLevel {
    /// The room.
    pub room: RoomId,
    /// Its level.
    pub level: NotificationLevel,
}
