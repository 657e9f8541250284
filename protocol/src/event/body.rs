//! What happened: the kinds of events, each with its number, its name and its fields.

use serde::{Deserialize, Serialize};

use super::{MessageContent, MovedMessage, error::EventError};
use crate::{
    attachment::{Attachment, FileState},
    emoji::Emoji,
    ids::{EntryId, FileId, RoleId, RoomId, Seq, UserId},
    text::Mentions,
    time::Timestamp,
};

macro_rules! bodies {
    ($($(#[$doc:meta])* $name:ident = $number:literal, $text:literal {
        $($(#[$fattr:meta])* $field:ident: $type:ty),* $(,)?
    };)*) => {
        /// The number of a kind of event in the database.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        #[repr(u8)]
        pub enum EventKind {
            /// `message.created`.
            MessageCreated = 1,
            $($(#[$doc])* $name = $number,)*
        }

        impl EventKind {
            /// Every kind.
            pub const ALL: &'static [Self] = &[Self::MessageCreated, $(Self::$name),*];

            /// The `type` of the push.
            #[must_use]
            pub const fn as_str(self) -> &'static str {
                match self {
                    Self::MessageCreated => "message.created",
                    $(Self::$name => $text,)*
                }
            }

            /// The kind of pushes with that `type`.
            #[must_use]
            pub fn from_name(name: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|kind| kind.as_str() == name)
            }

            /// The kind with that number.
            #[must_use]
            pub fn from_number(number: u8) -> Option<Self> {
                Self::ALL.iter().copied().find(|kind| *kind as u8 == number)
            }
        }

        /// What happened.
        #[derive(Debug, Clone, PartialEq, Serialize)]
        #[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
        #[serde(untagged)]
        pub enum EventBody {
            /// A message was sent.
            MessageCreated(Box<MessageContent>),
            $($(#[$doc])* $name {
                $($(#[$fattr])* #[doc = concat!("`", stringify!($field), "` of the push's `data`.")] $field: $type,)*
            },)*
        }

        impl EventBody {
            #[must_use]
            pub const fn kind(&self) -> EventKind {
                match self {
                    Self::MessageCreated(_) => EventKind::MessageCreated,
                    $(Self::$name { .. } => EventKind::$name,)*
                }
            }

            pub(super) fn decode(kind: &str, data: &str) -> Result<Self, EventError> {
                match kind {
                    "message.created" => Ok(Self::MessageCreated(serde_json::from_str(data)?)),
                    $($text => {
                        #[derive(Deserialize)]
                        struct Data { $($(#[$fattr])* $field: $type,)* }
                        let Data { $($field),* } = serde_json::from_str(data)?;
                        Ok(Self::$name { $($field),* })
                    })*
                    other => Err(EventError::Kind(other.to_owned())),
                }
            }
        }
    };
}

bodies! {
    /// The author changed a message's text.
    MessageEdited = 2, "message.edited" { target: Seq, text: String, mentions: Mentions };
    /// A message was deleted, or moved to another room; it keeps its position.
    MessageDeleted = 3, "message.deleted" {
        target: Seq,
        #[serde(default, skip_serializing_if = "Option::is_none")] reason: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")] moved_to: Option<MovedMessage>,
    };
    /// Many messages were deleted at once. Without `user` and from 0, retention has cut the log.
    MessagesPurged = 4, "messages.purged" {
        #[serde(default, skip_serializing_if = "Option::is_none")] user: Option<UserId>,
        from: Seq,
        to: Seq,
    };
    /// Somebody reacted. `count` is the number of people whose reactions an archive recorded without names.
    ReactionAdded = 5, "reaction.added" {
        target: Seq,
        emoji: Emoji,
        #[serde(default, skip_serializing_if = "Option::is_none")] count: Option<u32>,
    };
    /// Somebody removed their reaction.
    ReactionRemoved = 6, "reaction.removed" { target: Seq, emoji: Emoji };
    /// A message was pinned.
    MessagePinned = 7, "message.pinned" { target: Seq };
    /// A message was unpinned.
    MessageUnpinned = 8, "message.unpinned" { target: Seq };
    /// A thread was started from a message; `room` is the thread's own room.
    ThreadCreated = 9, "thread.created" { target: Seq, room: RoomId, title: String };
    /// Somebody became a member.
    MemberJoined = 10, "member.joined" { user: UserId };
    /// A member left.
    MemberLeft = 11, "member.left" { user: UserId };
    /// A member was removed by somebody else.
    MemberRemoved = 12, "member.removed" {
        user: UserId,
        #[serde(default, skip_serializing_if = "Option::is_none")] reason: Option<String>,
        by: UserId,
    };
    /// In a community's log: a member's roles or personal permissions changed.
    MemberUpdated = 13, "member.updated" { user: UserId, roles: Vec<String> };
    /// The room's settings changed. Holds the changed fields with their new values.
    RoomUpdated = 14, "room.updated" { #[serde(flatten)] changed: serde_json::Map<String, serde_json::Value> };
    /// In a community's log: a room was created.
    RoomCreated = 15, "room.created" { room: RoomId, name: String, kind: crate::room::RoomKind };
    /// In a community's log: a room was deleted.
    RoomDeleted = 16, "room.deleted" { room: RoomId, name: String };
    /// In a community's log: its settings changed. Holds the changed fields with their new values.
    CommunityUpdated = 17, "community.updated" {
        #[serde(flatten)] changed: serde_json::Map<String, serde_json::Value>
    };
    /// In a community's log: an invite was created or revoked.
    InviteUpdated = 18, "invite.updated" { code: String, revoked: bool };
    /// In a community's log: a role was created, changed or deleted.
    RoleUpdated = 19, "role.updated" { role: RoleId, deleted: bool };
    /// In a community's log: the overwrites of a room or a category changed, or a category was created or deleted.
    OverwritesUpdated = 20, "overwrites.updated" {
        #[serde(default, skip_serializing_if = "Option::is_none")] room: Option<RoomId>,
        #[serde(default, skip_serializing_if = "Option::is_none")] category: Option<String>,
    };
    /// In a community's log: a user was banned, and removed if a member. Without `until` the ban is permanent.
    MemberBanned = 21, "member.banned" {
        user: UserId,
        #[serde(default, skip_serializing_if = "Option::is_none")] reason: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")] until: Option<Timestamp>,
    };
    /// In a community's log: a ban was lifted.
    MemberUnbanned = 22, "member.unbanned" { user: UserId };
    /// In a community's log: a member got a timeout. Without `until` it was lifted.
    MemberTimedOut = 23, "member.timed_out" {
        user: UserId,
        #[serde(default, skip_serializing_if = "Option::is_none")] reason: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")] until: Option<Timestamp>,
    };
    /// In a community's log: an automod rule was created, changed or deleted.
    AutomodUpdated = 24, "automod.updated" { rule: EntryId, deleted: bool };
    /// Somebody voted in a poll, or withdrew the vote by choosing no answers. `counts` and `voters` are the new totals.
    PollVoted = 25, "poll.voted" { target: Seq, answers: Vec<u32>, counts: Vec<u64>, voters: u64 };
    /// A poll was closed before its time.
    PollClosed = 26, "poll.closed" { target: Seq };
    /// A file of a message has reached another state. Removing a picture's metadata changes its size.
    FileUpdated = 27, "file.updated" { target: Seq, file: FileId, state: FileState, size: u64 };
    /// A file has left a message, because it was rejected or its sender removed it.
    FileRemoved = 28, "file.removed" { target: Seq, file: FileId, reason: String };
    /// A later import has brought what an imported message lacked: `files` are added, and `text` no longer says that
    /// they are missing. It is no edit.
    MessageCompleted = 29, "message.completed" { target: Seq, text: String, files: Vec<Attachment> };
}

impl EventBody {
    /// The event by which retention announces that all events up to `to` leave the log.
    #[must_use]
    pub const fn cut_at(to: Seq) -> Self {
        Self::MessagesPurged { user: None, from: Seq(0), to }
    }

    /// The last seq that leaves the log, if this is [`EventBody::cut_at`].
    #[must_use]
    pub const fn cut(&self) -> Option<Seq> {
        match self {
            Self::MessagesPurged { user: None, from: Seq(0), to } => Some(*to),
            _ => None,
        }
    }

    /// The message this changes, for kinds that change one.
    #[must_use]
    pub const fn target(&self) -> Option<Seq> {
        match self {
            Self::MessageEdited { target, .. }
            | Self::MessageCompleted { target, .. }
            | Self::MessageDeleted { target, .. }
            | Self::ReactionAdded { target, .. }
            | Self::ReactionRemoved { target, .. }
            | Self::MessagePinned { target }
            | Self::MessageUnpinned { target }
            | Self::PollVoted { target, .. }
            | Self::PollClosed { target }
            | Self::FileUpdated { target, .. }
            | Self::FileRemoved { target, .. }
            | Self::ThreadCreated { target, .. } => Some(*target),
            Self::MessageCreated(_)
            | Self::MessagesPurged { .. }
            | Self::MemberJoined { .. }
            | Self::MemberLeft { .. }
            | Self::MemberRemoved { .. }
            | Self::MemberUpdated { .. }
            | Self::RoomUpdated { .. }
            | Self::RoomCreated { .. }
            | Self::RoomDeleted { .. }
            | Self::CommunityUpdated { .. }
            | Self::InviteUpdated { .. }
            | Self::RoleUpdated { .. }
            | Self::OverwritesUpdated { .. }
            | Self::MemberBanned { .. }
            | Self::MemberUnbanned { .. }
            | Self::MemberTimedOut { .. }
            | Self::AutomodUpdated { .. } => None,
        }
    }
}
