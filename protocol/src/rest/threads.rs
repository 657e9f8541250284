//! Lists of threads, and the posts of forums.

use serde::{Deserialize, Serialize};

use crate::{ids::Seq, message::Message, room::Room, time::Timestamp};

/// A thread in a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ListedThread {
    /// The thread's room, whose name is its title.
    pub room: Room,
    /// The message that it was started from, with the number of replies; null without the right `history`.
    pub message: Option<Message>,
    /// When its newest message was sent, or else when it was started.
    pub active_at: Timestamp,
    /// Whether the caller follows it.
    pub following: bool,
    /// The newest seq that the caller has read.
    pub read: Seq,
    /// Whether it has messages of others that the caller has not read.
    pub unread: bool,
    /// Its newest message that is not deleted; absent without the right `history`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub last_reply: Option<Message>,
    /// How many messages of others the caller has not read, at most 99; absent if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub new_replies: Option<u32>,
}

/// Whether the caller follows a thread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Following {
    /// True if so.
    pub following: bool,
}

/// `POST /v1/rooms/{r}/posts`; the key comes in the header `Idempotency-Key`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreatePost {
    /// Its title, 1–100 characters.
    pub title: String,
    /// The text of its first message.
    pub text: String,
    /// At most 5 of the forum's tags.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tags: Vec<String>,
    /// The ids of its first message's files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
}
