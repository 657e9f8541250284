//! Users and communities in the short form that clients get.

use std::collections::BTreeMap;

use hubbub_protocol::{permissions::Permissions, rest, sync::CommunityDetails};
use hubbub_storage::metadata::{Community, Profile, User};

/// An account as it is stored. The metadata cache has it as another user sees it.
#[must_use]
pub fn user_brief(user: &User) -> rest::User {
    rest::User {
        id: user.id,
        name: user.name.clone(),
        display: user.display.clone(),
        avatar: user.avatar.clone(),
        created_at: user.created_at,
        bot: user.bot,
        imported: user.imported,
        nicknames: BTreeMap::new(),
        staff_in: Vec::new(),
        namesake_in: Vec::new(),
        bio: None,
        pronouns: None,
        time_zone: None,
    }
}

/// Adds the profile of `user` to their `brief`.
#[must_use]
pub fn with_profile(brief: rest::User, user: &User) -> rest::User {
    // A node of an earlier release erases an account without its profile.
    if user.is_erased() {
        return brief;
    }
    let Profile { bio, pronouns, time_zone } = user.profile.clone();
    rest::User { bio, pronouns, time_zone, ..brief }
}

/// An account as its owner sees it, without the nicknames.
#[must_use]
pub fn own_account(user: &User) -> rest::Me {
    rest::Me {
        user: with_profile(user_brief(user), user),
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
