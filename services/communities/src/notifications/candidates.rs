//! Finds a message's candidate recipients, before settings and permissions are applied.

use std::collections::BTreeMap;

use hubbub_actors::answer::{OrUnavailable, unless_refused};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoleId, UserId},
    notification::Cause,
    permissions::Permissions,
    text::Mentions,
};
use hubbub_storage::metadata;

use super::batch::{About, Batch};

/// Users, each with the first cause that applies.
pub(super) type Candidates = BTreeMap<UserId, Cause>;

/// Adds `users`, unless they have an earlier cause.
pub(super) fn add(candidates: &mut Candidates, cause: Cause, users: impl IntoIterator<Item = UserId>) {
    for user in users {
        candidates.entry(user).and_modify(|known| *known = (*known).min(cause)).or_insert(cause);
    }
}

/// The recipient of the one inbox row for a mention of everyone: the community, or the conversation.
pub(super) fn everyone_in(room: &metadata::Room) -> UserId {
    UserId::from_raw(room.community.map_or(room.id.raw(), CommunityId::raw))
}

impl Batch<'_> {
    /// The candidate recipients of a text.
    pub(super) async fn of_text(
        &self,
        about: &About,
        text: &str,
        mentions: &Mentions,
    ) -> Result<Candidates, Refusal> {
        let (deps, mut candidates) = (self.deps, Candidates::new());
        add(&mut candidates, Cause::Mention, mentions.users.iter().copied());
        add(&mut candidates, Cause::Keyword, self.keywords.users_of(text));
        let Some(community) = about.room.community else {
            if mentions.everyone {
                add(
                    &mut candidates,
                    if mentions.here { Cause::Here } else { Cause::Everyone },
                    self.participants(about).await?,
                );
            }
            return Ok(candidates);
        };
        if !mentions.roles.is_empty() {
            let roles = self.mentioned_roles(about, community, mentions).await?;
            if !roles.is_empty() {
                add(
                    &mut candidates,
                    Cause::Role,
                    deps.member_lists.rosters.with(community, |roster| roster.holders(&roles)).await?,
                );
            }
        }
        if mentions.here {
            add(&mut candidates, Cause::Here, deps.notifier.connected_members(community).await);
        } else if mentions.everyone {
            add(
                &mut candidates,
                Cause::Everyone,
                deps.env.store.push_subscribers(community).await.or_unavailable()?,
            );
        }
        Ok(candidates)
    }

    /// Those of the mentioned roles that the author may notify.
    async fn mentioned_roles(
        &self,
        about: &About,
        community: CommunityId,
        mentions: &Mentions,
    ) -> Result<Vec<RoleId>, Refusal> {
        let metadata_cache = &self.deps.metadata_cache;
        let Some(access) = unless_refused(metadata_cache.access(about.by, about.room.id).await)? else {
            return Ok(Vec::new());
        };
        let (policy, may_all) =
            (metadata_cache.policy(community).await?, access.permissions.has(Permissions::MENTION_EVERYONE));
        let roles = mentions.roles.iter().filter_map(|id| policy.policy.role(RoleId::from_raw(id.raw())));
        Ok(roles.filter(|role| role.mentionable || may_all).map(|role| role.id).collect())
    }

    /// The people of a conversation.
    pub(super) async fn participants(&self, about: &About) -> Result<Vec<UserId>, Refusal> {
        Ok(self.deps.metadata_cache.participants(about.room.id).await?.to_vec())
    }
}
