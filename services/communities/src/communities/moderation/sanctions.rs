//! Bans and timeouts. Both outlast the membership, and [`crate::communities::members::joining`] checks them.

use hubbub_actors::{Caller, answer::OrUnavailable as _, peers::MetadataChange};
use hubbub_protocol::{
    audit::AuditEntry,
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, EntryId, UserId},
    limits::TIMEOUT_S_MAX,
    permissions::Permissions,
    rest,
};
use hubbub_storage::{
    Effect, ModerationEffect,
    metadata::{Sanction, SanctionKind},
};
use serde_json::json;

use super::{Moderation, purging::Purge};
use crate::communities::{
    integrations::Integrations,
    shared::{
        Action,
        audited_change::{Audience, Decision, State},
    },
};

/// The longest ban that is not permanent: ten years, in seconds.
const BAN_S_MAX: u64 = 3_653 * 24 * 3_600;
/// How far back a ban deletes messages: 7 days, in seconds.
const PURGE_S_MAX: u64 = 7 * 24 * 3_600;

/// The permission that a kind of sanction needs, and its description for refusals.
pub(super) const fn permission_for(kind: SanctionKind) -> (Permissions, &'static str) {
    match kind {
        SanctionKind::Ban => (Permissions::BAN, "ban members"),
        SanctionKind::Timeout => (Permissions::TIMEOUT, "time members out"),
    }
}

/// The `seconds` of a request's field, in milliseconds.
pub(crate) fn milliseconds(field: &str, seconds: u64, min: u64, max: u64) -> Result<i64, Refusal> {
    if (min..=max).contains(&seconds) {
        return Ok(seconds.cast_signed() * 1_000);
    }
    Err(Refusal::field(field, format!("`{field}` must be from {min} to {max}")))
}

/// Checks that the actor may impose or lift a sanction on the subject.
fn check_may(state: &State, kind: SanctionKind) -> Result<(), Refusal> {
    let (permission, what) = permission_for(kind);
    state.actor.require(permission, what)?;
    state.actor.check_outranks(&state.subject, permission)
}

/// The decision to time the subject out for `ms`, on behalf of whoever `audit` names.
pub(crate) fn timeout(state: &State, ms: i64, audit: AuditEntry) -> Decision {
    let (user, now, reason) = (state.subject.user, state.actor.now, audit.reason.clone());
    let until = Some(now.plus_ms(ms));
    let sanction = Sanction {
        by: audit.by,
        reason: reason.clone(),
        until,
        ..Sanction::new(state.id(), SanctionKind::Timeout, user, now)
    };
    let before = state.sanction(SanctionKind::Timeout).and_then(|sanction| sanction.until);
    Decision {
        body: EventBody::MemberTimedOut { user, reason, until },
        audit: Some(audit.about_user(user).with_changes(&json!({"until": before}), &json!({"until": until}))),
        effects: vec![ModerationEffect::PutSanction(sanction).of(state.id())],
        audience: Audience::Member(user),
    }
}

impl Moderation {
    /// Bans a user, who need not be a member, and revokes their invites. A job deletes their messages, and pauses
    /// their webhooks and bots. Returns those bots, whose tokens the caller may end without waiting for [`SignOutBot`].
    ///
    /// [`SignOutBot`]: crate::communities::SignOutBot
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn ban(
        &self,
        action: &Action,
        user: UserId,
        request: &rest::CreateBan,
    ) -> Result<Vec<EntryId>, Refusal> {
        self.impose_ban(action, user, request, true).await
    }

    /// Without `waits`, the job is left to the queue.
    pub(super) async fn impose_ban(
        &self,
        action: &Action,
        user: UserId,
        request: &rest::CreateBan,
        waits: bool,
    ) -> Result<Vec<EntryId>, Refusal> {
        let length = request.for_s.map(|seconds| milliseconds("for_s", seconds, 1, BAN_S_MAX)).transpose()?;
        let purge = milliseconds("purge_s", request.purge_s.unwrap_or(0), 0, PURGE_S_MAX)?;
        let exists = self.shared.metadata_cache.user(user).await?.is_some();
        let (by, community, banned_at) = (action.by, action.community, self.shared.env.now());
        let wanted_purge = Purge { community, by, user, since: banned_at.plus_ms(-purge), banned_at };
        let has_work = purge > 0 || !Integrations::new(&self.shared).made_by(community, user).await?.is_empty();
        let jobs = &self.shared.env.jobs;
        let job = has_work.then(|| if waits { jobs.leased_job(&wanted_purge) } else { jobs.job(&wanted_purge) });
        let upheld = if request.close_reports { self.upholding(action, user).await? } else { Vec::new() };
        let decide = |state: &State| {
            check_may(state, SanctionKind::Ban)?;
            if !exists {
                return Err(Refusal::not_found("user"));
            }
            let (now, reason) = (state.actor.now, action.reason.clone());
            let until = length.map(|ms| now.plus_ms(ms));
            let ban = Sanction {
                by: Some(action.by),
                reason: reason.clone(),
                until,
                ..Sanction::new(state.id(), SanctionKind::Ban, user, now)
            };
            let invite = state
                .subject
                .member
                .as_ref()
                .and_then(|member| member.invite.clone())
                .filter(|_| request.revoke_invite);
            let changes = json!({"until": until, "purge_s": request.purge_s, "revoked_invite": invite});
            // Also for a non-member, who may be joining at this moment.
            let mut effects = state.removal();
            effects.extend(
                [ModerationEffect::PutSanction(ban), ModerationEffect::DeleteInvitesBy(user)]
                    .map(|one| one.of(state.id())),
            );
            effects.extend(invite.map(Effect::DeleteInvite));
            effects.extend_from_slice(&upheld);
            effects.extend(job.clone().map(Box::new).map(Effect::AddJob));
            Ok(Some(Decision {
                body: EventBody::MemberBanned { user, reason, until },
                audit: Some(state.audit("member.banned").about_user(user).with_values(&changes)),
                effects,
                audience: Audience::Removed(user),
            }))
        };
        self.shared.audited_change(action, user, &decide).await?;
        self.recheck_conversations(user).await;
        if request.close_reports {
            self.uphold_all(action, user).await?;
        }
        let Some(job) = job.filter(|_| waits) else { return Ok(Vec::new()) };
        let purged = jobs.run_now::<Purge, _>(job, self.clone().purge(wanted_purge)).await;
        purged.map_err(|error| Refusal {
            message: "the user is banned, but some messages are left: the server keeps deleting them".to_owned(),
            ..error.into()
        })
    }

