//! Saved messages with their reminders, and scheduled messages.

use serde::{Deserialize, Serialize};

use crate::{
    ids::{MessageKey, RoomId, Seq},
    message::Message,
    time::Timestamp,
};

/// `PUT /v1/users/@me/saved/{r}/{seq}`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SaveMessage {
    /// When to be reminded of it, at most a year from now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remind_at: Option<Timestamp>,
}

/// A message that the caller has saved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SavedMessage {
    /// Its room.
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
    /// When it was saved.
    pub saved_at: Timestamp,
    /// The time of its reminder, which may have passed.
    pub remind_at: Option<Timestamp>,
    /// The message; null if the caller can no longer read it.
    pub message: Option<Message>,
}

/// `PUT /v1/users/@me/scheduled/{key}`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ScheduleMessage {
    /// Where to send it.
    pub room: RoomId,
    /// The text.
    pub text: String,
    /// When to send it, at most a year from now.
    pub send_at: Timestamp,
}

/// A message that waits for its time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ScheduledMessage {
    /// The key that it will be sent with.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub key: MessageKey,
    /// Where it will be sent.
    pub room: RoomId,
    /// The text.
    pub text: String,
    /// When it will be sent.
    pub send_at: Timestamp,
    /// Why it could not be sent. It then stays until it is scheduled again or deleted.
    pub failure: Option<String>,
}
