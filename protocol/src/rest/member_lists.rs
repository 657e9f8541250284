//! The people who can see a room: as a list in groups, and as suggestions for a mention.

use serde::{Deserialize, Serialize};

use super::{accounts::User, communities::Member};
use crate::{ids::RoleId, roles::Role};

/// A heading of a member list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MemberGroup {
    /// The role; null for the members who have no role that is listed separately.
    pub role: Option<RoleId>,
    /// How many members are listed under it.
    pub count: u64,
}

/// A part of a room's member list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MemberWindow {
    /// How many people can see the room.
    pub total: u64,
    /// All groups that have members, in the order of the list.
    pub groups: Vec<MemberGroup>,
    /// The members from the position that was asked for on.
    pub members: Vec<Member>,
}

/// Whom a mention that begins with a prefix may mean.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MentionSuggestions {
    /// People who can see the room, by name.
    pub users: Vec<User>,
    /// Roles that the caller may mention there.
    pub roles: Vec<Role>,
}
