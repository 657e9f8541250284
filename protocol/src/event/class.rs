//! The classes of events that a client's intents name.

use serde::{Deserialize, Serialize};

use super::EventKind;
use crate::op::Intents;

/// Groups of events that a client may ask for or leave out (`intents` of `identify`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum EventClass {
    /// Messages, edits, deletions, pins, polls, threads and the room's own settings.
    Messages,
    /// Reactions.
    Reactions,
    /// Members coming and going.
    Members,
}

impl EventClass {
    /// The intent by which a session asks for it.
    #[must_use]
    pub const fn intent(self) -> Intents {
        match self {
            Self::Messages => Intents::MESSAGES,
            Self::Reactions => Intents::REACTIONS,
            Self::Members => Intents::MEMBERS,
        }
    }
}

impl EventKind {
    /// The class a client asks for it by.
    #[must_use]
    pub const fn class(self) -> EventClass {
        match self {
            Self::ReactionAdded | Self::ReactionRemoved => EventClass::Reactions,
            Self::MemberJoined
            | Self::MemberLeft
            | Self::MemberRemoved
            | Self::MemberUpdated
            | Self::MemberBanned
            | Self::MemberUnbanned
            | Self::MemberTimedOut => EventClass::Members,
            Self::MessageCreated
            | Self::MessageEdited
            | Self::MessageCompleted
            | Self::MessageDeleted
            | Self::MessagesPurged
            | Self::MessagePinned
            | Self::MessageUnpinned
            | Self::ThreadCreated
            | Self::PollVoted
            | Self::PollClosed
            | Self::FileUpdated
            | Self::FileRemoved
            | Self::RoomUpdated
            | Self::RoomCreated
            | Self::RoomDeleted
            | Self::CommunityUpdated
            | Self::InviteUpdated
            | Self::RoleUpdated
            | Self::OverwritesUpdated
            | Self::AutomodUpdated => EventClass::Messages,
        }
    }
}
