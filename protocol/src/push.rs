//! Pushes that are not logged: ephemeral ones, which may be dropped, and control messages.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

pub use crate::room::RoomState;
use crate::{
    emoji::Emoji,
    ids::{CommunityId, RoomId, Seq, UserId},
    limits::{FRAME_BYTES_MAX, IN_FLIGHT_MAX, SUBSCRIPTIONS_MAX, TEXT_CHARS_MAX},
    notification::NotificationLevel,
    sync::Synced,
    time::Timestamp,
};

/// A user's presence status.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// Connected.
    Online,
    /// Connected but inactive.
    Idle,
    /// Do not disturb.
    Dnd,
    /// Connected but shown as offline. Never sent to others.
    Invisible,
    /// Not connected. Never set by a client.
    Offline,
}

impl Status {
    /// The status of that name, if a client may set it.
    #[must_use]
    pub fn settable(name: &str) -> Option<Self> {
        match name {
            "online" => Some(Self::Online),
            "idle" => Some(Self::Idle),
            "dnd" => Some(Self::Dnd),
            "invisible" => Some(Self::Invisible),
            _ => None,
        }
    }
}

/// The presence of one user, as others see it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Presence {
    /// Who.
    pub user: UserId,
    /// `online`, `idle`, `dnd` or `offline`.
    pub status: Status,
    /// The user's custom status text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub text: Option<String>,
    /// An emoji beside it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub emoji: Option<Emoji>,
}

/// The limits announced by `hello`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Limits {
    /// Largest frame of a client, in bytes.
    pub frame_bytes: usize,
    /// Longest text, in characters.
    pub text_chars: usize,
    /// Requests awaiting an answer.
    pub in_flight: usize,
    /// Rooms a session may follow.
    pub subscriptions: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            frame_bytes: FRAME_BYTES_MAX,
            text_chars: TEXT_CHARS_MAX,
            in_flight: IN_FLIGHT_MAX,
            subscriptions: SUBSCRIPTIONS_MAX,
        }
    }
}

/// Why a user is notified.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum NotifyReason {
    /// Mentioned by name.
    Mention,
    /// Replied to.
    Reply,
    /// Sent a direct message.
    Dm,
    /// One of the user's keywords matched.
    Keyword,
}

/// Any push other than a room event.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(tag = "ev", rename_all = "snake_case")]
#[expect(missing_docs, reason = "the fields are those of the contract, docs/protocol.md")]
pub enum Push {
    /// The server's first frame.
    Hello {
        protocol: u32,
        node: String,
        version: String,
        time: Timestamp,
        heartbeat_ms: u64,
        limits: Limits,
        /// When the store was last restored from a backup. A client that last saw a different time discards its
        /// cached state.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schema(nullable = false))]
        restored_at: Option<Timestamp>,
    },
    /// Who is typing: at most three, and how many more.
    Typing { room: RoomId, users: Vec<UserId>, more: u64 },
    /// Presence of watched people changed.
    Presence { users: Vec<Presence> },
    /// People joined or left a watched room's member list, or `changed` their nickname.
    Members {
        room: RoomId,
        joined: Vec<UserId>,
        left: Vec<UserId>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        changed: Vec<UserId>,
    },
    /// Somebody whose presence is watched has a new nickname in one of the user's communities, or none.
    Nickname { community: CommunityId, user: UserId, nickname: Option<String> },
    /// A room followed in `unread` mode has new events.
    Unread { room: RoomId, head: Seq, mentions: u64 },
    /// The user's read marker moved on another device.
    Read { room: RoomId, seq: Seq },
    /// The user's account changed.
    User {
        #[serde(flatten)]
        changed: Map<String, Value>,
    },
    /// One of the user's communities changed, or the user was removed from it.
    Community {
        community: CommunityId,
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        removed: bool,
        #[serde(flatten)]
        changed: Map<String, Value>,
    },
    /// A message triggered a notification for the user.
    Notify { room: RoomId, seq: Seq, reason: NotifyReason },
    /// The user has set a room's notification level; `null` is the default level.
    NotificationLevel {
        room: RoomId,
        level: Option<NotificationLevel>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schema(nullable = false))]
        until: Option<Timestamp>,
    },
    /// Somebody else has written in a thread that the user follows.
    Thread { room: RoomId, seq: Seq },
    /// The time has come to remind the user of a saved message.
    Reminder { room: RoomId, seq: Seq },
    /// One of the user's devices has saved a draft, or removed it if `text` is empty.
    Draft { room: RoomId, text: String, updated_at: Timestamp },
    /// A file that the user has uploaded has reached another state.
    File { file: Box<crate::rest::File> },
    /// For a bot: somebody has used one of its slash commands.
    Command { command: Box<crate::rest::CommandUse> },
    /// A bot's answer to the user's slash command. Nobody else sees it, and it is not stored.
    CommandAnswer { room: RoomId, bot: UserId, name: String, text: String },
    /// Events `from` to `to` were not sent; fetch them.
    Gap { room: RoomId, from: Seq, to: Seq },
    /// Reconnect after this delay.
    Reconnect { after_ms: u64 },
    /// Everything the client missed has been sent.
    Resumed,
    /// Lists or badges of a session that has sent `sync` have changed.
    Sync(Synced),
}

/// How far the user has read a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReadMarker {
    /// The newest seq the user has read.
    pub read: Seq,
    /// Unread mentions of the user.
    pub mentions: u64,
}

/// The result of a `resume` for one room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ResumedRoom {
    /// Its newest seq.
    pub head: Seq,
    /// The number of events that will be replayed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub replay: Option<u64>,
    /// Set when too much was missed, or the cursor was beyond the head: load pages.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub gap: bool,
}

/// The answer to `resume`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Resumed {
    /// The session's token.
    pub session: String,
    /// By room.
    pub rooms: BTreeMap<RoomId, ResumedRoom>,
    /// Each room's read marker, which other devices may have moved in the meantime.
    #[serde(default)]
    pub markers: BTreeMap<RoomId, ReadMarker>,
    /// Threads with unread mentions of the user, newest first.
    #[serde(default)]
    pub threads: Vec<RoomState>,
}

/// The answer to `subscribe`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Subscribed {
    /// The room's newest seq.
    pub head: Seq,
    /// The newest seq the user has read.
    pub read: Seq,
    /// Unread mentions of the user.
    #[serde(default)]
    pub mentions: u64,
    /// What the user may do there.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub permissions: crate::permissions::Permissions,
    /// How many members the room has.
    pub members: u64,
    /// How many of them follow it now.
    pub online: u64,
    /// Set when events between `after` and `head` are not sent: load pages.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub gap: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pushes_have_documented_shapes() {
        let room = RoomId::from_raw(1);
        let typing = Push::Typing { room, users: vec![UserId::from_raw(2)], more: 4 };
        let json = serde_json::to_string(&typing).expect("plain data");
        assert_eq!(json, r#"{"ev":"typing","room":"0000000000001","users":["0000000000002"],"more":4}"#);
        assert_eq!(serde_json::to_string(&Push::Resumed).expect("plain data"), r#"{"ev":"resumed"}"#);
        let removed = Push::Community { community: CommunityId::from_raw(1), removed: true, changed: Map::new() };
        let json = serde_json::to_string(&removed).expect("plain data");
        assert_eq!(json, r#"{"ev":"community","community":"0000000000001","removed":true}"#);
        assert_eq!(serde_json::from_str::<Push>(&json).expect("our own form"), removed);
    }
}
