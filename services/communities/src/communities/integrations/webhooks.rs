//! Creates, pauses and deletes webhooks.
//!
//! An incoming webhook is a member with an account of its own, so permissions, automod and slow mode apply to it as to
//! anybody. It gets no permission that its creator lacks in the room.

use std::sync::Arc;

use hubbub_actors::{answer::OrUnavailable as _, permissions::MemberContext};
use hubbub_protocol::{
    error::Refusal,
    event::EventKind,
    ids::{EntryId, RoomId, ShardSeq},
    names,
    permissions::Permissions,
    rest,
    roles::{Overwrite, SubjectKind},
    room::RoomKind,
    shard::ShardId,
};
use hubbub_storage::{
    Effect, ModerationEffect, feed,
    integrations::{Integration, IntegrationKind, Outgoing},
};

use super::{Integrations, ORPHANED, account, is_bot, membership};
use crate::{
    communities::shared::{Action, audited_change::State},
    secrets,
};

/// Entries of each list in a filter.
const FILTER_MAX: usize = 100;

fn rest_webhook(one: Integration) -> Option<rest::Webhook> {
    let Integration { id, name, by, orphaned, created_at, kind, .. } = one;
    let paused = orphaned.then(|| ORPHANED.to_owned());
    let webhook = rest::Webhook { id, name, by, created_at, room: None, url: None, filter: None, paused };
    match kind {
        IntegrationKind::Incoming { room, .. } => Some(rest::Webhook { room: Some(room), ..webhook }),
        IntegrationKind::Outgoing(Outgoing { url, filter, paused, .. }) => {
            Some(rest::Webhook { url: Some(url), filter: Some(filter), paused, ..webhook })
        }
        IntegrationKind::Bot { .. } => None,
    }
}

fn check_filter(filter: &rest::WebhookFilter) -> Result<(), Refusal> {
    if filter.events.len().max(filter.rooms.len()).max(filter.words.len()) > FILTER_MAX {
        return Err(Refusal::field("filter", format!("each list of a filter has at most {FILTER_MAX} entries")));
    }
    if let Some(unknown) = filter.events.iter().find(|name| EventKind::from_name(name).is_none()) {
        return Err(Refusal::field(
            "filter.events",
            format!("`{unknown}` is no type of event; one is `message.created`"),
        ));
    }
    filter.words.iter().try_for_each(|word| names::checked("filter.words", word.clone()).map(drop))
}

fn path_of(webhook: EntryId, secret: &str) -> String {
    format!("/v1/hooks/{webhook}/{secret}")
}

fn wrong_kind() -> Refusal {
    Refusal::field("room", "a webhook writes in a text room or an announcement room")
}

/// Grants a new incoming webhook write access to `room`, where its creator has `permissions`.
fn admission(
    state: &State,
    one: &Integration,
    room: RoomId,
    permissions: Permissions,
) -> Result<Vec<Effect>, Refusal> {
    let room = state.rooms.iter().find(|known| known.id == room).ok_or_else(|| Refusal::not_found("room"))?;
    if !matches!(room.kind, RoomKind::Text | RoomKind::Announcement) {
        return Err(wrong_kind());
    }
    if !permissions.has(Permissions::SEND) {
        return Err(Refusal::forbidden("send here, and so neither may your webhook"));
    }
    let shared = |required: &[Permissions]| {
        required.iter().filter(|one| permissions.has(**one)).fold(Permissions::NONE, |all, one| all | *one)
    };
    let member = membership(
        one,
        shared(&[Permissions::PUBLISH, Permissions::BYPASS_SLOW_MODE, Permissions::MENTION_EVERYONE]),
    );
    let context = MemberContext { user: one.user(), member: Some(Arc::new(member.clone())), ..state.actor.clone() };
    let mut effects = vec![Effect::PutUser(Box::new(account(one))), Effect::PutMember(member)];
    effects.extend(room.private.then_some(Effect::PutRoomMember { room: room.id, user: one.user() }));
    if !context.in_room(room.kind, room, true).has(Permissions::SEND) {
        let allow =
            shared(&[Permissions::VIEW, Permissions::SEND, Permissions::SEND_IN_THREADS, Permissions::PUBLISH]);
        let mut overwrites = room.overwrites.clone();
        overwrites.push(Overwrite {
            id: one.user().into(),
            kind: SubjectKind::Member,
            allow,
            deny: Permissions::NONE,
        });
        overwrites.sort_by_key(|overwrite| overwrite.id);
        effects.push(ModerationEffect::PutOverwrites(vec![room.id], overwrites).of(state.id()));
    }
    Ok(effects)
}

