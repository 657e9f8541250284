//! Roles, overwrites and categories, and the explanation of a member's permissions.

use serde::{Deserialize, Serialize};

use crate::{ids::RoleId, permissions::Permissions};

/// `POST /v1/communities/{c}/roles`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateRole {
    /// Its name, 1–100 characters.
    pub name: String,
    /// What it grants; nothing when absent.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub permissions: Permissions,
    /// Its colour, as `#rrggbb`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub colour: Option<String>,
    /// Its rank, from 1; below all other roles when this and `above` are absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub position: Option<u32>,
    /// The role directly above which it is placed, instead of a `position`. Higher roles move up to make room.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub above: Option<RoleId>,
    /// Whether its members have a group of their own in member lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listed_separately: Option<bool>,
    /// Whether anyone may mention it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mentionable: Option<bool>,
    /// Whether members may take and drop it themselves. It then has only permissions of ordinary members, and no rank.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub self_assignable: Option<bool>,
}

/// `PATCH /v1/communities/{c}/roles/{role}`. Of the role of everyone, only the permissions can be changed.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UpdateRole {
    /// Its name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// What it grants.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>))]
    pub permissions: Option<Permissions>,
    /// Its colour, as `#rrggbb`; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub colour: Option<String>,
    /// Its rank, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub position: Option<u32>,
    /// Whether its members have a group of their own in member lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listed_separately: Option<bool>,
    /// Whether anyone may mention it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mentionable: Option<bool>,
    /// Whether it grants its rights only to members with a second factor. Only the owner changes this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needs_second_factor: Option<bool>,
    /// Whether members may take and drop it themselves. It then has only permissions of ordinary members, and no rank.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub self_assignable: Option<bool>,
}

/// `PUT /v1/communities/{c}/members/{user}/permissions`.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetPersonalPermissions {
    /// What the member may do besides what roles grant.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub permissions: Permissions,
}

/// `PUT …/overwrites/{id}`. Allowing and denying nothing removes the overwrite.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetOverwrite {
    /// Permissions gained.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub allow: Permissions,
    /// Permissions lost.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub deny: Permissions,
}

/// `POST /v1/communities/{c}/categories`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateCategory {
    /// Its name, 1–100 characters.
    pub name: String,
    /// Makes it private: only these roles see its rooms. This needs `manage_roles`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visible_to: Option<Vec<RoleId>>,
}

/// How many members have a role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RoleCount {
    /// The role.
    pub role: RoleId,
    /// The number of its members.
    pub members: u64,
}

/// The rule that decided about a right.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum DecidingRule {
    /// Nothing grants it.
    NotGranted,
    /// The user is not a member.
    NotMember,
    /// The user owns the community.
    Owner,
    /// The user is an administrator, by a role or personally.
    Administrator,
    /// A role grants it; that may be the role of everyone.
    Role,
    /// The member has it personally.
    Personal,
    /// The room's overwrite for everyone.
    EveryoneOverwrite,
    /// The room is private, and the user is or is not on its member list.
    PrivateRoom,
    /// The room's overwrite for a role.
    RoleOverwrite,
    /// The room's overwrite for the member.
    MemberOverwrite,
    /// Sending needs `publish` in an announcement room, and `send_in_threads` in a thread.
    RoomKind,
    /// The member is in a timeout.
    Timeout,
    /// Raid mode is on, and the member has joined recently.
    RaidMode,
    /// The member has not accepted the community's rules yet.
    RulesNotAccepted,
    /// The thread is locked.
    Locked,
    /// The user cannot see the room.
    Hidden,
    /// All participants of a conversation have it.
    Conversation,
    /// One participant of a direct conversation has blocked the other.
    Blocked,
}

/// Whether a user has one right, and why.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RightDecision {
    /// The name of the right.
    pub right: String,
    /// Whether the user has it.
    pub allowed: bool,
    /// The rule that decided.
    pub rule: DecidingRule,
    /// The role of that rule, if it has one.
    pub role: Option<RoleId>,
    /// The name of that role.
    pub role_name: Option<String>,
}

impl RightDecision {
    /// The rule in English.
    #[must_use]
    pub fn reason(&self) -> String {
        let role = self.role_name.as_deref().unwrap_or_default();
        let fixed = match self.rule {
            DecidingRule::Administrator if self.role.is_some() => {
                return format!("the administrator role `{role}`");
            }
            DecidingRule::Role => return format!("the role `{role}`"),
            DecidingRule::EveryoneOverwrite | DecidingRule::RoleOverwrite => {
                return format!("the room's overwrite for the role `{role}`");
            }
            DecidingRule::NotGranted => "no role or overwrite grants it",
            DecidingRule::NotMember => "the user is not a member",
            DecidingRule::Owner => "the user owns the community",
            DecidingRule::Administrator => "the personal right `administrator`",
            DecidingRule::Personal => "a personal right",
            DecidingRule::PrivateRoom => "the member list of the private room",
            DecidingRule::MemberOverwrite => "the room's overwrite for the member",
            DecidingRule::RoomKind => "the kind of room",
            DecidingRule::Timeout => "a timeout",
            DecidingRule::RaidMode => "raid mode",
            DecidingRule::RulesNotAccepted => "the member has not accepted the rules",
            DecidingRule::Locked => "the thread is locked",
            DecidingRule::Hidden => "the user cannot see the room",
            DecidingRule::Conversation => "the user takes part in the conversation",
            DecidingRule::Blocked => "one participant has blocked the other",
        };
        fixed.to_owned()
    }
}

/// A member's permissions and where they come from.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Explained {
    /// The permissions.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub permissions: Permissions,
    /// Their names.
    pub names: Vec<String>,
    /// Where they come from, in English.
    pub because: Vec<String>,
    /// The decision about every right.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub decisions: Vec<RightDecision>,
}
