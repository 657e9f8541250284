//! Users and communities in the short form that clients get.

use hubbub_protocol::{
    ids::{CommunityId, UserId},
    permissions::Permissions,
    rest,
    time::Timestamp,
};
use hubbub_storage::facts::{Community, User};
use serde::Serialize;

/// An account as others see it.
#[must_use]
pub fn user_brief(user: &User) -> rest::User {
    rest::User {
        id: user.id,
        name: user.name.clone(),
        display: user.display.clone(),
        avatar: user.avatar.clone(),
        created_at: user.created_at,
        bot: user.bot,
    }
}

/// A community in the answer to `identify`.
#[derive(Debug, Serialize)]
pub struct CommunityBrief<'a> {
    id: CommunityId,
    name: &'a str,
    description: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    avatar: Option<&'a str>,
    owner: UserId,
    public: bool,
    created_at: Timestamp,
    permissions: Permissions,
}

/// A community as seen by a member with these permissions.
#[must_use]
pub fn community_brief(community: &Community, permissions: Permissions) -> CommunityBrief<'_> {
    let Community { id, name, description, owner, public, created_at, .. } = community;
    CommunityBrief {
        id: *id,
        name,
        description,
        avatar: community.avatar.as_deref(),
        owner: *owner,
        public: *public,
        created_at: *created_at,
        permissions,
    }
}
