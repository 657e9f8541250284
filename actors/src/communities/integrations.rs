//! What webhooks and bots share: they are created, changed and deleted in the community's log, with an audit entry.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::EntryId,
    limits::INTEGRATIONS_MAX,
    names,
    permissions::Permissions,
};
use hubbub_storage::{
    Effect, facts,
    integrations::{Integration, IntegrationKind},
};
use serde_json::{Map, json};

use super::{
    Action, Communities,
    changing::TRIES_MAX,
    governing::{Audience, Decision, State},
};
use crate::{
    answer::{OrUnavailable as _, busy},
    room::request::Record,
};

const MANAGE: &str = "manage webhooks and bots";

/// Adds the effects that a new webhook or bot needs besides its own row.
pub(super) type Equip<'a> = dyn Fn(&State, &Integration) -> Result<Vec<Effect>, Refusal> + Sync + 'a;

/// Changes a webhook or bot, given all those of its community.
pub(super) type Edit<'a> = dyn Fn(&mut Integration, &[Integration]) -> Result<(), Refusal> + Sync + 'a;

fn event(one: &Integration) -> EventBody {
    EventBody::CommunityUpdated { changed: Map::from_iter([("integration".to_owned(), json!(one.id))]) }
}

pub(super) const fn is_bot(one: &Integration) -> bool {
    matches!(one.kind, IntegrationKind::Bot { .. })
}

fn action_of(one: &Integration, verb: &str) -> String {
    format!("{}.{verb}", if is_bot(one) { "bot" } else { "webhook" })
}

/// The account of an incoming webhook or a bot. It has no password.
pub(super) fn account(one: &Integration) -> facts::User {
    let name = format!("bot-{}", one.id.to_string().to_ascii_lowercase());
    facts::User { display: one.name.clone(), bot: true, ..facts::User::new(one.user(), name, one.created_at) }
}

pub(super) fn membership(one: &Integration, extra_permissions: Permissions) -> facts::Member {
    facts::Member { extra_permissions, ..facts::Member::new(one.community, one.user(), one.created_at) }
}

impl Communities {
    /// The community's webhooks and bots, for a member who manages them.
    pub(super) async fn managed(&self, action: &Action) -> Result<Vec<Integration>, Refusal> {
        self.context(action.by, action.community).await?.require(Permissions::MANAGE_WEBHOOKS, MANAGE)?;
        self.deps.env.store.integrations(action.community).await.or_unavailable()
    }

    pub(super) async fn create_integration(
        &self,
        action: &Action,
        name: String,
        kind: IntegrationKind,
        equip: &Equip<'_>,
    ) -> Result<Integration, Refusal> {
        if self.managed(action).await?.len() >= INTEGRATIONS_MAX {
            let message = format!("a community has at most {INTEGRATIONS_MAX} webhooks and bots: delete one first");
            return Err(Refusal::new(ErrorCode::Conflict, message));
        }
        let (id, created_at) = (EntryId::from_raw(self.deps.env.next_id()), self.deps.env.now());
        let name = names::checked("name", name.trim().to_owned())?;
        let one = Integration { id, community: action.community, name, by: action.by, created_at, kind };
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_WEBHOOKS, MANAGE)?;
            let mut effects = equip(state, &one)?;
            effects.push(Effect::PutIntegration(Box::new(one.clone())));
            let audit = Some(state.audit(&action_of(&one, "created")).about(&id, &one.name));
            Ok(Some(Decision { body: event(&one), audit, effects, audience: Audience::Nobody }))
        };
        self.govern(action, action.by, &decide).await?;
        Ok(one)
    }

    /// Changes a webhook or bot. The caller has checked that `action` is allowed.
    pub(super) async fn edit_integration(
        &self,
        action: &Action,
        id: EntryId,
        edit: &Edit<'_>,
    ) -> Result<Integration, Refusal> {
        for _ in 0..TRIES_MAX {
            let as_of = self.as_of(action.community).await?;
            let all = self.deps.env.store.integrations(action.community).await.or_unavailable()?;
            let before = all.iter().find(|one| one.id == id).ok_or_else(|| Refusal::not_found("webhook or bot"))?;
            let mut one = before.clone();
            edit(&mut one, &all)?;
            if one == *before {
                return Ok(one);
            }
            let audit =
                self.deps.env.audit_entry(Some(action.by), &action_of(&one, "updated"), action.reason.clone());
            let record = Record {
                by: action.by,
                body: event(&one),
                as_of,
                audit: Some(Box::new(audit.about(&id, &one.name))),
                job: None,
            };
            if self
                .record_as_of(action.community, record, vec![Effect::PutIntegration(Box::new(one.clone()))])
                .await?
            {
                return Ok(one);
            }
        }
        Err(busy())
    }

    /// Deletes a webhook or bot. Its account leaves the community and keeps its name, as its messages stay.
    pub(super) async fn delete_integration(&self, action: &Action, one: &Integration) -> Result<(), Refusal> {
        let account = self.deps.env.store.user(one.user()).await.or_unavailable()?;
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_WEBHOOKS, MANAGE)?;
            let mut effects = vec![Effect::DeleteIntegration(one.id)];
            if let Some(account) = account.clone() {
                effects.extend(state.removal());
                effects.push(Effect::PutUser(Box::new(facts::User { disabled: true, ..account })));
            }
            let audit = Some(state.audit(&action_of(one, "deleted")).about(&one.id, &one.name));
            Ok(Some(Decision { body: event(one), audit, effects, audience: Audience::Removed(one.user()) }))
        };
        self.govern(action, one.user(), &decide).await.map(drop)
    }
}
