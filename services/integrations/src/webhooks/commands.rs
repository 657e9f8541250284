//! Sends a slash command to its bot, and relays the response.
//!
//! Nothing is stored: the signed response URL carries the user and the room, so it works on any node.

use std::time::Duration;

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_base::store::record;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, EntryId, MessageKey, RoomId, UserId},
    permissions::Permissions,
    push::Push,
    rest::{CommandUse, RunCommand},
    text::Text,
    time::Timestamp,
};
use hubbub_storage::{OrUnavailable as _, integrations::IntegrationKind};
use ring::hmac;
use serde::{Deserialize, Serialize};
use serde_json::json;
use uuid::Uuid;

use super::{Webhooks, is_allowed, mentions, posted::Posted, signing};

/// Lifetime of a response URL: 15 minutes.
const RESPONSE_URL_TTL_MS: i64 = 15 * 60 * 1_000;
/// How long a bot may take to accept a command, while its user waits.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// The largest response to a command that is read.
const RESPONSE_BYTES_MAX: usize = 256 * 1024;
const KEY_NAME: &str = "command_answers";

/// The command invocation encoded in a response URL.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Invocation {
    community: CommunityId,
    room: RoomId,
    user: UserId,
    /// The bot that may answer.
    pub bot: UserId,
    name: String,
    until: Timestamp,
}

impl Webhooks {
    async fn response_url_key(&self) -> Result<hmac::Key, Refusal> {
        let read = || async {
            let key =
                record::key_or(&**self.hub.store(), KEY_NAME, rand::random(), "response URLs then expire").await;
            key.map(Vec::from).or_unavailable()
        };
        Ok(hmac::Key::new(hmac::HMAC_SHA256, self.response_url_key.get_or_try_init(read).await?))
    }

    async fn may_see(&self, user: UserId, room: RoomId) -> Result<bool, Refusal> {
        is_allowed(
            self.hub
                .metadata_cache()
                .access(user, room)
                .await
                .map(|access| access.permissions.has(Permissions::VIEW)),
        )
    }

    /// Hands a command to its bot.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`; `conflict` if the bot's address does not accept it.
    pub async fn run_command(&self, user: UserId, room: RoomId, request: RunCommand) -> Result<(), Refusal> {
        let (access, RunCommand { name, text }) = (self.hub.metadata_cache().access(user, room).await?, request);
        let community = access.room.community.ok_or_else(|| Refusal::not_found("command"))?;
        if !access.permissions.has(Permissions::USE_COMMANDS | Permissions::SEND) {
            return Err(Refusal::forbidden("use commands here"));
        }
        let text = Text::parse_caption(text)?.into_string();
        let found =
            self.hub.store().integrations(community).await.or_unavailable()?.into_iter().find_map(|one| match &one
                .kind
            {
                IntegrationKind::Bot { secret, commands } if !one.orphaned => {
                    Some((one.user(), secret.clone(), commands.get(&name)?.url.clone()))
                }
                _ => None,
            });
        let (bot, secret, url) = found.ok_or_else(|| Refusal::not_found("command"))?;
        if !self.may_see(bot, room).await? {
            return Err(Refusal::new(
                ErrorCode::Forbidden,
                format!("the bot of `/{name}` is not in this room: add it first"),
            ));
        }
        let invocation = Invocation {
            community,
            room,
            user,
            bot,
            name: name.clone(),
            until: self.hub.now().plus_ms(RESPONSE_URL_TTL_MS),
        };
        let claims = json!(invocation).to_string();
        let token =
            [hmac::sign(&self.response_url_key().await?, claims.as_bytes()).as_ref(), claims.as_bytes()].concat();
        let command = CommandUse {
            community,
            room,
            user,
            name,
            text,
            response_path: format!("/v1/commands/{}", URL_SAFE_NO_PAD.encode(token)),
        };
        let Some(url) = url else {
            self.hub.push(bot, &Push::Command { command: Box::new(command) });
            return Ok(());
        };
        let failed =
            |why: String| Refusal::new(ErrorCode::Conflict, format!("the bot has not taken the command: {why}"));
        let (id, now) = (EntryId::from_raw(self.hub.next_id()).to_string(), self.hub.now());
        let body =
            json!({"type": "command", "timestamp": now, "community": community, "data": command}).to_string();
        let mut response = signing::post(&self.client, &url, &secret, (&id, now), &body, RESPONSE_TIMEOUT)
            .await
            .map_err(failed)?;
        if !response.status().is_success() {
            return Err(failed(format!("it has answered {}", response.status())));
        }
        let mut answer = Vec::new();
        while answer.len() <= RESPONSE_BYTES_MAX
            && let Ok(Some(chunk)) = response.chunk().await
        {
            answer.extend_from_slice(&chunk);
        }
        match answer.trim_ascii() {
            b"" | b"{}" => Ok(()),
            json @ [b'{', ..] => {
                self.answer(invocation, &Posted::read(json).map_err(|refusal| failed(refusal.message))?).await
            }
            text => self.answer(invocation, &Posted::of(json!({"text": String::from_utf8_lossy(text)}))).await,
        }
    }

    /// Verifies and decodes a response URL.
    ///
    /// # Errors
    /// `not_found` if it is wrong or has expired, `unavailable`.
    pub async fn asked(&self, token: &str) -> Result<Invocation, Refusal> {
        let (key, token) = (self.response_url_key().await?, URL_SAFE_NO_PAD.decode(token).unwrap_or_default());
        let signed = token.split_at_checked(32).filter(|(mac, claims)| hmac::verify(&key, claims, mac).is_ok());
        let invocation = signed.and_then(|(_, claims)| serde_json::from_slice::<Invocation>(claims).ok());
        invocation
            .filter(|invocation| invocation.until > self.hub.now())
            .ok_or_else(|| Refusal::not_found("command"))
    }

    /// Shows a bot's response to the invoking user, or with `"response_type": "in_channel"` to the room.
    ///
    /// # Errors
    /// `bad_request`, `not_found` if either of them has lost the room, and the refusals of `send`.
    pub async fn answer(&self, invocation: Invocation, posted: &Posted) -> Result<(), Refusal> {
        let Invocation { community, room, user, bot, name, .. } = invocation;
        if !self.may_see(bot, room).await? || !self.may_see(user, room).await? {
            return Err(Refusal::not_found("command"));
        }
        let text = self.text_of(community, posted).await?;
        if posted.is_for_room() {
            return self.send_as(bot, (community, room), MessageKey(Uuid::now_v7()), &text).await.map(drop);
        }
        self.hub.push(
            user,
            &Push::CommandAnswer { room, bot, name, text: Text::parse(mentions::finished(&text))?.into_string() },
        );
        Ok(())
    }
}
