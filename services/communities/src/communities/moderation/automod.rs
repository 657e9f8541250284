//! A community's automod rules, and the reports and timeouts that follow from them.

use hubbub_actors::{
    Caller,
    answer::unless_refused,
    automod::{CompiledRule, Enforcement, Violation, check_pattern_total},
};
use hubbub_jobs::JobError;
use hubbub_protocol::{
    audit::AuditEntry,
    automod::{AutomodAction, AutomodRule, AutomodSettings},
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, EntryId},
    limits::{AUTOMOD_RULES_MAX, TIMEOUT_S_MAX},
    names,
    permissions::Permissions,
    time::Timestamp,
};
use hubbub_storage::metadata::{Report, SanctionKind};
use serde_json::json;

use super::{
    Moderation,
    sanctions::{milliseconds, timeout},
};
use crate::communities::shared::{
    Action,
    audited_change::{Audience, Decision, State},
};

/// The permission to read, test and change the rules, and its description for refusals.
pub(crate) const PERMISSION: Permissions = Permissions::MANAGE_COMMUNITY;
pub(crate) const PERMISSION_TEXT: &str = "manage automod";

impl Moderation {
    /// The rules, by id.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn automod_rules(&self, caller: Caller, id: CommunityId) -> Result<Vec<AutomodRule>, Refusal> {
        Ok(self.shared.require(caller, id, PERMISSION, PERMISSION_TEXT).await?.policy.automod.clone())
    }

    /// Replaces the rule `id`, or creates one.
    ///
    /// # Errors
    /// `bad_request`, `conflict` past a limit, `forbidden`, `not_found`, `unavailable`.
    pub async fn put_automod_rule(
        &self,
        action: &Action,
        id: Option<EntryId>,
        settings: AutomodSettings,
    ) -> Result<AutomodRule, Refusal> {
        let context = self.shared.context(action.by, action.community).await?;
        context.require(PERMISSION, PERMISSION_TEXT)?;
        if settings.action == AutomodAction::Timeout {
            context.require(Permissions::TIMEOUT, "time members out")?;
        }
        names::checked("name", settings.name.clone())?;
        CompiledRule::new(&settings)?;
        let rule = AutomodRule { id: id.unwrap_or_else(|| EntryId::from_raw(self.shared.env.next_id())), settings };
        let decide = |state: &State| {
            check_exemptions(state, &rule.settings)?;
            replaced(state, rule.id, id.is_some(), Some(&rule))
        };
        self.shared.audited_change(action, action.by, &decide).await?;
        Ok(rule)
    }

    /// Deletes a rule.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_automod_rule(&self, action: &Action, id: EntryId) -> Result<(), Refusal> {
        self.shared.audited_change(action, action.by, &|state| replaced(state, id, true, None)).await.map(drop)
    }

    /// Imposes the timeout and files the report that a violation calls for, unless the community is gone or has too
    /// many reports.
    pub(crate) async fn enforce_automod(self, job: Enforcement) -> Result<(), JobError> {
        let Enforcement { violation, report, at } = job;
        unless_refused(self.time_out_for(&violation, at).await)?;
        let Violation { community, user, room, seq, excerpt, rule, .. } = violation;
        if self.shared.metadata_cache.community(community).await?.is_some() {
            let room = Some(room).filter(|room| *room != community.log());
            let report = Report { room, seq, excerpt, ..Report::new(community, report, user, rule, at) };
            unless_refused(self.add_report(report).await)?;
        }
        Ok(())
    }

    /// An event needs an actor, so the community's log names the member; the audit log names nobody.
    async fn time_out_for(&self, violation: &Violation, at: Timestamp) -> Result<(), Refusal> {
        let Some(seconds) = violation.timeout_s.filter(|_| violation.action == AutomodAction::Timeout) else {
            return Ok(());
        };
        let until = at.plus_ms(milliseconds("timeout_s", seconds, 1, TIMEOUT_S_MAX)?);
        let reason = Some(format!("automod: {}", violation.rule));
        let action = Action { by: violation.user, community: violation.community, reason };
        let decide = |state: &State| {
            let audit = AuditEntry { by: None, ..state.audit("member.timed_out") };
            let left_ms = until.0 - state.actor.now.0;
            let is_needed = left_ms > 0 && state.sanction(SanctionKind::Timeout).is_none();
            Ok(is_needed.then(|| timeout(state, left_ms, audit)))
        };
        self.shared.audited_change(&action, violation.user, &decide).await.map(drop)
    }
}

fn check_exemptions(state: &State, settings: &AutomodSettings) -> Result<(), Refusal> {
    if settings.exempt_roles.iter().any(|role| state.policy().role(*role).is_none()) {
        return Err(Refusal::field(
            "exempt_roles",
            "`exempt_roles` names a role that this community does not have",
        ));
    }
    let mut exempt = settings.exempt_roles.iter().filter_map(|role| state.policy().role(*role));
    if let Some(role) = exempt.find(|role| role.self_assignable) {
        let message = format!("any member can take the role “{}”: exempt one that moderators give", role.name);
        return Err(Refusal::field("exempt_roles", message));
    }
    // A room that was deleted since may stay in the list.
    let listed = state.policy().automod.iter().flat_map(|rule| &rule.settings.exempt_rooms);
    let known: Vec<_> = state.rooms.iter().map(|room| &room.id).chain(listed).collect();
    if settings.exempt_rooms.iter().any(|room| !known.contains(&room)) {
        return Err(Refusal::field(
            "exempt_rooms",
            "`exempt_rooms` names a room that this community does not have",
        ));
    }
    Ok(())
}

/// The decision to create, replace or delete the rule `id`.
fn replaced(
    state: &State,
    id: EntryId,
    must_exist: bool,
    after: Option<&AutomodRule>,
) -> Result<Option<Decision>, Refusal> {
    state.actor.require(PERMISSION, PERMISSION_TEXT)?;
    let before = state.policy().automod.iter().find(|rule| rule.id == id);
    let Some(named) = after.or(before).filter(|_| before.is_some() || !must_exist) else {
        return Err(Refusal::not_found("rule"));
    };
    let mut policy = state.policy().clone();
    policy.automod.retain(|rule| rule.id != id);
    policy.automod.extend(after.cloned());
    policy.automod.sort_by_key(|rule| rule.id);
    if policy.automod.len() > AUTOMOD_RULES_MAX {
        let message = format!("a community has at most {AUTOMOD_RULES_MAX} rules: add the words to one of them");
        return Err(Refusal::new(ErrorCode::Conflict, message));
    }
    check_pattern_total(&policy.automod)?;
    let name = match (before, after) {
        (None, _) => "automod.created",
        (_, None) => "automod.deleted",
        _ if before == after => return Ok(None),
        _ => "automod.updated",
    };
    let [old, new] = [before, after].map(|rule| json!(rule.map(|rule| &rule.settings)));
    Ok(Some(Decision {
        body: EventBody::AutomodUpdated { rule: id, deleted: after.is_none() },
        audit: Some(state.audit(name).about(&id, &named.settings.name).with_changes(&old, &new)),
        effects: vec![state.put_policy(policy)?],
        audience: Audience::Nobody,
    }))
}
