//! Turns what is posted to an incoming webhook into messages. Bodies are Slack's, Discord's or Hubbub's own.

use std::collections::{BTreeSet, HashMap};

use hubbub_actors::{Caller, claims::Claims, room::NewPost, secrets};
use hubbub_archive::{
    convert::{discord, slack},
    names,
    replay::requests,
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, EntryId, MessageKey, RoomId, UserId},
    limits::MENTIONS_MAX,
    message::Message,
};
use hubbub_storage::{
    OrUnavailable as _,
    effect::ImportKind,
    integrations::{Integration, IntegrationKind},
};
use serde_json::Value;

use super::Webhooks;

/// A body that was posted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Posted(pub(super) Value);

fn bad(message: &str) -> Refusal {
    Refusal::new(ErrorCode::BadRequest, message)
}

/// The text fields of a `multipart/form-data` body, as `curl -F` sends it.
fn form_data(body: &str) -> Result<Vec<(String, String)>, Refusal> {
    let boundary = format!("\r\n{}", body.lines().next().unwrap_or_default());
    let mut fields = Vec::new();
    for (head, value) in body.split(&boundary).filter_map(|part| part.split_once("\r\n\r\n")) {
        if head.contains("filename=") {
            return Err(bad("a webhook takes no files: use a bot, which can upload them"));
        }
        fields.extend(
            head.split_once("name=\"")
                .and_then(|(_, rest)| rest.split_once('"'))
                .map(|(name, _)| (name.to_owned(), value.to_owned())),
        );
    }
    Ok(fields)
}

impl Posted {
    /// Reads JSON, or a form with JSON in `payload` or `payload_json`. Scripts often send the wrong content type, so the
    /// body decides.
    ///
    /// # Errors
    /// `bad_request`.
    pub fn read(body: &[u8]) -> Result<Self, Refusal> {
        let body = String::from_utf8_lossy(body);
        let body = body.trim_start_matches('\u{feff}').trim_start();
        let json = |text: &str| {
            serde_json::from_str(text).map_err(|error| bad(&format!("the body is not valid JSON: {error}")))
        };
        let fields = match body.chars().next() {
            Some('{') => return json(body).map(Self),
            Some('-') => form_data(body)?,
            _ => form_urlencoded::parse(body.as_bytes()).into_owned().collect(),
        };
        match fields.iter().find(|(name, _)| name == "payload" || name == "payload_json") {
            Some((_, payload)) => json(payload).map(Self),
            None => Ok(Self(fields.into_iter().collect())),
        }
    }

    /// Whether it is in Discord's shape.
    #[must_use]
    pub fn is_discord(&self) -> bool {
        self.0["content"].is_string() || self.0["embeds"].is_array()
    }

    /// Its text as Markdown. `mention` gives the text for `@ID` or `#ID`.
    fn text(&self, mention: &mut dyn FnMut(&str) -> Option<String>) -> String {
        if let Some(markdown) = self.0["markdown"].as_str() {
            return markdown.to_owned();
        }
        if !self.is_discord() {
            return slack::markup::message(&self.0, mention);
        }
        let content = discord::text(self.0["content"].as_str().unwrap_or_default(), mention);
        let embeds = self.0["embeds"].as_array().into_iter().flatten().map(discord::embed);
        [content].into_iter().chain(embeds).filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n")
    }
}

impl Webhooks {
    /// The text of a body. Ids of the old platform mention the people and rooms that were imported from it.
    pub(super) async fn text_of(&self, community: CommunityId, posted: &Posted) -> Result<String, Refusal> {
        let (platform, mut named) = (if posted.is_discord() { "discord" } else { "slack" }, BTreeSet::new());
        let source = |target: &str| format!("{platform}:{}", target.get(1..).unwrap_or_default());
        posted.text(&mut |target| {
            named.extend((named.len() < MENTIONS_MAX && !target.contains('\0')).then(|| source(target)));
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
        let text = posted.text(&mut |target| {
            let (sign, id) = target.split_at_checked(1).filter(|(sign, _)| ["@", "#"].contains(sign))?;
            let id = ids
                .get(&source(target))
                .map(|(id, _)| claims.shown(UserId::from_raw(*id)))
                .or_else(|| id.parse().ok().filter(|_| id.len() == 13))?;
            Some(format!("<{sign}{id}>"))
        });
        if text.trim().is_empty() {
            return Err(Refusal::field(
                "text",
                "the body has nothing to show: give `text`, `content` or `markdown`",
            ));
        }
        Ok(text)
    }

    /// Sends a text as `by`, in several messages if it is long, and returns the first.
    pub(super) async fn send_as(
        &self,
        by: UserId,
        (community, room): (CommunityId, RoomId),
        key: MessageKey,
        text: &str,
    ) -> Result<Message, Refusal> {
        let (rooms, mut first) = (self.hub.rooms(), None);
        for (number, part) in requests::parts(text).into_iter().enumerate() {
            let key = if number == 0 { key } else { names::key(community, &format!("{} {number}", key.0)) };
            let (message, _) =
                rooms.post_and_show(Caller::without_device(by), room, NewPost::of(key, part.to_owned())).await?;
            first.get_or_insert(message);
        }
        first.ok_or_else(|| Refusal::new(ErrorCode::Empty, "there is nothing but white space in the text"))
    }

    /// The incoming webhook that an address leads to, and its room.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn incoming(&self, id: EntryId, secret: &str) -> Result<(Integration, RoomId), Refusal> {
        match self.hub.store().integration(id).await.or_unavailable()? {
            Some(webhook @ Integration { kind: IntegrationKind::Incoming { room, .. }, .. })
                if webhook.kind == (IntegrationKind::Incoming { room, secret_hash: secrets::hash(secret) }) =>
            {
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
        if let Some(thread) = thread {
            let parent = self.hub.metadata_cache().room(thread).await?.and_then(|thread| thread.parent);
            parent.filter(|parent| parent.room == room).ok_or_else(|| Refusal::not_found("thread"))?;
        }
        let text = self.text_of(webhook.community, posted).await?;
        self.send_as(webhook.user(), (webhook.community, thread.unwrap_or(room)), key, &text).await
    }
}
