//! A community's moderation metadata.

use hubbub_protocol::{
    automod::AutomodRule,
    ids::{CommunityId, EntryId, RoleId, RoomId, Seq, UserId},
    rest::{CustomEmoji, FileRules, RaidMode, Welcome},
    roles::{Category, Role},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

/// A community's roles and rules. They are stored as one JSON document, because they are always read together.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Policy {
    /// The roles, sorted by id, excluding `@everyone`.
    pub roles: Vec<Role>,
    /// The categories that were created or given overwrites. Rooms may name others.
    pub categories: Vec<Category>,
    /// The automod rules.
    pub automod: Vec<AutomodRule>,
    /// The last raid mode; it may be over.
    pub raid_mode: RaidMode,
    /// The welcome page.
    pub welcome: Welcome,
    /// The custom emoji, sorted by name.
    pub emoji: Vec<CustomEmoji>,
    /// The types of files that it accepts.
    pub file_rules: FileRules,
}

impl Policy {
    /// The role with this id.
    #[must_use]
    pub fn role(&self, id: RoleId) -> Option<&Role> {
        self.roles.get(self.roles.binary_search_by_key(&id, |role| role.id).ok()?)
    }

    /// Marks exactly these roles as self-assignable. Stores keep that flag outside the document.
    pub(crate) fn with_self_assignable(mut self, roles: &[RoleId]) -> Self {
        self.roles.iter_mut().for_each(|role| role.self_assignable = roles.contains(&role.id));
        self
    }

    /// The category with this name.
    #[must_use]
    pub fn category(&self, name: &str) -> Option<&Category> {
        self.categories.iter().find(|category| category.name == name)
    }

    /// When raid mode ends, if it is on at `now`.
    #[must_use]
    pub fn raid_mode_until(&self, now: Timestamp) -> Option<Timestamp> {
        self.raid_mode.until.filter(|until| *until > now)
    }
}

/// The kinds of sanctions, with their numbers in the database.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[repr(u8)]
pub enum SanctionKind {
    /// The user may not be a member.
    Ban = 1,
    /// The member may only read.
    Timeout = 2,
}

/// A ban or a timeout. It outlasts the membership, so leaving and joining again does not end it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sanction {
    pub community: CommunityId,
    pub kind: SanctionKind,
    /// The sanctioned user.
    pub user: UserId,
    /// The moderator; none for automod.
    pub by: Option<UserId>,
    /// The reason that was given.
    pub reason: Option<String>,
    /// When it began.
    pub created_at: Timestamp,
    /// When it ends, if ever.
    pub until: Option<Timestamp>,
}

impl Sanction {
    /// A permanent sanction without a moderator or a reason.
    #[must_use]
    pub const fn new(community: CommunityId, kind: SanctionKind, user: UserId, created_at: Timestamp) -> Self {
        Self { community, kind, user, by: None, reason: None, created_at, until: None }
    }

    /// Whether it applies at `now`.
    #[must_use]
    pub fn is_active(&self, now: Timestamp) -> bool {
        self.until.is_none_or(|until| until > now)
    }
}

/// A report that waits for a moderator. Once it is resolved, only its entry in the audit log remains.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub community: CommunityId,
    pub id: EntryId,
    /// Who reported; none for automod.
    pub reporter: Option<UserId>,
    /// Who is reported.
    pub user: UserId,
    /// The room of the message.
    pub room: Option<RoomId>,
    /// The message, unless it was refused.
    pub seq: Option<Seq>,
    /// The reporter's words, or the name of the automod rule.
    pub reason: String,
    /// The start of a refused message. A stored message is never copied, so that deleting it removes its text.
    pub excerpt: Option<String>,
    pub created_at: Timestamp,
}

impl Report {
    /// A report about a user, without a reporter or a message.
    #[must_use]
    pub const fn new(community: CommunityId, id: EntryId, user: UserId, reason: String, at: Timestamp) -> Self {
        Self { community, id, reporter: None, user, room: None, seq: None, reason, excerpt: None, created_at: at }
    }
}

/// A moderator's note about a person, or a warning to them. It outlasts the membership.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    pub community: CommunityId,
    pub id: EntryId,
    /// Whom it is about.
    pub user: UserId,
    /// Whether that person is shown it.
    pub is_warning: bool,
    /// The moderator, if known.
    pub by: Option<UserId>,
    /// The moderator's words.
    pub text: String,
    pub created_at: Timestamp,
    /// When the person acknowledged a warning.
    pub acknowledged_at: Option<Timestamp>,
}

impl Note {
    /// A note without an author.
    #[must_use]
    pub const fn new(community: CommunityId, id: EntryId, user: UserId, text: String, at: Timestamp) -> Self {
        Self { community, id, user, is_warning: false, by: None, text, created_at: at, acknowledged_at: None }
    }
}
