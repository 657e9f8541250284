//! Users and communities in the short form that clients get.

use hubbub_protocol::{permissions::Permissions, rest, sync::CommunityDetails};
use hubbub_storage::metadata::{Community, User};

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

/// An account as its owner sees it.
#[must_use]
pub fn own_account(user: &User) -> rest::Me {
    rest::Me {
        user: user_brief(user),
        email: user.email.clone(),
        owner: user.owner,
        unnamed_on_web: user.unnamed_on_web,
        invisible: user.invisible,
    }
}

/// A community as seen by a member with these permissions.
#[must_use]
pub fn community_brief(community: &Community, permissions: Permissions) -> CommunityDetails {
    CommunityDetails {
        id: community.id,
        name: community.name.clone(),
        description: community.description.clone(),
        avatar: community.avatar.clone(),
        owner: community.owner,
        public: community.public,
        created_at: community.created_at,
        permissions,
        retention_days: community.retention_days,
    }
}
