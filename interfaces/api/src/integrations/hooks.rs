//! Endpoints that need no sign-in: incoming webhooks, and responses to slash commands.

use axum::{
    Json,
    body::Body,
    extract::State,
    http::{StatusCode, header, request::Parts},
    response::{IntoResponse as _, Response},
};
use hubbub_app::state::App;
use hubbub_communities::message_key;
use hubbub_integrations::webhooks::posted::Posted;
use hubbub_protocol::{
    error::Refusal,
    ids::{EntryId, MessageKey, RoomId},
};
use serde::Deserialize;
use uuid::Uuid;

use crate::{
    error::ApiResult,
    extract::{
        body::{BODY_BYTES_MAX, RawBody, read_limited},
        path::ApiPath,
        query::ApiQuery,
    },
    guard::record_limit,
    routing::{Routes, route, routes},
};

/// The limit for bodies that are mostly discarded: forms with files, and GitHub events.
const LARGE_BODY_BYTES_MAX: usize = 10 << 20;

pub(super) fn routes() -> Routes {
    routes![post_to_webhook, post_to_webhook_as_slack, post_to_webhook_as_github, answer_command]
}

/// The query of an incoming webhook.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct HookQuery {
    /// Whether to respond with the message. It is stored before the response either way.
    wait: Option<String>,
    /// A thread of the webhook's room.
    thread_id: Option<RoomId>,
}

async fn receive(
    app: &App,
    (id, secret): (EntryId, String),
    query: HookQuery,
    parts: &Parts,
    body: Body,
    github_event: Option<&str>,
) -> ApiResult<Response> {
    let webhook = app.webhooks.incoming(id, &secret).await?;
    record_limit(parts, app.limits.user(webhook.0.user(), app.now()))?;
    // Any text will do as a key, since scripts use the ids of their own systems.
    let key = parts
        .headers
        .get(if github_event.is_some() { "x-github-delivery" } else { "idempotency-key" })
        .map(|key| message_key::derive(webhook.0.community, &String::from_utf8_lossy(key.as_bytes())));
    let is_form =
        parts.headers.get(header::CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"multipart/"));
    let mut body =
        read_limited(body, if is_form || github_event.is_some() { LARGE_BODY_BYTES_MAX } else { BODY_BYTES_MAX })
            .await?;
    if is_form && !body.trim_ascii_start().starts_with(b"--") {
        body = read_limited(body.into(), BODY_BYTES_MAX).await?;
    }
    let mut posted = Posted::read(&body)?;
    if let Some(event) = github_event {
        let Some(shown) = posted.of_github(event) else { return Ok(StatusCode::NO_CONTENT.into_response()) };
        posted = shown;
    }
    let message = app
        .webhooks
        .receive(webhook, query.thread_id, key.unwrap_or_else(|| MessageKey(Uuid::now_v7())), &posted)
        .await?;
    Ok(match query.wait {
        Some(wait) if wait == "1" || wait.eq_ignore_ascii_case("true") => Json(message).into_response(),
        _ if posted.is_discord() || github_event.is_some() => StatusCode::NO_CONTENT.into_response(),
        _ => "ok".into_response(),
    })
}

/// Writes a message through an incoming webhook. With an `Idempotency-Key`, a repeated request writes nothing.
#[route(
    post, path = "/v1/hooks/{id}/{secret}", tag = "webhooks", security(()),
    params(("id" = EntryId, Path), ("secret" = String, Path), HookQuery),
    request_body(content = Object, description = "As Slack or Discord take it, or `{\"markdown\"}`"),
    responses(
        (status = 200, description = "`ok`; with `wait`, the message"),
        (status = 204, description = "For a body in Discord's shape"),
        (status = 403, description = "`forbidden`"),
        (status = 409, description = "`archived`"),
    )
)]
async fn post_to_webhook(
    State(app): State<App>,
    ApiPath(address): ApiPath<(EntryId, String)>,
    ApiQuery(query): ApiQuery<HookQuery>,
    parts: Parts,
    body: Body,
) -> ApiResult<Response> {
    receive(&app, address, query, &parts, body, None).await
}

/// The incoming webhook at Discord's Slack-compatible path.
#[route(
    post, path = "/v1/hooks/{id}/{secret}/slack", tag = "webhooks", security(()),
    params(("id" = EntryId, Path), ("secret" = String, Path), HookQuery),
    request_body(content = Object, description = "As Slack or Discord take it, or `{\"markdown\"}`"),
    responses(
        (status = 200, description = "`ok`; with `wait`, the message"),
        (status = 204, description = "For a body in Discord's shape"),
        (status = 403, description = "`forbidden`"),
        (status = 409, description = "`archived`"),
    )
)]
async fn post_to_webhook_as_slack(
    State(app): State<App>,
    ApiPath(address): ApiPath<(EntryId, String)>,
    ApiQuery(query): ApiQuery<HookQuery>,
    parts: Parts,
    body: Body,
) -> ApiResult<Response> {
    receive(&app, address, query, &parts, body, None).await
}

/// Posts a GitHub repository event without notifying anybody. Unsupported events are accepted and ignored.
#[route(
    post, path = "/v1/hooks/{id}/{secret}/github", tag = "webhooks", security(()),
    params(("id" = EntryId, Path), ("secret" = String, Path), HookQuery),
    request_body(content = Object, description = "As GitHub sends it, with the header `X-GitHub-Event`"),
    responses(
        (status = 200, description = "With `wait`, the message"),
        (status = 204, description = "The event is accepted"),
        (status = 403, description = "`forbidden`"),
        (status = 409, description = "`archived`"),
    )
)]
async fn post_to_webhook_as_github(
    State(app): State<App>,
    ApiPath(address): ApiPath<(EntryId, String)>,
    ApiQuery(query): ApiQuery<HookQuery>,
    parts: Parts,
    body: Body,
) -> ApiResult<Response> {
    let event = parts.headers.get("x-github-event").and_then(|name| name.to_str().ok());
    let missing =
        || Refusal::field("X-GitHub-Event", "this address is for GitHub: leave `/github` out for other bodies");
    receive(&app, address, query, &parts, body, Some(event.ok_or_else(missing)?)).await
}

/// Answers a slash command. Only its user sees the answer, unless `response_type` is `in_channel`.
#[route(
    post, path = "/v1/commands/{token}", tag = "bots", security(()),
    params(("token" = String, Path)),
    request_body(content = Object, description = "As Slack or Discord take it, or `{\"markdown\"}`"),
    responses(
        (status = 204, description = "The answer is on its way"),
        (status = 403, description = "`forbidden`"),
        (status = 409, description = "`archived`"),
    )
)]
async fn answer_command(
    State(app): State<App>,
    ApiPath(token): ApiPath<String>,
    parts: Parts,
    RawBody(body): RawBody,
) -> ApiResult<StatusCode> {
    let invocation = app.webhooks.asked(&token).await?;
    record_limit(&parts, app.limits.user(invocation.bot, app.now()))?;
    app.webhooks.answer(invocation, &Posted::read(&body)?).await?;
    Ok(StatusCode::NO_CONTENT)
}
