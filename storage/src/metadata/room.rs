//! The metadata of rooms, threads and conversations.

use std::collections::BTreeMap;

use hubbub_protocol::{
    ids::{CommunityId, RoomId, Seq, UserId},
    permissions::Permissions,
    roles::Overwrite,
    room::{Parent, RoomKind},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

/// The people whom a stranger has added to a conversation, and who have not accepted it.
pub type Requests = BTreeMap<UserId, RequestState>;

/// The state of a message request that has not been accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RequestState {
    /// Its recipient has not answered.
    Open,
    /// Its recipient has declined it.
    Declined,
}

/// A room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Room {
    pub id: RoomId,
    /// The community it belongs to; none for conversations.
    pub community: Option<CommunityId>,
    /// What it is for.
    pub kind: RoomKind,
    pub name: String,
    pub topic: String,
    /// Whether only its own members see it.
    pub private: bool,
    /// For a thread, the message it was started from.
    pub parent: Option<Parent>,
    /// The category it is listed under.
    pub category: Option<String>,
    /// Its place in the list.
    pub position: i64,
    /// Seconds between two sends of one member; 0 for none.
    pub slow_mode_s: u32,
    /// Whether it is closed to new messages.
    pub archived: bool,
    /// Whether its community's owner lets anyone read it on the web.
    #[serde(default)]
    pub published: bool,
    /// Its overwrites, sorted by id. A thread has none and uses its parent's.
    #[serde(default)]
    pub overwrites: Vec<Overwrite>,
    /// The tags that a forum offers, or that a post has.
    #[serde(default)]
    pub tags: Vec<String>,
    /// Whether a forum's posts need a tag.
    #[serde(default)]
    pub require_tag: bool,
    /// Whether only those who manage threads may write in this thread.
    #[serde(default)]
    pub locked: bool,
    /// Whether this thread's question has been answered.
    #[serde(default)]
    pub solved: bool,
    /// The reply in this thread that was accepted as its answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<Seq>,
    /// A conversation's message requests. Once it is stored, only [`crate::RoomStore::swap_requests`] changes them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub requests: Requests,
    /// Seconds without a message after which its threads are listed as archived; 0 for never.
    #[serde(default)]
    pub auto_archive_s: Option<u32>,
    /// Days after which its messages are removed; 0 for never, `None` to inherit from the community.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retention_days: Option<u32>,
    /// Whether links in its messages, and in those of its threads, get previews.
    #[serde(default)]
    pub link_previews: bool,
    pub created_at: Timestamp,
}

impl Room {
    /// Whether this conversation is a message request to `user`, open or declined.
    #[must_use]
    pub fn is_request_to(&self, user: UserId) -> bool {
        self.requests.contains_key(&user)
    }

    /// Whether `user` has declined this conversation.
    #[must_use]
    pub fn is_declined_by(&self, user: UserId) -> bool {
        self.requests.get(&user) == Some(&RequestState::Declined)
    }

    /// Whether an overwrite hides it from members without a role.
    #[must_use]
    pub fn is_restricted(&self) -> bool {
        let of_everyone = self.community.and_then(|id| Overwrite::find(&self.overwrites, id.everyone()));
        of_everyone.is_some_and(|overwrite| overwrite.deny.has(Permissions::VIEW))
    }

    /// A room with default settings, which all members of its community can see.
    #[must_use]
    pub fn new(
        id: RoomId,
        community: Option<CommunityId>,
        kind: RoomKind,
        name: impl Into<String>,
        created_at: Timestamp,
    ) -> Self {
        Self {
            id,
            community,
            kind,
            name: name.into(),
            topic: String::new(),
            private: false,
            parent: None,
            category: None,
            position: 0,
            slow_mode_s: 0,
            archived: false,
            published: false,
            overwrites: Vec::new(),
            tags: Vec::new(),
            require_tag: false,
            locked: false,
            solved: false,
            answer: None,
            requests: Requests::new(),
            auto_archive_s: None,
            retention_days: None,
            link_previews: false,
            created_at,
        }
    }

    /// Whether the room has members of its own, rather than those of its community.
    #[must_use]
    pub const fn own_membership(&self) -> bool {
        self.private || matches!(self.kind, RoomKind::Dm | RoomKind::Group)
    }
}
