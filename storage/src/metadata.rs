//! The metadata that a store keeps beside the log.
//!
//! Each has a constructor that takes the required fields and gives the others their defaults. Build a row with it, as in
//! `Room { private: true, ..Room::new(…) }`, so that a new field changes only this file and the stores.

mod moderation;
mod room;

use hubbub_protocol::{
    ids::{CommunityId, DeviceId, RoleId, SessionId, UserId},
    permissions::Permissions,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

pub use self::moderation::{Note, Policy, Report, Sanction, SanctionKind};
pub use self::room::{RequestState, Requests, Room};

/// An account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct User {
    pub id: UserId,
    /// Its unique name, 3–32 of `a-z 0-9 _ . -`.
    pub name: String,
    /// Its display name.
    pub display: String,
    /// A mail address, if given.
    pub email: Option<String>,
    /// File id of a picture, if any.
    pub avatar: Option<String>,
    /// Whether it owns this installation and so may use `/v1/admin`.
    pub owner: bool,
    /// Whether it may no longer sign in.
    pub disabled: bool,
    /// Whether it was created for an author in an imported archive.
    pub imported: bool,
    /// Whether pages of published rooms leave its name out.
    #[serde(default)]
    pub unnamed_on_web: bool,
    /// Whether it has chosen to look offline. Only [`crate::PreferenceStore::set_invisible`] changes it.
    #[serde(default)]
    pub invisible: bool,
    /// Whether it is a bot or a webhook. This never changes.
    #[serde(default)]
    pub bot: bool,
    /// For an imported person, the member who has claimed them. Only [`crate::Effect::PutClaim`] and its opposite
    /// change it.
    #[serde(default)]
    pub claimed_by: Option<UserId>,
    /// What the person says about themselves. Only [`crate::Effect::UpdateProfile`] and an erasure change it.
    #[serde(skip)]
    pub profile: Profile,
    pub created_at: Timestamp,
}

impl User {
    /// The name of the account `id` once it is erased.
    #[must_use]
    pub fn erased_name(id: UserId) -> String {
        format!("former-{}", id.to_string().to_ascii_lowercase())
    }

    /// Whether it has been erased, which cannot be undone.
    #[must_use]
    pub fn is_erased(&self) -> bool {
        self.disabled && self.name == Self::erased_name(self.id)
    }

    /// An ordinary account whose display name is its name.
    #[must_use]
    pub fn new(id: UserId, name: impl Into<String>, created_at: Timestamp) -> Self {
        let name = name.into();
        Self {
            id,
            display: name.clone(),
            name,
            email: None,
            avatar: None,
            owner: false,
            disabled: false,
            imported: false,
            unnamed_on_web: false,
            invisible: false,
            bot: false,
            claimed_by: None,
            profile: Profile::default(),
            created_at,
        }
    }
}

/// A user's self-description.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Profile {
    /// A few lines of text.
    pub bio: Option<String>,
    /// Their pronouns.
    pub pronouns: Option<String>,
    /// Their IANA time zone.
    pub time_zone: Option<String>,
}

/// One signed-in device.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Session {
    /// The family's id, `sid` in access tokens.
    pub id: DeviceId,
    pub user: UserId,
    /// The client's description of itself.
    pub device: String,
    /// SHA-256 of the current refresh token.
    pub refresh_hash: [u8; 32],
    /// SHA-256 of the previous refresh token, and when it was replaced.
    pub previous: Option<([u8; 32], Timestamp)>,
    /// When it began.
    pub created_at: Timestamp,
    /// When it was last refreshed.
    pub used_at: Timestamp,
    /// When its refresh token expires.
    pub expires_at: Timestamp,
    /// When it was signed out, if it was.
    pub ended_at: Option<Timestamp>,
    /// The address it was last signed in or refreshed from, if that is known.
    pub address: Option<String>,
    /// Whether it is a token created for a program, with its own expiry.
    pub token: bool,
}

