//! One action against several members. Each is decided and audited like a request of its own.

use std::{collections::HashSet, time::Duration};

use hubbub_actors::{Caller, answer::busy};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    limits::SELECTED_MEMBERS_MAX,
    permissions::Permissions,
    rest::{CreateBan, MemberAction, MemberActionResults, MemberActions, RefusedMember},
};
use hubbub_storage::metadata::SanctionKind;
use tokio::time::Instant;

use super::{Moderation, sanctions::permission_for};
use crate::communities::{members::Members, roles::Roles, shared::Action};

/// Members who have not had their turn by then are refused as `busy`, so that the request ends within its 30 s.
const TIME_MAX: Duration = Duration::from_secs(20);

impl Moderation {
    /// Acts on each of several members. A refusal for one does not stop the others.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn act_on_members(
        &self,
        action: &Action,
        request: &MemberActions,
    ) -> Result<MemberActionResults, Refusal> {
        let (permission, what) = match request.action {
            MemberAction::Ban => permission_for(SanctionKind::Ban),
            MemberAction::Timeout => permission_for(SanctionKind::Timeout),
            MemberAction::Kick => (Permissions::KICK, "remove members"),
            MemberAction::AddRole | MemberAction::RemoveRole => (Permissions::MANAGE_ROLES, "manage roles"),
        };
        self.shared.context(action.by, action.community).await?.require(permission, what)?;
        if !(1..=SELECTED_MEMBERS_MAX).contains(&request.users.len()) {
            return Err(Refusal::field("users", format!("`users` names from 1 to {SELECTED_MEMBERS_MAX} members")));
        }
        let (mut done, mut refused) = (Vec::new(), Vec::new());
        let (mut seen, begun) = (HashSet::new(), Instant::now());
        for &user in &request.users {
            if !seen.insert(user) {
                continue;
            }
            let outcome = if begun.elapsed() < TIME_MAX {
                Box::pin(self.act_on(action, user, request)).await
            } else {
                Err(busy())
            };
            match outcome {
                Ok(()) => done.push(user),
                // An invalid field would fail for every member.
                Err(refusal) if refusal.code == ErrorCode::BadRequest && done.is_empty() => return Err(refusal),
                Err(Refusal { code, message, .. }) => refused.push(RefusedMember { user, code, message }),
            }
        }
        Ok(MemberActionResults { done, refused })
    }

    async fn act_on(&self, action: &Action, user: UserId, request: &MemberActions) -> Result<(), Refusal> {
        let missing = |field: &str| Refusal::field(field, format!("this action needs `{field}`"));
        let MemberActions { role, for_s, purge_s, close_reports, .. } = *request;
        match request.action {
            MemberAction::Ban => {
                let ban = CreateBan { for_s, purge_s, close_reports, ..CreateBan::default() };
                self.impose_ban(action, user, &ban, false).await.map(drop)
            }
            // Removing oneself would mean leaving.
            MemberAction::Kick if user == action.by => {
                Err(Refusal::new(ErrorCode::Forbidden, "you cannot do this to yourself"))
            }
            MemberAction::Kick => {
                let (caller, reason) = (Caller::without_device(action.by), action.reason.clone());
                Members::new(&self.shared).remove_member(caller, action.community, user, reason).await
            }
            MemberAction::Timeout => self.time_out(action, user, for_s.ok_or_else(|| missing("for_s"))?).await,
            MemberAction::AddRole | MemberAction::RemoveRole => {
                let (role, holds) = (role.ok_or_else(|| missing("role"))?, request.action == MemberAction::AddRole);
                Roles::new(&self.shared).set_member_role(action, user, role, holds).await
            }
        }
    }
}
