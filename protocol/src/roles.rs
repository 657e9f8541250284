//! Roles, and the overwrites that change permissions in a room.
//!
//! These shapes are also stored, so a new field needs a default.

use serde::{Deserialize, Serialize};

use crate::{
    ids::{RoleId, SubjectId, UserId},
    permissions::Permissions,
};

/// A named set of permissions that members can be given.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Role {
    /// Its id; that of the community for the role of everyone.
    pub id: RoleId,
    /// Its name.
    pub name: String,
    /// What it grants.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub permissions: Permissions,
    /// Its colour, as `#rrggbb`.
    pub colour: Option<String>,
    /// Its rank: a role manages those with a lower position. The role of everyone has 0.
    pub position: u32,
    /// Whether its members have a group of their own in member lists.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub listed_separately: bool,
    /// Whether anyone may mention it, and not only those who may mention everyone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mentionable: bool,
    /// Whether it grants its rights only to members with a second factor.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_second_factor: bool,
    /// Whether members may take and drop it themselves. It then has only permissions of ordinary members, and no rank.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub self_assignable: bool,
}

/// What the subject of an overwrite is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum SubjectKind {
    /// A role, including that of everyone.
    Role,
    /// One member.
    Member,
}

/// Permissions that a role or member gains and loses in one room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Overwrite {
    /// The role or the user.
    pub id: SubjectId,
    /// Which of the two it is.
    pub kind: SubjectKind,
    /// Permissions gained.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub allow: Permissions,
    /// Permissions lost; none of them is in `allow`.
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub deny: Permissions,
}

impl Overwrite {
    /// Applies it to `permissions`.
    #[must_use]
    pub fn apply(&self, permissions: Permissions) -> Permissions {
        permissions.without(self.deny) | self.allow
    }

    /// The overwrite of `subject` in a list that is sorted by id.
    #[must_use]
    pub fn find(sorted: &[Self], subject: impl Into<SubjectId>) -> Option<&Self> {
        sorted.get(sorted.binary_search_by_key(&subject.into(), |overwrite| overwrite.id).ok()?)
    }
}

/// A heading in the room list, with the overwrites that its rooms copy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Category {
    /// Its name, which rooms have as their `category`.
    pub name: String,
    /// Its overwrites, by id.
    pub overwrites: Vec<Overwrite>,
}

impl From<RoleId> for SubjectId {
    fn from(role: RoleId) -> Self {
        Self::from_raw(role.raw())
    }
}

impl From<UserId> for SubjectId {
    fn from(user: UserId) -> Self {
        Self::from_raw(user.raw())
    }
}