impl Integrations {
    /// The webhooks, oldest first.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn webhooks(&self, action: &Action) -> Result<Vec<rest::Webhook>, Refusal> {
        Ok(self.managed(action).await?.into_iter().filter_map(rest_webhook).collect())
    }

    /// One webhook, for a member who manages them.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn webhook(&self, action: &Action, id: EntryId) -> Result<Integration, Refusal> {
        let found = self.managed(action).await?.into_iter().find(|one| one.id == id && !is_bot(one));
        found.ok_or_else(|| Refusal::not_found("webhook"))
    }

    /// Creates a webhook. The caller has checked that its `url` may be used.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `conflict`, `unavailable`.
    pub async fn create_webhook(
        &self,
        action: &Action,
        request: rest::CreateWebhook,
    ) -> Result<rest::MadeWebhook, Refusal> {
        let rest::CreateWebhook { name, room, url, filter } = request;
        self.managed(action).await?;
        check_filter(&filter)?;
        let (one, secret) = match (room, url) {
            (Some(room), None) => {
                let access = self.shared.metadata_cache.access(action.by, room).await?;
                if access.room.parent.is_some() {
                    return Err(wrong_kind());
                }
                let (permissions, secret) = (access.permissions, secrets::token());
                let kind = IntegrationKind::Incoming { room, secret_hash: secrets::hash(&secret) };
                (
                    self.create_integration(action, name, kind, &|state, one| {
                        admission(state, one, room, permissions)
                    })
                    .await?,
                    secret,
                )
            }
            (None, Some(url)) => {
                let (secret, since) = (secrets::signing_key(), self.shared.env.now());
                let after = self.skip_to_present().await?;
                let kind = IntegrationKind::Outgoing(Outgoing {
                    url,
                    secret: secret.clone(),
                    filter,
                    since,
                    after,
                    paused: None,
                });
                (self.create_integration(action, name, kind, &|_, _| Ok(Vec::new())).await?, secret)
            }
            _ => {
                return Err(Refusal::field(
                    "room",
                    "give a `room` for an incoming webhook, or a `url` for an outgoing one",
                ));
            }
        };
        let path = room.map(|_| path_of(one.id, &secret));
        Ok(rest::MadeWebhook {
            webhook: rest_webhook(one).ok_or_else(|| Refusal::not_found("webhook"))?,
            secret,
            path,
        })
    }

    /// Skips the backlog, which builds up while no outgoing webhook is active and would delay the first one. Returns
    /// the heads of all shards.
    async fn skip_to_present(&self) -> Result<Vec<ShardSeq>, Refusal> {
        let env = &self.shared.env;
        let shards: Vec<ShardId> = (0..env.ports.placement.shard_bits().count()).map(ShardId).collect();
        let heads = feed::heads(&*env.store, &shards).await.or_unavailable()?;
        if env.store.sending_communities().await.or_unavailable()?.is_empty() {
            env.store.add_deliveries(&[], &heads).await.or_unavailable()?;
        }
        Ok(heads.into_iter().map(|(_, head)| head).collect())
    }

    /// Pauses an outgoing webhook for the reason `paused`, or resumes it. The caller has checked that this is allowed.
    ///
    /// # Errors
    /// `bad_request` for an incoming one, `not_found`, `unavailable`.
    pub async fn pause_webhook(
        &self,
        action: &Action,
        id: EntryId,
        paused: Option<&str>,
    ) -> Result<rest::Webhook, Refusal> {
        let after = self.skip_to_present().await?;
        let now = self.shared.env.now();
        let edit = |one: &mut Integration, _: &[Integration]| {
            let IntegrationKind::Outgoing(outgoing) = &mut one.kind else {
                return Err(Refusal::field("paused", "only an outgoing webhook can be paused"));
            };
            if outgoing.paused.is_some() != paused.is_some() {
                (outgoing.paused, outgoing.since, outgoing.after) = (paused.map(str::to_owned), now, after.clone());
            }
            Ok(())
        };
        rest_webhook(self.edit_integration(action, id, &edit).await?).ok_or_else(|| Refusal::not_found("webhook"))
    }

    /// Pauses or resumes a webhook for a member. Resuming one whose creator is gone takes it over; an incoming one then
    /// gets a new address.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn update_webhook(
        &self,
        action: &Action,
        id: EntryId,
        paused: bool,
    ) -> Result<rest::UpdatedWebhook, Refusal> {
        let before = self.webhook(action, id).await?;
        if paused || !before.orphaned {
            let webhook = self.pause_webhook(action, id, paused.then_some("a member has paused it")).await?;
            return Ok(rest::UpdatedWebhook { webhook, path: None });
        }
        if let IntegrationKind::Incoming { room, .. } = before.kind
            && !self.shared.metadata_cache.access(action.by, room).await?.permissions.has(Permissions::SEND)
        {
            return Err(Refusal::forbidden("send in this webhook's room"));
        }
        let after = self.skip_to_present().await?;
        let (secret, now) = (secrets::token(), self.shared.env.now());
        let take_over = |one: &mut Integration, _: &[Integration]| {
            (one.by, one.orphaned) = (action.by, false);
            match &mut one.kind {
                IntegrationKind::Incoming { secret_hash, .. } => *secret_hash = secrets::hash(&secret),
                IntegrationKind::Outgoing(outgoing) => {
                    (outgoing.paused, outgoing.since, outgoing.after) = (None, now, after.clone());
                }
                IntegrationKind::Bot { .. } => {}
            }
            Ok(())
        };
        let webhook = rest_webhook(self.edit_integration(action, id, &take_over).await?);
        let webhook = webhook.ok_or_else(|| Refusal::not_found("webhook"))?;
        Ok(rest::UpdatedWebhook { path: webhook.room.map(|_| path_of(id, &secret)), webhook })
    }

    /// Deletes a webhook.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_webhook(&self, action: &Action, id: EntryId) -> Result<(), Refusal> {
        self.delete_integration(action, &self.webhook(action, id).await?).await
    }
}
