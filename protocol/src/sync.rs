//! What `sync` tells a session: the room lists of its user's communities and conversations, and their badges.
//!
//! The answer and the later pushes have one shape, so a client applies both in the same way.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{
    ids::{CommunityId, RoomId, Seq, UserId},
    permissions::Permissions,
    rest::{Draft, Me, NotificationSettings, RoomNotificationLevel, RoomPreference},
    roles::{Category, Role},
    room::{RoomKind, RoomState},
    time::Timestamp,
};

/// The key of the conversations among the `cursors` of `sync`.
pub const CONVERSATIONS: &str = "conversations";

/// The cursors that a client holds, by community; `None` stands for the conversations.
pub type ListCursors = BTreeMap<Option<CommunityId>, String>;

/// The answer to `sync`, and the contents of a `sync` push.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Synced {
    /// In the answer every list; in a push those that have changed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lists: Vec<ListChange>,
    /// Communities that the user does not belong to any more.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left: Vec<CommunityId>,
    /// `[head, read, mentions]` by room. A listed room that the answer leaves out has nothing unread.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[cfg_attr(feature = "openapi", schema(value_type = BTreeMap<String, Vec<u64>>))]
    pub badges: BTreeMap<RoomId, Badge>,
}

/// What the answer to `sync` also has when the request has the field `preferences`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SyncedPreferences {
    /// Left out if they are the ones that the request's cursor names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub preferences: Option<Preferences>,
    /// Those of the `followed_threads` that have something to read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub threads: Vec<RoomState>,
}

/// A user's account and choices, as the routes below `/v1/users/@me` have them. A list of more than 1,000 entries is
/// null, and has to be read from its route.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Preferences {
    /// Names these contents.
    pub cursor: String,
    /// The account.
    pub me: Me,
    /// The blocked users.
    #[cfg_attr(feature = "openapi", schema(required))]
    pub blocks: Option<Vec<UserId>>,
    /// The chosen notification levels.
    #[cfg_attr(feature = "openapi", schema(required))]
    pub notification_levels: Option<Vec<RoomNotificationLevel>>,
    /// Keywords and quiet hours.
    pub notification_settings: NotificationSettings,
    /// The rooms that are favourites or marked as unread.
    #[cfg_attr(feature = "openapi", schema(required))]
    pub room_preferences: Option<Vec<RoomPreference>>,
    /// The 25 followed threads that were active last, by id.
    pub followed_threads: Vec<RoomId>,
    /// The drafts; null if there are 25 or more, or their texts exceed 16 KiB.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub drafts: Option<Vec<Draft>>,
    /// Whether `GET /v1/users/@me/warnings` has any.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_warnings: bool,
}

/// What a user has left to read in a room. On the wire it is `[head, read, mentions]`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "(Seq, Seq, u64)", into = "(Seq, Seq, u64)")]
pub struct Badge {
    /// The room's newest seq.
    pub head: Seq,
    /// How far the user has read; the head when nothing after the marker is news.
    pub read: Seq,
    /// Unread mentions of the user.
    pub mentions: u64,
}

impl Badge {
    /// Whether there is something to read.
    #[must_use]
    pub fn is_unread(&self) -> bool {
        self.head > self.read
    }
}

impl From<(Seq, Seq, u64)> for Badge {
    fn from((head, read, mentions): (Seq, Seq, u64)) -> Self {
        Self { head, read, mentions }
    }
}

impl From<Badge> for (Seq, Seq, u64) {
    fn from(Badge { head, read, mentions }: Badge) -> Self {
        (head, read, mentions)
    }
}

/// How a community, or the list of conversations, differs from what the client has.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ListChange {
    /// The community; null for the conversations.
    #[cfg_attr(feature = "openapi", schema(required))]
    pub community: Option<CommunityId>,
    /// Names the list as it is after this change.
    pub cursor: String,
    /// Whether this is the whole list, which replaces what the client has.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub whole: bool,
    /// How many members the community has. It is sent with the answer and with a whole list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub member_count: Option<u64>,
    /// The community itself, if it has changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub details: Option<CommunityDetails>,
    /// All its roles, if any has changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub roles: Option<Vec<Role>>,
    /// All its stored categories, if any has changed. Empty for a user who manages neither rooms nor roles.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub categories: Option<Vec<Category>>,
    /// Rooms that are new to the user or have changed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rooms: Vec<ListedRoom>,
    /// Rooms that were deleted, or that the user does not see any more.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub removed: Vec<RoomId>,
}

/// A community as one of its members sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CommunityDetails {
    /// Its id.
    pub id: CommunityId,
    /// Its name.
    pub name: String,
    /// A short description.
    pub description: String,
    /// The file id of its picture.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub avatar: Option<String>,
    /// Its owner.
    pub owner: UserId,
    /// Whether anyone may join.
    pub public: bool,
    /// When it was created.
    pub created_at: Timestamp,
    /// The user's permissions in it.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub permissions: Permissions,
    /// Days after which messages are removed, unless a room has its own; absent for never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub retention_days: Option<u32>,
}

/// A room in a list: what [`crate::room::Room`] has, without what changes with every event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ListedRoom {
    /// Its id.
    pub id: RoomId,
    /// What it is for.
    pub kind: RoomKind,
    /// Its name; empty for a conversation that has none.
    pub name: String,
    /// Its topic.
    pub topic: String,
    /// Whether only its own members see it.
    pub private: bool,
    /// Whether an overwrite hides it from members without a role.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub restricted: bool,
    /// The category it is listed under.
    #[cfg_attr(feature = "openapi", schema(required))]
    pub category: Option<String>,
    /// Its place in the list, from 0.
    pub position: i64,
    /// Seconds a member waits between two sends; 0 for none.
    pub slow_mode_s: u32,
    /// Whether it is closed to new messages.
    pub archived: bool,
    /// Whether it is marked as readable on the web.
    pub published: bool,
    /// When it was created.
    pub created_at: Timestamp,
    /// The user's permissions in it.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub permissions: Permissions,
    /// The tags that a forum offers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tags: Vec<String>,
    /// Whether a forum's posts need a tag.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub require_tag: bool,
    /// Whether links in its messages get previews.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub link_previews: bool,
    /// Seconds without a message after which its threads are listed as archived.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub auto_archive_s: Option<u32>,
    /// Days after which its messages are removed, 0 for never; as in the community when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub retention_days: Option<u32>,
    /// Everyone in a conversation, the user included.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub people: Vec<UserId>,
    /// Whether a stranger began this conversation, and the user has not accepted it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub request: bool,
    /// Whether the user has declined that request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub declined: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::push::Push;

    #[test]
    fn badge_serialises_as_three_numbers() {
        let badge = Badge { head: Seq(12), read: Seq(9), mentions: 1 };
        let push = Push::Sync(Synced { badges: [(RoomId::from_raw(1), badge)].into(), ..Synced::default() });
        let json = serde_json::to_string(&push).expect("plain data");
        assert_eq!(json, r#"{"ev":"sync","badges":{"0000000000001":[12,9,1]}}"#);
        assert_eq!(serde_json::from_str::<Push>(&json).expect("our own form"), push);
    }
}
