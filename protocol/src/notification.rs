//! Notification levels, and the causes of notifications.

use serde::{Deserialize, Serialize};

/// Which messages of a room notify a user.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum NotificationLevel {
    /// Every message.
    All,
    /// Mentions, replies and direct messages.
    #[default]
    Mentions,
    /// None.
    None,
}

impl NotificationLevel {
    /// The name on the wire and in the database.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::All => "all",
            Self::Mentions => "mentions",
            Self::None => "none",
        }
    }

    /// The level with this name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::All, Self::Mentions, Self::None].into_iter().find(|level| level.as_str() == name)
    }
}

/// Why a message concerns a user. Where several apply, the first in this list counts. The numbers are stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[repr(u8)]
pub enum Cause {
    /// It mentions the user by name.
    Mention = 1,
    /// It mentions one of the user's roles.
    Role = 2,
    /// It says `@here`, and the user was connected.
    Here = 3,
    /// It contains one of the user's keywords.
    Keyword = 4,
    /// It replies to the user.
    Reply = 5,
    /// It says `@everyone`.
    Everyone = 6,
    /// It is in one of the user's conversations.
    Dm = 7,
    /// It is in a thread that the user follows.
    Thread = 8,
    /// The user wants to hear of every message in its room.
    Message = 9,
    /// The user asked to be reminded of it.
    Reminder = 10,
}

impl Cause {
    /// The cause with this number.
    #[must_use]
    pub fn from_number(number: i64) -> Option<Self> {
        use Cause::{Dm, Everyone, Here, Keyword, Mention, Message, Reminder, Reply, Role, Thread};
        let all = [Mention, Role, Here, Keyword, Reply, Everyone, Dm, Thread, Message, Reminder];
        all.into_iter().find(|cause| cause.number() == number)
    }

    /// Its number in the database.
    #[must_use]
    pub fn number(self) -> i64 {
        i64::from(self as u8)
    }

    /// Whether such a message is listed in the inbox.
    #[must_use]
    pub fn is_in_inbox(self) -> bool {
        self <= Self::Everyone
    }

    /// Whether it raises the room's badge although the message does not name the user. Mentions by name and of
    /// everyone are counted when the message is stored.
    #[must_use]
    pub const fn adds_to_badge(self) -> bool {
        matches!(self, Self::Role | Self::Here | Self::Keyword)
    }
}
