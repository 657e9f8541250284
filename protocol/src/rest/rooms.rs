//! Requests to create or change a room, a conversation or a thread.

use serde::{Deserialize, Serialize};

use crate::{
    ids::{RoomId, Seq, UserId},
    room::RoomKind,
};

/// `POST /v1/communities/{c}/rooms`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateRoom {
    /// Its name, 1–100 characters.
    pub name: String,
    /// `text`, `announcement` or `forum`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<RoomKind>,
    /// A line about it.
    #[serde(default)]
    pub topic: String,
    /// Whether only its own members see it.
    #[serde(default)]
    pub private: bool,
    /// The category it is listed under.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
}

/// `PATCH /v1/rooms/{r}`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UpdateRoom {
    /// Its name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// A line about it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// The category it is listed under; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
    /// Its place in the list, from 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub position: Option<i64>,
    /// Whether only its own members see it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub private: Option<bool>,
    /// Seconds a member waits between two sends, at most 21,600; 0 for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slow_mode_s: Option<u32>,
    /// Whether it takes no more messages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archived: Option<bool>,
    /// Whether anyone may read it on the web; only the community's owner can allow it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub published: Option<bool>,
    /// Of a forum, the tags that it offers, at most 20; of a post, at most 5 of those.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tags: Option<Vec<String>>,
    /// Whether a forum's posts need a tag.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub require_tag: Option<bool>,
    /// Whether links in its messages, and in those of its threads, get previews.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub link_previews: Option<bool>,
    /// Whether only those who manage threads may write in this thread.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locked: Option<bool>,
    /// Whether this thread's question has been answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solved: Option<bool>,
    /// The reply that answers this thread's question, which marks it as solved; `null` takes both back.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::retention::nullable")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<Seq>))]
    pub answer: Option<Option<Seq>>,
    /// Seconds without a message after which the room's threads are listed as archived, at most a year; 0 for never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub auto_archive_s: Option<u32>,
    /// Days after which its messages and those of its threads are removed; 0 for never, `null` for as in the community.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::retention::nullable")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<u32>))]
    pub retention_days: Option<Option<u32>>,
}

/// `POST /v1/dms`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateDm {
    /// Whom to talk with: one for a direct conversation, more for a group.
    pub users: Vec<UserId>,
    /// A name, which makes it a group however few people it has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

/// `POST /v1/rooms/{r}/messages/{seq}/thread`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateThread {
    /// Its title; the beginning of the message when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
}

/// A thread, begun or found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Thread {
    /// Its room.
    pub room: RoomId,
    /// Whether this request began it.
    pub created: bool,
}

/// What a user has chosen for a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoomPreference {
    /// The room.
    pub room: RoomId,
    /// Whether it is a favourite.
    pub favourite: bool,
    /// The message from which on it was marked as unread.
    pub unread_from: Option<Seq>,
}

/// `PUT /v1/rooms/{r}/unread`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct MarkUnread {
    /// The first message that is to look unread.
    pub seq: Seq,
}

/// `PUT /v1/rooms/{r}/request`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AnswerRequest {
    /// Whether to accept the conversation or decline it.
    pub accept: bool,
}
