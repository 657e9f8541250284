//! Notification levels and settings, and the inbox.

use serde::{Deserialize, Serialize};

use crate::{
    ids::RoomId,
    message::Message,
    notification::{Cause, NotificationLevel},
    room::Parent,
    time::Timestamp,
};

/// `PUT /v1/rooms/{r}/notification-level`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetNotificationLevel {
    /// The new level.
    pub level: NotificationLevel,
    /// When the level ends by itself; never when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
}

/// The level that the caller has chosen for a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoomNotificationLevel {
    /// The room, or the id of a community for all its rooms.
    pub room: RoomId,
    /// Its level.
    pub level: NotificationLevel,
    /// When the level ends by itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub until: Option<Timestamp>,
}

/// A user's notification settings for all communities. They are also stored, so a new field needs a default.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default, deny_unknown_fields)]
pub struct NotificationSettings {
    /// At most 30 words or phrases that count as a mention, in any case.
    pub keywords: Vec<String>,
    /// The time of day in which nothing is pushed.
    pub quiet_hours: Option<QuietHours>,
}

/// A span of each day, which may include midnight.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct QuietHours {
    /// Its start, such as `22:00`.
    pub from: String,
    /// Its end, such as `07:30`.
    pub to: String,
    /// The time zone, such as `Europe/Berlin`.
    pub zone: String,
}

/// A message in the inbox.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct InboxItem {
    /// Why it is there.
    pub reason: Cause,
    /// When it arrived there.
    pub ts: Timestamp,
    /// Whether it lies beyond the caller's read marker.
    pub unread: bool,
    /// The name of its room, or the title of its thread.
    pub room_name: String,
    /// For a message in a thread, the message that the thread was started from.
    pub parent: Option<Parent>,
    /// The message.
    pub message: Message,
}
