//! Code shared by webhooks and bots. Their changes go through the community's log, with an audit entry.

mod bots;
mod orphans;
mod webhooks;

use std::sync::Arc;

use hubbub_actors::{
    answer::{OrUnavailable as _, busy},
    room::request::Record,
};
use hubbub_jobs::{Payload, Queue};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::EntryId,
    limits::INTEGRATIONS_MAX,
    names,
    permissions::Permissions,
};
use hubbub_storage::{
    Effect,
    integrations::{Integration, IntegrationKind},
    metadata,
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, json};

use super::shared::{
    Action, Shared,
    audited_change::{Audience, Decision, State},
    changing::TRIES_MAX,
};

/// The pause reason for a webhook or bot whose creator was banned or erased.
const ORPHANED: &str = "its creator was banned or erased";
const MANAGE: &str = "manage webhooks and bots";

/// The job that revokes a paused bot's token. The application runs it, since it manages sign-ins.
#[derive(Debug, Serialize, Deserialize)]
pub struct SignOutBot {
    pub bot: EntryId,
}

impl Payload for SignOutBot {
    const QUEUE: Queue = Queue::new("sign_out_bot", 1);
}

/// Adds the effects that a new webhook or bot needs besides its own row.
pub(crate) type Equip<'a> = dyn Fn(&State, &Integration) -> Result<Vec<Effect>, Refusal> + Sync + 'a;

/// Changes a webhook or bot, given all those of its community.
pub(crate) type Edit<'a> = dyn Fn(&mut Integration, &[Integration]) -> Result<(), Refusal> + Sync + 'a;

fn event(one: &Integration) -> EventBody {
    EventBody::CommunityUpdated { changed: Map::from_iter([("integration".to_owned(), json!(one.id))]) }
}

pub(crate) const fn is_bot(one: &Integration) -> bool {
    matches!(one.kind, IntegrationKind::Bot { .. })
}

fn action_of(one: &Integration, verb: &str) -> String {
    format!("{}.{verb}", if is_bot(one) { "bot" } else { "webhook" })
}

/// The account of an incoming webhook or a bot. It has no password.
pub(crate) fn account(one: &Integration) -> metadata::User {
    let name = format!("bot-{}", one.id.to_string().to_ascii_lowercase());
    metadata::User { display: one.name.clone(), bot: true, ..metadata::User::new(one.user(), name, one.created_at) }
}

pub(crate) fn membership(one: &Integration, extra_permissions: Permissions) -> metadata::Member {
    metadata::Member { extra_permissions, ..metadata::Member::new(one.community, one.user(), one.created_at) }
}

/// Bots, slash commands and webhooks.
#[derive(Debug, Clone)]
pub struct Integrations {
    shared: Arc<Shared>,
}

impl Integrations {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    /// The community's webhooks and bots, for a member who manages them.
    pub(crate) async fn managed(&self, action: &Action) -> Result<Vec<Integration>, Refusal> {
        self.shared.context(action.by, action.community).await?.require(Permissions::MANAGE_WEBHOOKS, MANAGE)?;
        self.shared.env.store.integrations(action.community).await.or_unavailable()
    }

    pub(crate) async fn create_integration(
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
        let (id, created_at) = (EntryId::from_raw(self.shared.env.next_id()), self.shared.env.now());
        let name = names::checked("name", name.trim().to_owned())?;
        let one =
            Integration { id, community: action.community, name, by: action.by, orphaned: false, created_at, kind };
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_WEBHOOKS, MANAGE)?;
            let mut effects = equip(state, &one)?;
            effects.push(Effect::PutIntegration(Box::new(one.clone())));
            let audit = Some(state.audit(&action_of(&one, "created")).about(&id, &one.name));
            Ok(Some(Decision { body: event(&one), audit, effects, audience: Audience::Nobody }))
        };
        self.shared.audited_change(action, action.by, &decide).await?;
        Ok(one)
    }

    /// Changes a webhook or bot. The caller has checked that `action` is allowed.
    pub(crate) async fn edit_integration(
        &self,
        action: &Action,
        id: EntryId,
        edit: &Edit<'_>,
    ) -> Result<Integration, Refusal> {
        for _ in 0..TRIES_MAX {
            let as_of = self.shared.as_of(action.community).await?;
            let all = self.shared.env.store.integrations(action.community).await.or_unavailable()?;
            let before = all.iter().find(|one| one.id == id).ok_or_else(|| Refusal::not_found("webhook or bot"))?;
            let mut one = before.clone();
            edit(&mut one, &all)?;
            if one == *before {
                return Ok(one);
            }
            let audit =
                self.shared.env.audit_entry(Some(action.by), &action_of(&one, "updated"), action.reason.clone());
            let record = Record {
                by: action.by,
                body: event(&one),
                as_of,
                audit: Some(Box::new(audit.about(&id, &one.name))),
                job: (is_bot(&one) && one.orphaned)
                    .then(|| Box::new(self.shared.env.jobs.job(&SignOutBot { bot: one.id }))),
            };
            if self
                .shared
                .record_as_of(action.community, record, vec![Effect::PutIntegration(Box::new(one.clone()))])
                .await?
            {
                return Ok(one);
            }
        }
        Err(busy())
    }

    /// Deletes a webhook or bot. Its account leaves the community and keeps its name, as its messages stay.
    pub(crate) async fn delete_integration(&self, action: &Action, one: &Integration) -> Result<(), Refusal> {
        let account = self.shared.env.store.user(one.user()).await.or_unavailable()?;
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_WEBHOOKS, MANAGE)?;
            let mut effects = vec![Effect::DeleteIntegration(one.id)];
            if let Some(account) = account.clone() {
                effects.extend(state.removal());
                effects.push(Effect::PutUser(Box::new(metadata::User { disabled: true, ..account })));
            }
            let audit = Some(state.audit(&action_of(one, "deleted")).about(&one.id, &one.name));
            Ok(Some(Decision { body: event(one), audit, effects, audience: Audience::Removed(one.user()) }))
        };
        self.shared.audited_change(action, one.user(), &decide).await.map(drop)
    }
}
