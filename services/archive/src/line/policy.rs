//! The lines that carry a community's roles, rules and moderators' notes. They refer to roles, people and rooms by name.

use hubbub_protocol::{automod::AutomodSettings, permissions::Permissions, rest::FileRules, time::Timestamp};
use serde::{Deserialize, Serialize};

/// The name of the role that all members have. No other role can have it.
pub const EVERYONE: &str = "everyone";

/// One setting that differs from those of a new community. Lines come in the order of these variants.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "setting", rename_all = "snake_case", deny_unknown_fields)]
#[expect(missing_docs, reason = "the fields are those of the API")]
pub enum PolicyLine {
    /// What all members may do.
    Everyone { permissions: Permissions },
    Role {
        name: String,
        permissions: Permissions,
        colour: Option<String>,
        position: u32,
        listed_separately: bool,
        mentionable: bool,
        needs_second_factor: bool,
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        self_assignable: bool,
    },
    /// A member's roles and personal permissions.
    Member { name: String, roles: Vec<String>, permissions: Permissions },
    /// A category that was created or given overwrites.
    Category { name: String, overwrites: Vec<LineOverwrite> },
    /// Settings that a room's own line lacks. That line marks every restricted room private; `private` is the real
    /// value.
    Room {
        name: String,
        private: bool,
        overwrites: Vec<LineOverwrite>,
        tags: Vec<String>,
        require_tag: bool,
        link_previews: bool,
        auto_archive_s: Option<u32>,
    },
    /// The state of a thread or post; `answer` is the id of a message.
    Thread {
        room: String,
        thread: String,
        tags: Vec<String>,
        locked: bool,
        solved: bool,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        answer: Option<String>,
    },
    /// An automod rule, with its exemptions beside it.
    Automod { rule: AutomodSettings, exempt_roles: Vec<String>, exempt_rooms: Vec<String> },
    /// The welcome page.
    Welcome { text: String, rules: Vec<String>, rooms: Vec<String> },
    /// The file types that may be sent.
    Files { rules: FileRules },
    /// A moderator's note or warning.
    Note { note: LineNote },
}

/// A moderator's note about a person, or a warning to them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LineNote {
    /// Name of the person.
    pub about: String,
    /// Name of the moderator, if known.
    pub by: Option<String>,
    /// Whether the person is shown it.
    pub warning: bool,
    pub text: String,
    pub created_at: Timestamp,
    /// When the person acknowledged a warning.
    pub acknowledged_at: Option<Timestamp>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LineOverwrite {
    /// Whom it applies to.
    pub of: LineSubject,
    pub allow: Permissions,
    pub deny: Permissions,
}

/// A role or a member, by name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LineSubject {
    /// A role, or [`EVERYONE`].
    Role(String),
    Member(String),
}