impl Session {
    /// A session that has just begun, on an unnamed device.
    #[must_use]
    pub const fn new(
        id: DeviceId,
        user: UserId,
        refresh_hash: [u8; 32],
        created_at: Timestamp,
        expires_at: Timestamp,
    ) -> Self {
        Self {
            id,
            user,
            device: String::new(),
            refresh_hash,
            previous: None,
            created_at,
            used_at: created_at,
            expires_at,
            ended_at: None,
            address: None,
            token: false,
        }
    }
}

/// A community.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Community {
    /// Its id; its own log has the same number.
    pub id: CommunityId,
    pub name: String,
    /// A short description.
    pub description: String,
    /// The file id of its picture, if it has one.
    #[serde(default)]
    pub avatar: Option<String>,
    /// Who owns it.
    pub owner: UserId,
    /// Whether anyone may join without an invite.
    pub public: bool,
    /// The permissions of the `@everyone` role.
    pub member_permissions: Permissions,
    pub created_at: Timestamp,
    /// Days after which messages are removed; `None` for never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retention_days: Option<u32>,
}

impl Community {
    /// An invite-only community whose members have the default permissions.
    #[must_use]
    pub fn new(id: CommunityId, name: impl Into<String>, owner: UserId, created_at: Timestamp) -> Self {
        Self {
            id,
            name: name.into(),
            description: String::new(),
            avatar: None,
            owner,
            public: false,
            member_permissions: Permissions::MEMBER,
            retention_days: None,
            created_at,
        }
    }
}

/// A membership of a community.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub community: CommunityId,
    pub user: UserId,
    /// Personal permissions, in addition to those of roles.
    pub extra_permissions: Permissions,
    /// When the user joined.
    pub joined_at: Timestamp,
    /// The end of a timeout. Until then the member may only read.
    #[serde(default)]
    pub timed_out_until: Option<Timestamp>,
    /// The member's roles, sorted, excluding `@everyone`.
    #[serde(default)]
    pub roles: Vec<RoleId>,
    /// The code of the invite that the user joined with.
    #[serde(default)]
    pub invite: Option<String>,
    /// Whether the community had rules when the user joined, which the user has not accepted yet.
    #[serde(default)]
    pub rules_pending: bool,
    /// The member's name in this community.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nickname: Option<String>,
    /// Whether the account has a second factor. It follows from its credentials, and is ignored when a member is written.
    #[serde(skip)]
    pub has_second_factor: bool,
}

impl Member {
    /// A member with the community's default permissions.
    #[must_use]
    pub const fn new(community: CommunityId, user: UserId, joined_at: Timestamp) -> Self {
        Self {
            community,
            user,
            extra_permissions: Permissions::NONE,
            joined_at,
            timed_out_until: None,
            roles: Vec::new(),
            invite: None,
            rules_pending: false,
            nickname: None,
            has_second_factor: false,
        }
    }
}

/// An invite to a community.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invite {
    /// The code to share.
    pub code: String,
    /// The community it invites to.
    pub community: CommunityId,
    /// Who created it.
    pub by: UserId,
    /// How many times it may be used; none for no limit.
    pub max_uses: Option<u32>,
    /// How many times it has been used.
    pub uses: u32,
    /// When it expires, if ever.
    pub expires_at: Option<Timestamp>,
    /// The roles that it gives, sorted.
    #[serde(default)]
    pub roles: Vec<RoleId>,
    pub created_at: Timestamp,
}

impl Invite {
    /// An unused invite without limit or expiry.
    #[must_use]
    pub fn new(code: impl Into<String>, community: CommunityId, by: UserId, created_at: Timestamp) -> Self {
        Self {
            code: code.into(),
            community,
            by,
            max_uses: None,
            uses: 0,
            expires_at: None,
            roles: Vec::new(),
            created_at,
        }
    }
}

/// The state that a client session needs to resume after its node is gone. Written asynchronously, about once a
/// second.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResumeState {
    pub session: SessionId,
    pub user: UserId,
    /// Subscriptions and modes, in the session's own encoding.
    pub state: Vec<u8>,
    /// When it was written.
    pub saved_at: Timestamp,
}
