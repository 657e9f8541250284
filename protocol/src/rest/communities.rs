//! Communities, their members and their invites.

use serde::{Deserialize, Serialize};

use crate::{
    ids::{CommunityId, RoleId, UserId},
    permissions::Permissions,
    rest::User,
    room::Room,
    time::Timestamp,
};

/// A community.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Community {
    /// Its id.
    pub id: CommunityId,
    /// Its name.
    pub name: String,
    /// A short description.
    pub description: String,
    /// The file id of its picture; absent if it has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub avatar: Option<String>,
    /// Its owner.
    pub owner: UserId,
    /// Whether anyone may join.
    pub public: bool,
    /// When it was created.
    pub created_at: Timestamp,
    /// How many members it has.
    pub member_count: u64,
    /// Days after which messages are removed, unless a room has its own; absent for never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub retention_days: Option<u32>,
    /// The caller's permissions in it. Absent if there is no caller, and in the directory of open communities.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, nullable = false))]
    pub permissions: Option<Permissions>,
}

/// `POST /v1/communities`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateCommunity {
    /// Its name, 1–100 characters.
    pub name: String,
    /// A short description.
    #[serde(default)]
    pub description: String,
    /// Whether anyone may join.
    #[serde(default)]
    pub public: bool,
}

/// `PATCH /v1/communities/{c}`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UpdateCommunity {
    /// Its name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// A short description.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// Whether anyone may join.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public: Option<bool>,
    /// The id of a picture that the caller has uploaded; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub avatar: Option<String>,
    /// Days after which messages are removed, unless a room has its own; 0 or `null` for never.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::retention::nullable")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<u32>))]
    pub retention_days: Option<Option<u32>>,
}

/// `PUT /v1/communities/{c}/owner`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct HandOver {
    /// The member who becomes the owner.
    pub user: UserId,
}

/// A member of a community or room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Member {
    /// Who.
    pub user: User,
    /// The name that is shown in this community in place of the display name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub nickname: Option<String>,
    /// When the member joined, for a community.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub joined_at: Option<Timestamp>,
    /// Roles held.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub roles: Vec<String>,
    /// Permissions that the member has personally, besides those of roles; absent if there are none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, nullable = false))]
    pub personal_permissions: Option<Permissions>,
    /// The end of the member's timeout; absent if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub timed_out_until: Option<Timestamp>,
    /// True for an author of an imported archive, who cannot sign in; absent otherwise.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub imported: bool,
}

/// `POST /v1/communities/{c}/invites`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateInvite {
    /// How many times it may be used; no limit when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_uses: Option<u32>,
    /// Seconds until it expires; never expires when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_in_s: Option<u64>,
    /// Roles given to members who join with it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub roles: Vec<String>,
}

/// An invite, as seen by members who may create invites.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Invite {
    /// The code to share.
    pub code: String,
    /// The community it invites to.
    pub community: CommunityId,
    /// Who created it.
    pub by: UserId,
    /// How many times it may be used.
    pub max_uses: Option<u32>,
    /// How many times it has been used.
    pub uses: u32,
    /// When it expires.
    pub expires_at: Option<Timestamp>,
    /// The roles that it gives.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required))]
    pub roles: Vec<RoleId>,
    /// When it was created.
    pub created_at: Timestamp,
}

/// An invite, as anyone who has its code sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct InvitePreview {
    /// The code.
    pub code: String,
    /// The community it invites to.
    pub community: Community,
}

/// The result of joining or of accepting an invite.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Joined {
    /// The community.
    pub community: Community,
    /// Its rooms.
    pub rooms: Vec<Room>,
}
