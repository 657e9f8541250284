//! The members of a community: listing them, leaving, and removing them.

mod invites;
pub(super) mod joining;
mod profiles;
mod room_members;
mod viewers;

use std::sync::Arc;

use hubbub_actors::{Caller, answer::OrUnavailable as _, name_index::NameQuery};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, UserId},
    permissions::Permissions,
    rest,
};
use hubbub_storage::{
    members::{MemberCursor, MemberFilter},
    metadata,
};

use super::shared::{
    Action, Shared,
    audited_change::{Audience, Decision, State},
};

/// People found by name whom one query filters and sorts.
const NAMED_AT_ONCE: usize = 2_000;

/// Manages membership of communities and private rooms.
#[derive(Debug, Clone)]
pub struct Members {
    shared: Arc<Shared>,
}

impl Members {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    /// Up to `limit` members whom `name` finds, ordered by user id and starting after `after`.
    ///
    /// # Errors
    /// `not_found`, `forbidden`, `unavailable`.
    pub async fn members(
        &self,
        caller: Caller,
        id: CommunityId,
        after: Option<UserId>,
        limit: usize,
        name: Option<&str>,
    ) -> Result<Vec<rest::Member>, Refusal> {
        let after = after.map(MemberCursor::at);
        Ok(self.find_members(caller, id, name, MemberFilter::default(), after.as_ref(), limit).await?.0)
    }

    /// Up to `limit` members who match `name` and `filter`, and the cursor of the next page if there is one.
    ///
    /// # Errors
    /// `not_found`, `forbidden`, `unavailable`.
    pub async fn find_members(
        &self,
        caller: Caller,
        id: CommunityId,
        name: Option<&str>,
        mut filter: MemberFilter,
        after: Option<&MemberCursor>,
        limit: usize,
    ) -> Result<(Vec<rest::Member>, Option<MemberCursor>), Refusal> {
        let context = self.shared.require(caller, id, Permissions::NONE, "see the members").await?;
        filter.role.take_if(|role| *role == id.everyone());
        let mut found = match name.filter(|name| !name.is_empty()) {
            Some(name) => self.find_named(id, &NameQuery::new(name), filter, after, limit + 1).await?,
            None => self.shared.env.store.find_members(id, &filter, after, limit + 1).await.or_unavailable()?,
        };
        let has_more = found.len() > limit;
        found.truncate(limit);
        let next = found.last().filter(|_| has_more).map(MemberCursor::of);
        Ok((self.rest_members(caller, &found, &context.policy).await?, next))
    }

    /// The index of names finds the people, and the store applies the other filters and the order.
    async fn find_named(
        &self,
        id: CommunityId,
        query: &NameQuery,
        mut filter: MemberFilter,
        after: Option<&MemberCursor>,
        limit: usize,
    ) -> Result<Vec<(metadata::Member, metadata::User)>, Refusal> {
        let from = after.filter(|_| filter.sort.is_none()).map(|after| after.user);
        let needed = if filter == MemberFilter::default() { limit } else { usize::MAX };
        let mut named = self.shared.metadata_cache.with_names(id, |names| names.find(query, from, needed)).await?;
        if let Some(users) = &filter.users {
            named.retain(|user| users.contains(user));
        }
        let mut found = Vec::new();
        for users in named.chunks(NAMED_AT_ONCE) {
            filter.users = Some(users.iter().copied().collect());
            found.extend(self.shared.env.store.find_members(id, &filter, after, limit).await.or_unavailable()?);
            found.sort_by(|one, other| MemberCursor::of(one).compare(&MemberCursor::of(other), filter.sort));
            found.truncate(limit);
            if filter.sort.is_none() && found.len() == limit {
                break;
            }
        }
        Ok(found)
    }

    /// One member.
    ///
    /// # Errors
    /// `not_found`, `forbidden`, `unavailable`.
    pub async fn member(&self, caller: Caller, id: CommunityId, user: UserId) -> Result<rest::Member, Refusal> {
        let context = self.shared.require(caller, id, Permissions::NONE, "see the members").await?;
        let member =
            self.shared.metadata_cache.member(id, user).await?.ok_or_else(|| Refusal::not_found("member"))?;
        let user = self.shared.metadata_cache.user(user).await?.ok_or_else(|| Refusal::not_found("member"))?;
        self.rest_member(caller, Some(&member), &user, &context.policy).await
    }

    /// Removes a member: either the caller or someone with a lower role.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn remove_member(
        &self,
        caller: Caller,
        community: CommunityId,
        user: UserId,
        reason: Option<String>,
    ) -> Result<(), Refusal> {
        let action = Action { by: caller.user, community, reason };
        let decide = |state: &State| {
            if state.member()?.is_owner() {
                let message = "the owner cannot leave: hand the community over first, or delete it";
                return Err(Refusal::new(ErrorCode::Forbidden, message));
            }
            let (body, audit) = if user == action.by {
                (EventBody::MemberLeft { user }, None)
            } else {
                state.actor.require(Permissions::KICK, "remove this member")?;
                state.actor.check_outranks(&state.subject, Permissions::KICK)?;
                let body = EventBody::MemberRemoved { user, reason: action.reason.clone(), by: action.by };
                (body, Some(state.audit("member.kicked").about_user(user)))
            };
            Ok(Some(Decision { body, audit, effects: state.removal(), audience: Audience::Removed(user) }))
        };
        self.shared.audited_change(&action, user, &decide).await.map(drop)
    }

    async fn rest_members(
        &self,
        caller: Caller,
        members: &[(metadata::Member, metadata::User)],
        policy: &metadata::Policy,
    ) -> Result<Vec<rest::Member>, Refusal> {
        self.shared.metadata_cache.read_ahead(&members.iter().map(|(_, user)| user.id).collect::<Vec<_>>()).await;
        let mut shown = Vec::with_capacity(members.len());
        for (member, user) in members {
            shown.push(self.rest_member(caller, Some(member), user, policy).await?);
        }
        Ok(shown)
    }

    /// A user in a list of members; participants of conversations have no `member`.
    async fn rest_member(
        &self,
        caller: Caller,
        member: Option<&metadata::Member>,
        user: &metadata::User,
        policy: &metadata::Policy,
    ) -> Result<rest::Member, Refusal> {
        let (brief, now) = (self.shared.metadata_cache.user_brief(caller.user, user).await?, self.shared.env.now());
        // A cached member may still name a deleted role.
        let roles = member.iter().flat_map(|member| &member.roles).filter(|role| policy.role(**role).is_some());
        Ok(rest::Member {
            nickname: member.and_then(|member| brief.nicknames.get(&member.community).cloned()),
            user: brief,
            joined_at: member.map(|member| member.joined_at),
            roles: roles.map(ToString::to_string).collect(),
            personal_permissions: member
                .map(|member| member.extra_permissions)
                .filter(|own| *own != Permissions::NONE),
            timed_out_until: member.and_then(|member| member.timed_out_until).filter(|until| *until > now),
            imported: user.imported,
        })
    }
}
