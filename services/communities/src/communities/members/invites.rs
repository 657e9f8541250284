//! Invites to a community.

use std::collections::BTreeSet;

use hubbub_actors::{
    Caller,
    answer::{OrUnavailable as _, unavailable},
    room::request::Record,
};
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::{CommunityId, Seq},
    permissions::Permissions,
    rest::{self, InvitePreview},
    time::Timestamp,
};
use hubbub_storage::{Effect, ErrorChain, metadata};
use serde_json::json;

use super::{Members, joining::Admission};
use crate::communities::shared::{
    Action,
    audited_change::{Audience, Decision, State},
};

/// Maximum lifetime of an expiring invite: a year, in seconds.
const EXPIRES_IN_S_MAX: u64 = 366 * 24 * 3_600;

fn rest_invite(invite: metadata::Invite) -> rest::Invite {
    rest::Invite {
        code: invite.code,
        community: invite.community,
        by: invite.by,
        max_uses: invite.max_uses,
        uses: invite.uses,
        expires_at: invite.expires_at,
        roles: invite.roles,
        created_at: invite.created_at,
    }
}

impl Members {
    /// Creates an invite with `code`, which the caller generated at random.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn create_invite(
        &self,
        caller: Caller,
        community: CommunityId,
        request: rest::CreateInvite,
        code: String,
    ) -> Result<rest::Invite, Refusal> {
        let context = self.shared.require(caller, community, Permissions::INVITE, "make invites").await?;
        if request.max_uses == Some(0) {
            return Err(Refusal::field("max_uses", "`max_uses` must be at least 1"));
        }
        if request.expires_in_s.is_some_and(|life| life == 0 || life > EXPIRES_IN_S_MAX) {
            let message = format!("`expires_in_s` must be from 1 to {EXPIRES_IN_S_MAX}");
            return Err(Refusal::field("expires_in_s", message));
        }
        let mut roles = BTreeSet::new();
        for id in &request.roles {
            let role = id.parse().ok().and_then(|id| context.policy.role(id));
            let role = role
                .ok_or_else(|| Refusal::field("roles", "`roles` names a role that this community does not have"))?;
            context.check_may_give(role)?;
            roles.insert(role.id);
        }
        let now = self.shared.env.now();
        let life_ms = |life: u64| i64::try_from(life * 1_000).unwrap_or(i64::MAX);
        let invite = metadata::Invite {
            max_uses: request.max_uses,
            roles: roles.into_iter().collect(),
            expires_at: request.expires_in_s.map(|life| now.plus_ms(life_ms(life))),
            ..metadata::Invite::new(code, community, caller.user, now)
        };
        let decide = |state: &State| {
            // Checked again, so that no invite appears after the ban of its creator.
            state.actor.require(Permissions::INVITE, "make invites")?;
            let roles: Vec<&str> =
                invite.roles.iter().filter_map(|id| Some(&*state.policy().role(*id)?.name)).collect();
            let roles = (!roles.is_empty()).then_some(roles);
            let limits = json!({"max_uses": invite.max_uses, "expires_at": invite.expires_at, "roles": roles});
            Ok(Some(Decision {
                body: EventBody::InviteUpdated { code: invite.code.clone(), revoked: false },
                audit: Some(state.audit("invite.created").about(&invite.code, &invite.code).with_values(&limits)),
                effects: vec![Effect::PutInvite(Box::new(invite.clone()))],
                audience: Audience::Nobody,
            }))
        };
        self.shared
            .audited_change(&Action { by: caller.user, community, reason: None }, caller.user, &decide)
            .await?;
        Ok(rest_invite(invite))
    }

    /// Up to `limit` invites of a community, newest first, starting after the creation time and code in `after`.
    /// Callers who manage invites see all of them, others only their own.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn invites(
        &self,
        caller: Caller,
        community: CommunityId,
        after: Option<(Timestamp, &str)>,
        limit: usize,
    ) -> Result<Vec<rest::Invite>, Refusal> {
        self.shared.require(caller, community, Permissions::INVITE, "see invites").await?;
        let manages = self.shared.permissions(caller, community).await?.has(Permissions::MANAGE_INVITES);
        let by = (!manages).then_some(caller.user);
        let invites = self.shared.env.store.invites(community, by, after, limit).await;
        Ok(invites.or_unavailable()?.into_iter().map(rest_invite).collect())
    }

    /// Revokes an invite. Callers who manage invites may revoke any, others only their own.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn revoke_invite(&self, caller: Caller, community: CommunityId, code: &str) -> Result<(), Refusal> {
        let permissions = self.shared.permissions(caller, community).await?;
        let read = self.shared.env.store.invite(code).await.or_unavailable()?;
        let invite =
            read.filter(|invite| invite.community == community).ok_or_else(|| Refusal::not_found("invite"))?;
        if invite.by != caller.user && !permissions.has(Permissions::MANAGE_INVITES) {
            return Err(Refusal::forbidden("revoke invites of others"));
        }
        let body = EventBody::InviteUpdated { code: code.to_owned(), revoked: true };
        let audit = self.shared.env.audit_entry(Some(caller.user), "invite.revoked", None).about(&code, code);
        let record = Record { by: caller.user, body, as_of: Seq(0), audit: Some(Box::new(audit)), job: None };
        self.shared
            .rooms
            .record_as_of(community.log(), record, vec![Effect::DeleteInvite(code.to_owned())])
            .await?;
        Ok(())
    }

    async fn open_invite(&self, code: &str) -> Result<metadata::Invite, Refusal> {
        let now = self.shared.env.now();
        let read = self.shared.joins.invite(code).await?;
        let open = |invite: &metadata::Invite| {
            invite.max_uses.is_none_or(|max| invite.uses < max) && invite.expires_at.is_none_or(|end| end > now)
        };
        read.filter(open).ok_or_else(|| Refusal::not_found("invite"))
    }

    /// Previews an invite, for anyone who has its code.
    ///
    /// # Errors
    /// `not_found` if it is unknown, used up or expired; `unavailable`.
    pub async fn preview_invite(&self, code: &str) -> Result<InvitePreview, Refusal> {
        let invite = self.open_invite(code).await?;
        let community = self.shared.preview(&*self.shared.metadata(invite.community).await?).await?;
        Ok(InvitePreview { code: invite.code, community })
    }

    /// Joins with an invite. An existing member does not consume a use.
    ///
    /// # Errors
    /// `not_found` if it is unknown, used up or expired; `unavailable`.
    pub async fn accept_invite(&self, caller: Caller, code: &str) -> Result<rest::Joined, Refusal> {
        // Runs in its own task, so that a cancelled request cannot consume a use without admitting anyone.
        let (communities, code) = (self.clone(), code.to_owned());
        let joining = tokio::spawn(async move { communities.accept(caller, &code).await });
        joining.await.unwrap_or_else(|_| Err(unavailable()))
    }

    async fn accept(&self, caller: Caller, code: &str) -> Result<rest::Joined, Refusal> {
        let _lock = self.shared.user_locks.lock(caller.user).await;
        let known = self.shared.joins.invite(code).await?.ok_or_else(|| Refusal::not_found("invite"))?;
        if self.shared.metadata_cache.member(known.community, caller.user).await?.is_some() {
            return self.add_member(caller, known.community, Admission::Invite(&known)).await;
        }
        let invite = self.shared.joins.use_invite(code, caller.user).await?;
        self.add_by_invite(caller, &invite).await
    }

    /// Joins with an invite that was already redeemed when the caller registered. The use is refunded if it admits
    /// nobody.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn admit_by(&self, caller: Caller, invite: &metadata::Invite) -> Result<rest::Joined, Refusal> {
        let _lock = self.shared.user_locks.lock(caller.user).await;
        self.add_by_invite(caller, invite).await
    }

    /// [`Self::admit_by`], with the caller's lock already held.
    async fn add_by_invite(&self, caller: Caller, invite: &metadata::Invite) -> Result<rest::Joined, Refusal> {
        let joined = self.add_member(caller, invite.community, Admission::Invite(invite)).await;
        if joined.is_err() {
            self.refund_use(caller, invite).await;
        }
        joined
    }

    /// Refunds a use, unless the caller became a member despite the error. If that cannot be determined, the use
    /// stays consumed, so that no invite exceeds its limit.
    async fn refund_use(&self, caller: Caller, invite: &metadata::Invite) {
        let deps = &self.shared;
        // After this, everything the community's log has accepted is either on disk or never will be.
        deps.appenders.of(deps.env.shard_of(invite.community.log())).barrier().await;
        let given = match deps.env.store.member(invite.community, caller.user).await {
            Ok(None) => deps.env.store.give_back_invite(&invite.code).await,
            Ok(Some(_)) => Ok(()),
            Err(error) => Err(error),
        };
        if let Err(error) = given {
            tracing::warn!(
                community.id = %invite.community,
                error = %ErrorChain(&error),
                "could not refund an invite use"
            );
        }
    }
}
