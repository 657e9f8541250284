//! A room as clients see it.

use serde::{Deserialize, Serialize};

use crate::{
    ids::{CommunityId, RoomId, Seq, UserId},
    permissions::Permissions,
    time::Timestamp,
};

/// The name of a thread that has none of its own, or whose name was removed along with the text it came from.
pub const THREAD_NAME: &str = "thread";

/// What a room is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum RoomKind {
    /// Members talk.
    Text,
    /// Everyone reads; only some may post.
    Announcement,
    /// A place for threads.
    Forum,
    /// Started from a message in another room.
    Thread,
    /// Two people.
    Dm,
    /// A few people.
    Group,
    /// A community's log, not a chat room.
    Community,
}

impl RoomKind {
    /// Every kind, for parsing and for tables.
    pub const ALL: [Self; 7] =
        [Self::Text, Self::Announcement, Self::Forum, Self::Thread, Self::Dm, Self::Group, Self::Community];

    /// The name on the wire and in the database.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Announcement => "announcement",
            Self::Forum => "forum",
            Self::Thread => "thread",
            Self::Dm => "dm",
            Self::Group => "group",
            Self::Community => "community",
        }
    }

    /// The kind of that name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == name)
    }
}

/// The message a thread was started from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Parent {
    /// The room of the message.
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
}

/// A room, as returned by REST.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Room {
    /// The room's id.
    pub id: RoomId,
    /// The community it belongs to; none for conversations.
    pub community: Option<CommunityId>,
    /// What it is for.
    pub kind: RoomKind,
    /// Its name; empty for conversations.
    pub name: String,
    /// Its topic.
    pub topic: String,
    /// Whether only its own members see it.
    pub private: bool,
    /// Whether an overwrite hides it from members without a role.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub restricted: bool,
    /// For a thread, the message it was started from.
    pub parent: Option<Parent>,
    /// The category it is listed under.
    pub category: Option<String>,
    /// Its place in the list, from 0.
    pub position: i64,
    /// Seconds a member waits between two sends; 0 for none.
    pub slow_mode_s: u32,
    /// Whether it is closed to new messages.
    pub archived: bool,
    /// Whether anyone may read it on the web, as long as its community is open to everybody and it is not archived.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub published: bool,
    /// The seq of its newest event; 0 when there is none.
    pub head: Seq,
    /// When it was created.
    pub created_at: Timestamp,
    /// The caller's permissions in it. Absent if the caller has just lost access to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, nullable = false))]
    pub permissions: Option<Permissions>,
    /// Of a forum, the tags that it offers; of a post, those that it has.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tags: Vec<String>,
    /// Whether a forum's posts need a tag.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub require_tag: bool,
    /// Whether links in its messages, and in those of its threads, get previews.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub link_previews: bool,
    /// Whether only those who manage threads may write in this thread.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub locked: bool,
    /// Whether this thread's question has been answered.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub solved: bool,
    /// The reply that was accepted as the answer to this thread's question.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub answer: Option<Seq>,
    /// Who wrote this thread's first message. Given for a single thread, at the latest when that message has expired.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub first_by: Option<UserId>,
    /// Seconds without a message after which the room's threads are listed as archived, 0 for never; 7 days when
    /// absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub auto_archive_s: Option<u32>,
    /// Days after which its messages are removed, 0 for never; as in the community when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub retention_days: Option<u32>,
    /// Whether a stranger began this conversation, and the user has not accepted it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub request: bool,
    /// Whether the user has declined that request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub declined: bool,
}

/// A room and how far the user has read it, as a client is told when it connects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoomState {
    /// The room.
    pub room: RoomId,
    /// Its community.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub community: Option<CommunityId>,
    /// What it is for.
    pub kind: RoomKind,
    /// Its name.
    pub name: String,
    /// Its newest seq.
    pub head: Seq,
    /// The newest seq the user has read.
    pub read: Seq,
    /// Unread mentions of the user.
    pub mentions: u64,
    /// How the user follows it: `live` or `unread`.
    pub mode: String,
    /// For a thread, the message it was started from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub parent: Option<Parent>,
}
