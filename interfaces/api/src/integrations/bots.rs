//! A community's bots, and their slash commands.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_identity::auth::{LASTING_TTL_MAX, sessions::Device};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
    rest::{self, Page},
};

use crate::{
    communities::ReasonQuery,
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, paginate},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![list_bots, create_bot, delete_bot, reset_bot, list_commands, put_command, delete_command, run_command]
}

/// Revokes a bot's tokens, and issues a new one valid for a year.
async fn with_token(app: &App, (bot, secret): (rest::Bot, String)) -> ApiResult<Json<rest::MadeBot>> {
    let user = app.store().user(bot.user.id).await?.ok_or_else(|| Refusal::not_found("bot"))?;
    app.auth.end_all(user.id, None, true).await?;
    let (session, signed) = app.auth.make_token(&user, "bot", LASTING_TTL_MAX, Device::default()).await?;
    Ok(Json(rest::MadeBot { bot, access_token: signed.access_token, expires_at: session.expires_at, secret }))
}

/// The bots, oldest first.
#[route(
    get, path = "/v1/communities/{c}/bots", tag = "bots",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of bots", body = Page<rest::Bot>))
)]
async fn list_bots(
    State(app): State<App>,
    who: SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::Bot>>> {
    Ok(Json(paginate(app.communities.integrations().bots(&who.in_community(id)).await?, &query, |bot| {
        bot.user.id
    })?))
}

/// Creates a bot, which is a member from then on.
#[route(
    post, path = "/v1/communities/{c}/bots", tag = "bots",
    params(("c" = CommunityId, Path), ReasonQuery),
    request_body = rest::CreateBot,
    responses(
        (status = 201, description = "The bot, with its token", body = rest::MadeBot),
        (status = 409, description = "`conflict`"),
    )
)]
async fn create_bot(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::CreateBot>,
) -> ApiResult<(StatusCode, Json<rest::MadeBot>)> {
    let made = app.communities.integrations().create_bot(&query.action(caller, id)?, request).await?;
    Ok((StatusCode::CREATED, with_token(&app, made).await?))
}

/// Issues a new token and key for a bot, and revokes the old ones.
#[route(
    post, path = "/v1/communities/{c}/bots/{u}/token", tag = "bots",
    params(("c" = CommunityId, Path), ("u" = UserId, Path), ReasonQuery),
    responses((status = 200, description = "The bot, with its token", body = rest::MadeBot))
)]
async fn reset_bot(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, UserId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<Json<rest::MadeBot>> {
    with_token(&app, app.communities.integrations().reset_bot(&query.action(caller, id)?, user).await?).await
}

/// Deletes a bot, its commands and its token. Its messages stay.
#[route(
    delete, path = "/v1/communities/{c}/bots/{u}", tag = "bots",
    params(("c" = CommunityId, Path), ("u" = UserId, Path), ReasonQuery),
    responses((status = 204, description = "It is deleted"))
)]
async fn delete_bot(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, UserId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities.integrations().delete_bot(&query.action(caller, id)?, user).await?;
    app.auth.end_all(user, None, true).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The slash commands, by name.
#[route(
    get, path = "/v1/communities/{c}/commands", tag = "bots",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of commands", body = Page<rest::Command>))
)]
async fn list_commands(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::Command>>> {
    Ok(Json(paginate(app.communities.integrations().commands(caller, id).await?, &query, |command| {
        command.name.clone()
    })?))
}

/// A bot creates or replaces one of its commands.
#[route(
    put, path = "/v1/communities/{c}/commands/{name}", tag = "bots",
    params(("c" = CommunityId, Path), ("name" = String, Path)),
    request_body = rest::PutCommand,
    responses(
        (status = 204, description = "It can be used"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn put_command(
    State(app): State<App>,
    who: SignedIn,
    ApiPath((id, name)): ApiPath<(CommunityId, String)>,
    ApiJson(request): ApiJson<rest::PutCommand>,
) -> ApiResult<StatusCode> {
    if app.hub.metadata_cache().user(who.0.user).await?.is_some_and(|user| user.bot) {
        app.webhooks.check_url(request.url.as_deref()).await?;
    }
    app.communities.integrations().set_command(&who.in_community(id), &name, Some(request)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// A bot deletes one of its commands.
#[route(
    delete, path = "/v1/communities/{c}/commands/{name}", tag = "bots",
    params(("c" = CommunityId, Path), ("name" = String, Path)),
    responses((status = 204, description = "It is deleted"))
)]
async fn delete_command(
    State(app): State<App>,
    who: SignedIn,
    ApiPath((id, name)): ApiPath<(CommunityId, String)>,
) -> ApiResult<StatusCode> {
    app.communities.integrations().set_command(&who.in_community(id), &name, None).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Uses a slash command. An answer for the caller alone comes as a `command_answer` push.
#[route(
    post, path = "/v1/rooms/{r}/commands", tag = "bots",
    params(("r" = RoomId, Path)),
    request_body = rest::RunCommand,
    responses(
        (status = 204, description = "It has gone to the bot"),
        (status = 409, description = "`conflict`"),
        (status = 422, description = "`empty`, `too_long`"),
    )
)]
async fn run_command(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiJson(request): ApiJson<rest::RunCommand>,
) -> ApiResult<StatusCode> {
    Box::pin(app.webhooks.run_command(caller.user, room, request)).await?;
    Ok(StatusCode::NO_CONTENT)
}
