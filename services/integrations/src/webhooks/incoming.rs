//! Turns what is posted to an incoming webhook into messages.

use std::collections::{BTreeSet, HashMap};

use hubbub_actors::{Caller, claims::Claims, room::NewPost};
use hubbub_communities::{message_key, secrets};
use hubbub_markup::parts::parts_within;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, EntryId, ID_CHARS, MessageKey, RoleId, RoomId, UserId},
    limits::{MENTIONS_MAX, TEXT_CHARS_MAX},
    message::Message,
    text::Mentions,
};
use hubbub_storage::{
    OrUnavailable as _,
    effect::ImportKind,
    integrations::{Integration, IntegrationKind},
    moves::start_of,
};
use serde_json::Value;

use super::{
    Webhooks,
    mentions::{self, Target},
    posted::Posted,
};

/// Maximum ids per list in `allowed_mentions`, as on Discord.
const ALLOWED_MAX: usize = 100;

impl Webhooks {
    /// The text of a body, with the mentions that notify still marked. Ids of the old platform stand for the people
    /// and rooms that were imported from it.
    pub(super) async fn text_of(&self, community: CommunityId, posted: &Posted) -> Result<String, Refusal> {
        let (source, mut named) = (|id: &str| format!("{}:{id}", posted.platform()), BTreeSet::new());
        posted.text(&mut |target| {
            let id = target.get(1..).filter(|id| named.len() < MENTIONS_MAX && !id.contains('\0'));
            named.extend(id.map(source));
            None
        });
        let (named, mut ids): (Vec<String>, _) = (named.into_iter().collect(), HashMap::new());
        for kind in [ImportKind::PersonId, ImportKind::RoomId].into_iter().filter(|_| !named.is_empty()) {
            ids.extend(self.hub.store().imported(community, kind, &named).await.or_unavailable()?);
        }
        let claims = Claims::of(
            self.hub.metadata_cache(),
            ids.values().map(|(id, _)| UserId::from_raw(*id)).collect::<Vec<_>>(),
        )
        .await;
        let own_id = |id: &str| {
            let imported = ids.get(&source(id)).map(|(id, _)| claims.shown(UserId::from_raw(*id)));
            imported.or_else(|| id.parse().ok().filter(|_| id.len() == ID_CHARS))
        };
        let text = posted.text(&mut |target| {
            let (sign, id) = target.split_at_checked(1).filter(|(sign, _)| ["@", "#"].contains(sign))?;
            Some(format!("<{sign}{}>", own_id(id)?))
        });
        if text.trim().is_empty() {
            let message = "the body has nothing to show: give `text`, `content` or `markdown`; files need a bot";
            return Err(Refusal::field("text", message));
        }
        let (names, allowed) = (self.names_in(community, &text).await?, posted.allowed_mentions());
        let entries = |list: &str| allowed[list].as_array().into_iter().flatten().take(ALLOWED_MAX);
        let is_listed = |list: &str, id: UserId| {
            let text = |entry: &Value| entry.as_str().map_or_else(|| entry.to_string(), str::to_owned);
            entries(list).any(|entry| own_id(&text(entry)) == Some(id))
        };
        let is_parsed = |kind: &str| entries("parse").any(|entry| entry == kind);
        let is_allowed = |target| match target {
            Target::Everyone => is_parsed("everyone"),
            Target::User(id) => is_parsed("users") || is_listed("users", id),
            Target::Role(id) => is_parsed("roles") || is_listed("roles", id),
        };
        Ok(mentions::silenced(&text, &is_allowed, &names))
    }

    /// The names of the people and roles that a text mentions.
    async fn names_in(&self, community: CommunityId, text: &str) -> Result<HashMap<UserId, String>, Refusal> {
        let (cache, mut names) = (self.hub.metadata_cache(), HashMap::new());
        let Mentions { users, roles, .. } = Mentions::of(&mentions::unmarked(text));
        for id in users {
            names.extend(cache.user(id).await?.map(|user| (id, user.name.clone())));
        }
        for id in roles {
            let policy = cache.policy(community).await?;
            names.extend(policy.policy.role(RoleId::from_raw(id.raw())).map(|role| (id, role.name.clone())));
        }
        Ok(names)
    }

    /// Sends a text from [`Self::text_of`] as `by`, in several messages if it is long, and returns the first.
    pub(super) async fn send_as(
        &self,
        by: UserId,
        (community, room): (CommunityId, RoomId),
        key: MessageKey,
        text: &str,
    ) -> Result<Message, Refusal> {
        let (rooms, mut first) = (self.hub.rooms(), None);
        // Splitting can expose mentions. Silencing one adds a character to at least five.
        let is_long = text.chars().count() > TEXT_CHARS_MAX;
        let reserve = if is_long { text.matches('@').count().min(TEXT_CHARS_MAX / 5) } else { 0 };
        for (number, part) in parts_within(text, TEXT_CHARS_MAX - reserve).into_iter().enumerate() {
            let key =
                if number == 0 { key } else { message_key::derive(community, &format!("{} {number}", key.0)) };
            let post = NewPost::of(key, mentions::finished(&part));
            first.get_or_insert(rooms.post_and_show(Caller::without_device(by), room, post).await?.0);
        }
        first.ok_or_else(|| Refusal::new(ErrorCode::Empty, "there is nothing but white space in the text"))
    }

    /// Resolves a URL to its incoming webhook and room.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn incoming(&self, id: EntryId, secret: &str) -> Result<(Integration, RoomId), Refusal> {
        match self.hub.store().integration(id).await.or_unavailable()? {
            Some(webhook @ Integration { kind: IntegrationKind::Incoming { room, .. }, .. })
                if webhook.kind == (IntegrationKind::Incoming { room, secret_hash: secrets::hash(secret) }) =>
            {
                if webhook.orphaned {
                    return Err(Refusal::forbidden("use this webhook: it is paused, since its creator is gone"));
                }
                Ok((webhook, room))
            }
            _ => Err(Refusal::not_found("webhook")),
        }
    }

    /// Writes a body into the webhook's room, or into one of its threads.
    ///
    /// # Errors
    /// `bad_request`, and the refusals of `send`.
    pub async fn receive(
        &self,
        (webhook, room): (Integration, RoomId),
        thread: Option<RoomId>,
        key: MessageKey,
        posted: &Posted,
    ) -> Result<Message, Refusal> {
        let room = match thread {
            Some(thread) => Box::pin(self.thread_in(room, thread)).await?,
            None => room,
        };
        let text = self.text_of(webhook.community, posted).await?;
        self.send_as(webhook.user(), (webhook.community, room), key, &text).await
    }

    /// The thread of `room` that `thread` is now, after any moves and merges. A webhook follows none out of its room.
    async fn thread_in(&self, room: RoomId, thread: RoomId) -> Result<RoomId, Refusal> {
        let (first, _) = self.hub.rooms().locate(thread, start_of(thread).seq).await?;
        let now = self.hub.store().thread_at(first).await.or_unavailable()?.unwrap_or(first.room);
        // A thread that has left the room refuses as archived.
        for thread in [now, thread] {
            let parent = self.hub.metadata_cache().room(thread).await?.and_then(|thread| thread.parent);
            if parent.is_some_and(|parent| parent.room == room) {
                return Ok(thread);
            }
        }
        Err(Refusal::not_found("thread"))
    }
}
