//! Joining a community.
//!
//! The data for the response is read before the membership is stored, so that a failed read cannot turn a success into
//! an error: the caller would retry and find the invite used up. Those who join at the same time share their reads,
//! their commit and their announcement ([`crate::communities::shared::join_steps`]).

use std::sync::Arc;

use futures_util::future::BoxFuture;
use hubbub_actors::{Caller, answer::busy, permissions::MemberContext, room::request::Record};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoleId, UserId},
    rest,
};
use hubbub_storage::{
    Effect,
    metadata::{Invite, Member, SanctionKind},
};

use super::Members;
use crate::communities::{
    rooms::{RoomManager, visible_rooms},
    shared::{changing::TRIES_MAX, join_steps::Standing, rest_community_with},
};

/// How somebody joins.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Admission<'a> {
    /// The community is open to everybody.
    Open,
    Invite(&'a Invite),
    /// An operator adds the next owner, whom raid mode does not keep out.
    Operator,
}

impl Members {
    /// Joins a public community.
    ///
    /// # Errors
    /// `not_found` if it is not public, `forbidden` if the caller is banned or raid mode is on, `unavailable`.
    pub async fn join(&self, caller: Caller, id: CommunityId) -> Result<rest::Joined, Refusal> {
        self.shared.permissions(caller, id).await?;
        self.admit(caller, id, Admission::Open).await
    }

    /// Makes the caller a member, unless they already are one, and returns what they joined.
    pub(crate) async fn admit(
        &self,
        caller: Caller,
        id: CommunityId,
        admission: Admission<'_>,
    ) -> Result<rest::Joined, Refusal> {
        let _lock = self.shared.user_locks.lock(caller.user).await;
        self.add_member(caller, id, admission).await
    }

    /// [`Self::admit`], with the caller's lock already held.
    pub(crate) fn add_member<'a>(
        &'a self,
        caller: Caller,
        id: CommunityId,
        admission: Admission<'a>,
    ) -> BoxFuture<'a, Result<rest::Joined, Refusal>> {
        Box::pin(async move {
            let context = self
                .shared
                .metadata_cache
                .context(caller.user, id)
                .await?
                .ok_or_else(|| Refusal::not_found("community"))?;
            if context.member.is_some() {
                return Ok(rest::Joined {
                    community: self.shared.community_for(caller, id).await?,
                    rooms: RoomManager::new(&self.shared).rooms(caller, id).await?,
                });
            }
            let metadata_cache = &self.shared.metadata_cache;
            let known = metadata_cache.rooms_of(id).await?;
            let count = metadata_cache.community_member_count(id).await?;
            let member = self.store_member(caller.user, id, admission).await?;
            self.shared.joins.announce(id, caller.user).await;
            // Looked up again, because no push has told the user of changes before the announcement.
            let member = Arc::new(member);
            let current = metadata_cache.context_of_member(member.clone()).await;
            let context = current.unwrap_or(MemberContext { member: Some(member), ..context });
            let rooms = metadata_cache.rooms_of(id).await.unwrap_or(known);
            let (community, permissions) = (&context.community, context.in_community());
            self.shared.push_community(caller.user, community, permissions);
            let visible = || visible_rooms(&context, &rooms, &[]);
            Ok(rest::Joined {
                community: rest::Community {
                    permissions: Some(permissions),
                    ..rest_community_with(community, count + 1)
                },
                rooms: RoomManager::new(&self.shared).with_heads(visible()).await.unwrap_or_else(|_| visible()),
            })
        })
    }

    /// Stores a membership, serialised with bans and with the revocation of invites.
    async fn store_member(
        &self,
        user: UserId,
        id: CommunityId,
        admission: Admission<'_>,
    ) -> Result<Member, Refusal> {
        let code = if let Admission::Invite(invite) = admission { Some(&invite.code) } else { None };
        for _ in 0..TRIES_MAX {
            let standing = self.shared.joins.standing((id, user, code.cloned())).await?;
            let (as_of, member) = (standing.as_of, self.new_member(user, id, admission, &standing).await?);
            let record = Record { by: user, body: EventBody::MemberJoined { user }, as_of, audit: None, job: None };
            if self.shared.record_as_of(id, record, vec![Effect::PutMember(member.clone())]).await? {
                return Ok(member);
            }
        }
        Err(busy())
    }

    /// The membership that a user would get now, with a timeout that still applies.
    async fn new_member(
        &self,
        user: UserId,
        id: CommunityId,
        admission: Admission<'_>,
        standing: &Standing,
    ) -> Result<Member, Refusal> {
        let now = self.shared.env.now();
        let mut member = Member::new(id, user, now);
        for sanction in standing.sanctions.iter().filter(|one| one.is_active(now)) {
            if sanction.kind == SanctionKind::Ban {
                let until = sanction.until.map(|until| format!(" until {until}")).unwrap_or_default();
                let reason = sanction.reason.as_ref().map(|reason| format!(": {reason}")).unwrap_or_default();
                return Err(Refusal::new(
                    ErrorCode::Forbidden,
                    format!("you are banned from this community{until}{reason}"),
                ));
            }
            member.timed_out_until = sanction.until;
        }
        let policy = self.shared.metadata_cache.policy(id).await?.policy.clone();
        member.rules_pending = !policy.welcome.rules.is_empty();
        let raid_mode = policy.raid_mode_until(now);
        if let Some(until) = raid_mode.filter(|_| !matches!(admission, Admission::Operator)) {
            let message = format!("this community accepts no new members at the moment: try again after {until}");
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        if let Admission::Invite(invite) = admission {
            if standing.is_invite_revoked {
                return Err(Refusal::not_found("invite"));
            }
            (member.invite, member.roles) = (Some(invite.code.clone()), self.roles_of(invite).await?);
        }
        Ok(member)
    }

    /// The roles of an invite that its creator may still give, so that a former moderator cannot return with them.
    async fn roles_of(&self, invite: &Invite) -> Result<Vec<RoleId>, Refusal> {
        let creator = if invite.roles.is_empty() {
            None
        } else {
            self.shared.metadata_cache.context(invite.by, invite.community).await?
        };
        let Some(creator) = creator else { return Ok(Vec::new()) };
        let may_give =
            |id: &RoleId| creator.policy.role(*id).is_some_and(|role| creator.check_may_give(role).is_ok());
        Ok(invite.roles.iter().copied().filter(may_give).collect())
    }
}