    /// Gives a member a timeout, or changes its end.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn time_out(&self, action: &Action, user: UserId, for_s: u64) -> Result<(), Refusal> {
        let decide = |state: &State| {
            check_may(state, SanctionKind::Timeout)?;
            if state.member()?.granted().has(Permissions::ADMINISTRATOR) {
                return Err(Refusal::new(
                    ErrorCode::Forbidden,
                    "an administrator cannot be timed out: take that right away first",
                ));
            }
            Ok(Some(timeout(
                state,
                milliseconds("for_s", for_s, 1, TIMEOUT_S_MAX)?,
                state.audit("member.timed_out"),
            )))
        };
        self.shared.audited_change(action, user, &decide).await.map(drop)
    }

    /// Lifts a ban or a timeout. It succeeds whether or not there is one.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn lift(&self, action: &Action, kind: SanctionKind, user: UserId) -> Result<(), Refusal> {
        let decide = |state: &State| {
            check_may(state, kind)?;
            let (body, name) = match kind {
                SanctionKind::Ban => (EventBody::MemberUnbanned { user }, "member.unbanned"),
                SanctionKind::Timeout => {
                    (EventBody::MemberTimedOut { user, reason: None, until: None }, "member.timeout_lifted")
                }
            };
            Ok(state.sanction(kind).map(|_| Decision {
                body,
                audit: Some(state.audit(name).about_user(user)),
                effects: vec![ModerationEffect::DeleteSanction(kind, user).of(state.id())],
                audience: if state.subject.is_member() { Audience::Member(user) } else { Audience::Nobody },
            }))
        };
        self.shared.audited_change(action, user, &decide).await?;
        if kind == SanctionKind::Ban {
            self.recheck_conversations(user).await;
        }
        Ok(())
    }

    /// A permanent ban closes the user's conversations of two with members whom they know from nowhere else.
    async fn recheck_conversations(&self, user: UserId) {
        let own = self.shared.metadata_cache.own_rooms(user).await.unwrap_or_else(|refusal| {
            tracing::warn!(user.id = %user, %refusal, "could not apply a ban to the user's conversations yet");
            Vec::new()
        });
        let direct = own.iter().filter(|room| room.community.is_none());
        let changes: Vec<_> = direct.map(|room| MetadataChange::Room { room: room.id, community: None }).collect();
        if !changes.is_empty() {
            self.shared.invalidator.metadata_changed(changes).await;
        }
    }

    /// Up to `limit` current bans or timeouts, by user id after `after`.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn sanctions(
        &self,
        caller: Caller,
        id: CommunityId,
        kind: SanctionKind,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<rest::Sanction>, Refusal> {
        let (permission, what) = permission_for(kind);
        let now = self.shared.require(caller, id, permission, what).await?.now;
        let found = self.shared.env.store.sanctions(id, kind, now, after, limit).await.or_unavailable()?;
        self.rest_sanctions(caller, found).await
    }

    /// One user's current ban or timeout. Members may read their own, without the moderator's name.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn sanction(
        &self,
        caller: Caller,
        id: CommunityId,
        kind: SanctionKind,
        user: UserId,
    ) -> Result<rest::Sanction, Refusal> {
        let ((permission, what), is_own) = (permission_for(kind), user == caller.user);
        let now =
            self.shared.require(caller, id, if is_own { Permissions::NONE } else { permission }, what).await?.now;
        let mut found = self.shared.env.store.sanctions_of(id, user).await.or_unavailable()?;
        found.retain(|sanction| sanction.kind == kind && sanction.is_active(now));
        let shown =
            self.rest_sanctions(caller, found).await?.pop().ok_or_else(|| Refusal::not_found("ban or timeout"))?;
        Ok(rest::Sanction { by: shown.by.filter(|_| !is_own), ..shown })
    }

    async fn rest_sanctions(
        &self,
        caller: Caller,
        sanctions: Vec<Sanction>,
    ) -> Result<Vec<rest::Sanction>, Refusal> {
        let ids: Vec<UserId> = sanctions.iter().map(|sanction| sanction.user).collect();
        let users = self.shared.metadata_cache.user_briefs(caller.user, &ids).await?;
        let shown = |Sanction { user, by, reason, created_at, until, .. }| {
            let user = users.iter().find(|account| account.id == user)?.clone();
            Some(rest::Sanction { user, by, reason, created_at, until })
        };
        Ok(sanctions.into_iter().filter_map(shown).collect())
    }
}
