//! The lines that describe a community, its people, its emoji and its rooms.

use hubbub_protocol::room::RoomKind;
use serde::{Deserialize, Serialize};

use super::{files::LineFile, lenient};

/// A room's settings, if they differ from the defaults.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RoomLine {
    /// Its name.
    #[serde(deserialize_with = "lenient::text")]
    pub room: String,
    /// `announcement` or `forum`, or `dm` or `group` for a conversation; none for an ordinary text room.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<RoomKind>,
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "String::is_empty")]
    pub topic: String,
    /// The category it is listed under.
    #[serde(default, deserialize_with = "lenient::optional_text", skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
    /// Its place in the list.
    #[serde(default, deserialize_with = "lenient::number", skip_serializing_if = "is_zero")]
    pub position: u32,
    /// Minimum seconds between two messages from one member.
    #[serde(default, deserialize_with = "lenient::number", skip_serializing_if = "is_zero")]
    pub slow_mode_s: u32,
    /// Whether it takes no more messages.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "std::ops::Not::not")]
    pub archived: bool,
    /// Whether only its own members see it.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "std::ops::Not::not")]
    pub private: bool,
    /// Names of the members of a private room.
    #[serde(default, deserialize_with = "lenient::null_as_default", skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<String>,
    /// Its id on the source platform, which identifies it after a rename.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source_id: Option<String>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks with a reference")]
const fn is_zero(number: &u32) -> bool {
    *number == 0
}

impl RoomLine {
    /// Whether it is a direct or group conversation, which belongs to its members and not to the community.
    #[must_use]
    pub const fn is_conversation(&self) -> bool {
        matches!(self.kind, Some(RoomKind::Dm | RoomKind::Group))
    }
}

/// What is known about a person besides their name.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PersonLine {
    /// Their name, as `user` and `members` have it.
    pub person: String,
    /// The display name, if different.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display: Option<String>,
    /// Their name in this community.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nickname: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bio: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pronouns: Option<String>,
    /// Their IANA time zone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// Whether it is a bot.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub bot: bool,
    /// Whether the account was deactivated.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disabled: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub avatar: Option<LineFile>,
    /// Their id on the source platform, which identifies them after a rename.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source_id: Option<String>,
}

/// A custom emoji.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EmojiLine {
    /// Its name, without colons.
    pub emoji: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub image: Option<LineFile>,
}

/// The community's description and picture. They are taken only by a community that has none.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CommunityLine {
    pub description: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub avatar: Option<LineFile>,
}
