//! Messages over REST: posting, editing, reading back.

use serde::{Deserialize, Serialize};

use super::User;
use crate::{
    ids::{MessageKey, RoomId, Seq},
    message::Message,
    poll::NewPoll,
    time::Timestamp,
};

/// `POST /v1/rooms/{r}/messages`; the key comes in the header `Idempotency-Key`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PostMessage {
    /// The text, which may be empty if there are files.
    pub text: String,
    /// The message it answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reply_to: Option<Seq>,
    /// Ids of files.
    #[serde(default)]
    pub files: Vec<String>,
    /// Makes it a poll, with the text as its question.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub poll: Option<NewPoll>,
    /// In a thread: whether a copy appears in the thread's parent room.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub also_to_room: bool,
}

/// `PATCH /v1/rooms/{r}/messages/{seq}`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct EditMessage {
    /// The new text.
    pub text: String,
}

/// A page of history.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct History {
    /// Messages in seq order.
    pub messages: Vec<Message>,
    /// Whether there are messages before.
    pub more_before: bool,
    /// Whether there are messages after.
    pub more_after: bool,
    /// The room's newest seq.
    pub head: Seq,
    /// Who wrote the messages, and who is mentioned in them by name; at most 100.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub users: Vec<User>,
}

/// One text a message had.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Edit {
    /// The event that brought it.
    pub seq: Seq,
    /// When.
    pub ts: Timestamp,
    /// The text.
    pub text: String,
}

/// The answer to `send`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Sent {
    /// The message's place.
    pub seq: Seq,
    /// When it was received.
    pub ts: Timestamp,
    /// Set when the key had been used before.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub repeat: bool,
}

/// The answer to `edit`, `delete`, `react`, `pin` and their like.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(untagged)]
pub enum Changed {
    /// The event that records the change.
    Event {
        /// Its place.
        event_seq: Seq,
    },
    /// Nothing was to be done.
    Repeat {
        /// Always true.
        repeat: bool,
    },
}

/// A key as REST takes it, in the header `Idempotency-Key`.
pub type IdempotencyKey = MessageKey;

/// `POST /v1/rooms/{r}/forwards`: the message to copy. The key comes in the header `Idempotency-Key`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ForwardMessage {
    /// Its room.
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
}

/// `PUT /v1/rooms/{r}/messages/{seq}/vote`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Vote {
    /// The positions of the chosen answers, from 0; none withdraws the vote.
    pub answers: Vec<u32>,
}
