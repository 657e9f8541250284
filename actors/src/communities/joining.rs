//! Joining a community.
//!
//! The data for the response is read before the membership is stored, so that a failed read cannot turn a success
//! into an error: the caller would retry and find the invite used up.

use std::sync::Arc;

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoleId, UserId},
    rest,
    room::Room,
};
use hubbub_storage::{
    Effect,
    facts::{self, Invite, Member, SanctionKind},
};

use super::{Communities, changing::TRIES_MAX, rest_community_with};
use crate::{
    answer::{OrUnavailable as _, busy},
    caller::Caller,
    peers::Fact,
    rights::MemberContext,
    room::request::Record,
};

/// How somebody joins.
#[derive(Debug, Clone, Copy)]
pub(super) enum Admission<'a> {
    /// The community is open to everybody.
    Open,
    Invite(&'a Invite),
    /// An operator adds the next owner, whom raid mode does not keep out.
    Operator,
}

impl Communities {
    /// Joins a public community.
    ///
    /// # Errors
    /// `not_found` if it is not public, `forbidden` if the caller is banned or raid mode is on, `unavailable`.
    pub async fn join(&self, caller: Caller, id: CommunityId) -> Result<rest::Joined, Refusal> {
        self.rights(caller, id).await?;
        self.admit(caller, id, Admission::Open).await
    }

    /// Makes the caller a member, unless they already are one, and returns what they joined.
    pub(super) async fn admit(
        &self,
        caller: Caller,
        id: CommunityId,
        admission: Admission<'_>,
    ) -> Result<rest::Joined, Refusal> {
        let _lock = self.deps.user_locks.lock(caller.user).await;
        self.add_member(caller, id, admission).await
    }

    /// [`Communities::admit`], with the caller's lock already held.
    pub(super) async fn add_member(
        &self,
        caller: Caller,
        id: CommunityId,
        admission: Admission<'_>,
    ) -> Result<rest::Joined, Refusal> {
        let context =
            self.deps.directory.context(caller.user, id).await?.ok_or_else(|| Refusal::not_found("community"))?;
        if context.member.is_some() {
            return Ok(rest::Joined {
                community: self.get(caller, id).await?,
                rooms: self.rooms(caller, id).await?,
            });
        }
        let count = self.deps.env.store.member_count(id).await.or_unavailable()?;
        let known = self.deps.directory.rooms_of(id).await?;
        let member = self.store_member(caller.user, id, admission).await?;
        self.deps.invalidator.facts_changed(vec![Fact::Member { community: id, user: caller.user }]).await;
        let context = MemberContext { member: Some(Arc::new(member)), ..context };
        let (community, rights) = (&context.community, context.in_community());
        self.push_community(caller.user, community, rights);
        let shown =
            self.rest_community(community).await.unwrap_or_else(|_| rest_community_with(community, count + 1));
        let rooms = if let Ok(rooms) = self.rooms(caller, id).await {
            rooms
        } else {
            let seen: Vec<_> =
                known.iter().filter(|room| context.sees(room, false)).map(|room| (**room).clone()).collect();
            self.rest_new_rooms(caller, &seen).await
        };
        Ok(rest::Joined { community: rest::Community { permissions: Some(rights), ..shown }, rooms })
    }

    /// Stores a membership, serialised with bans and with the revocation of invites.
    async fn store_member(
        &self,
        user: UserId,
        id: CommunityId,
        admission: Admission<'_>,
    ) -> Result<Member, Refusal> {
        for _ in 0..TRIES_MAX {
            let as_of = self.as_of(id).await?;
            let member = self.new_member(user, id, admission).await?;
            let record = Record { by: user, body: EventBody::MemberJoined { user }, as_of, audit: None };
            if self.record_as_of(id, record, vec![Effect::PutMember(member.clone())]).await? {
                return Ok(member);
            }
        }
        Err(busy())
    }

    /// The membership that a user would get now, with a timeout that still applies.
    async fn new_member(&self, user: UserId, id: CommunityId, admission: Admission<'_>) -> Result<Member, Refusal> {
        let (store, now) = (&self.deps.env.store, self.deps.env.now());
        let mut member = Member::new(id, user, now);
        for sanction in store.sanctions_of(id, user).await.or_unavailable()?.iter().filter(|one| one.is_active(now))
        {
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
        let policy = self.deps.directory.policy(id).await?.policy.clone();
        member.rules_pending = !policy.welcome.rules.is_empty();
        let raid_mode = policy.raid_mode_until(now);
        if let Some(until) = raid_mode.filter(|_| !matches!(admission, Admission::Operator)) {
            let message = format!("this community accepts no new members at the moment: try again after {until}");
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        if let Admission::Invite(invite) = admission {
            store.invite(&invite.code).await.or_unavailable()?.ok_or_else(|| Refusal::not_found("invite"))?;
            (member.invite, member.roles) = (Some(invite.code.clone()), self.roles_of(invite).await?);
        }
        Ok(member)
    }

    /// The roles of an invite that its creator may still give, so that a former moderator cannot return with them.
    async fn roles_of(&self, invite: &Invite) -> Result<Vec<RoleId>, Refusal> {
        let creator = if invite.roles.is_empty() {
            None
        } else {
            self.deps.directory.context(invite.by, invite.community).await?
        };
        let Some(creator) = creator else { return Ok(Vec::new()) };
        let may_give =
            |id: &RoleId| creator.policy.role(*id).is_some_and(|role| creator.check_may_give(role).is_ok());
        Ok(invite.roles.iter().copied().filter(may_give).collect())
    }

    async fn rest_new_rooms(&self, caller: Caller, rooms: &[facts::Room]) -> Vec<Room> {
        let mut shown = Vec::with_capacity(rooms.len());
        for room in rooms {
            shown.push(self.rest_new_room(caller, room).await);
        }
        shown
    }
}
