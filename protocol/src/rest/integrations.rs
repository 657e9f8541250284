//! Webhooks, bots and slash commands.

use serde::{Deserialize, Serialize};

use super::accounts::User;
use crate::{
    ids::{CommunityId, EntryId, RoomId, Seq, UserId},
    permissions::Permissions,
    time::Timestamp,
};

/// A webhook. An incoming one has a `room`, an outgoing one a `url`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Webhook {
    /// Its id; for an incoming webhook, also that of the account that it writes as.
    pub id: EntryId,
    /// Its name.
    pub name: String,
    /// Who created it. An outgoing webhook gets only events that this member can read.
    pub by: UserId,
    /// When.
    pub created_at: Timestamp,
    /// The room that it writes to.
    pub room: Option<RoomId>,
    /// Where it sends events.
    pub url: Option<String>,
    /// Which events it sends.
    pub filter: Option<WebhookFilter>,
    /// Why it is paused.
    pub paused: Option<String>,
}

/// Which events an outgoing webhook sends. An empty list allows all.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct WebhookFilter {
    /// Types of events, such as `message.created`.
    #[serde(default)]
    pub events: Vec<String>,
    /// Rooms, with their threads.
    #[serde(default)]
    pub rooms: Vec<RoomId>,
    /// A new or edited message must contain one of these, in any case.
    #[serde(default)]
    pub words: Vec<String>,
}

/// `POST /v1/communities/{c}/webhooks`, with either `room` or `url`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateWebhook {
    /// Its name, which an incoming webhook's messages show.
    pub name: String,
    /// The room that it writes to.
    #[serde(default)]
    pub room: Option<RoomId>,
    /// Where it sends events.
    #[serde(default)]
    pub url: Option<String>,
    /// Which events it sends.
    #[serde(default)]
    pub filter: WebhookFilter,
}

/// A new webhook, with its secret, which is shown once.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MadeWebhook {
    /// The webhook.
    #[serde(flatten)]
    pub webhook: Webhook,
    /// Incoming: the last part of `path`. Outgoing: the key of its signatures, `whsec_…`.
    pub secret: String,
    /// Where to post to an incoming webhook, on any node.
    pub path: Option<String>,
}

/// A webhook after a change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct UpdatedWebhook {
    /// The webhook.
    #[serde(flatten)]
    pub webhook: Webhook,
    /// The new address of an incoming webhook that was taken over, which is shown once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub path: Option<String>,
}

/// `PATCH /v1/communities/{c}/webhooks/{id}`: pauses or resumes an outgoing webhook, or takes any over whose creator is
/// gone.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UpdateWebhook {
    /// Whether it is paused. Events during a pause are not sent later.
    pub paused: bool,
}

/// The state of a delivery.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum DeliveryState {
    /// Another attempt is due.
    Pending,
    /// The receiver has accepted it.
    Delivered,
    /// It has been given up.
    Failed,
}

/// One event on its way to an outgoing webhook.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct WebhookDelivery {
    /// Its id: the header `webhook-id` of every attempt.
    pub id: EntryId,
    /// The event's room.
    pub room: RoomId,
    /// Its position in that room.
    pub seq: Seq,
    /// Its type.
    pub event: String,
    /// When it happened.
    pub created_at: Timestamp,
    /// Its state.
    pub state: DeliveryState,
    /// Attempts so far.
    pub attempts: u32,
    /// When the next attempt is due.
    pub next_at: Option<Timestamp>,
    /// The HTTP status of the last attempt.
    pub status: Option<u16>,
    /// Why the last attempt failed.
    pub error: Option<String>,
}

/// A bot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Bot {
    /// Its account, which is a member of the community.
    pub user: User,
    /// Who created it.
    pub by: UserId,
    /// Its slash commands.
    pub commands: Vec<Command>,
    /// Why it has no token. A new token takes it over.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub paused: Option<String>,
}

/// `POST /v1/communities/{c}/bots`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateBot {
    /// Its display name.
    pub name: String,
    /// Permissions beyond those of every member. The caller must have them.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(value_type = String))]
    pub permissions: Permissions,
}

/// A bot with its credentials, which are shown once.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MadeBot {
    /// The bot.
    #[serde(flatten)]
    pub bot: Bot,
    /// Its token for the API and the WebSocket.
    pub access_token: String,
    /// When the token expires.
    pub expires_at: Timestamp,
    /// The key of the signatures on commands that are sent to an address, `whsec_…`.
    pub secret: String,
}

/// A slash command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Command {
    /// Its name, without the slash.
    pub name: String,
    /// What it does.
    pub description: String,
    /// The bot that answers it.
    pub bot: UserId,
}

/// `PUT /v1/communities/{c}/commands/{name}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PutCommand {
    /// What it does, in at most 100 characters.
    #[serde(default)]
    pub description: String,
    /// Where to send each use. Without it, the bot gets a `command` push.
    #[serde(default)]
    pub url: Option<String>,
}

/// `POST /v1/rooms/{r}/commands`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RunCommand {
    /// The command's name, without the slash.
    pub name: String,
    /// What follows the name.
    #[serde(default)]
    pub text: String,
}

/// One use of a slash command, as its bot gets it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CommandUse {
    /// The community.
    pub community: CommunityId,
    /// The room.
    pub room: RoomId,
    /// Who used it.
    pub user: UserId,
    /// The command's name.
    pub name: String,
    /// What followed the name.
    pub text: String,
    /// Where to post answers for the next 15 minutes, on any node. It needs no other credentials.
    pub response_path: String,
}
