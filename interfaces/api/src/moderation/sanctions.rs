//! Bans, timeouts and raid mode.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::CommunityId,
    rest::{self, Page},
};
use hubbub_storage::metadata::SanctionKind;

use crate::{
    communities::{ReasonQuery, user_of},
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        list_bans,
        act_on_members,
        get_ban,
        ban,
        lift_ban,
        list_timeouts,
        get_timeout,
        time_out,
        lift_timeout,
        get_raid_mode,
        start_raid_mode,
        end_raid_mode
    ]
}

/// Bans a user and revokes their invites; with `purge_s`, also deletes their recent messages.
#[route(
    put, path = "/v1/communities/{c}/bans/{user}", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    request_body = rest::CreateBan,
    responses((status = 204, description = "Banned"))
)]
async fn ban(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    MaybeJson(request): MaybeJson<rest::CreateBan>,
) -> ApiResult<StatusCode> {
    let action = ReasonQuery { reason: request.reason.clone() }.action(caller, id)?;
    for bot in app.communities.moderation().ban(&action, user_of(&user, caller.user)?, &request).await? {
        app.erasure().sign_out_bot(bot).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// The current bans, by user id.
#[route(
    get, path = "/v1/communities/{c}/bans", tag = "moderation",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of bans", body = Page<rest::Sanction>))
)]
async fn list_bans(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::Sanction>>> {
    let limit = query.limit()?;
    let found =
        app.communities.moderation().sanctions(caller, id, SanctionKind::Ban, query.after()?, limit + 1).await?;
    Ok(Json(page(found, limit, |sanction| sanction.user.id)))
}

/// A user's current ban.
#[route(
    get, path = "/v1/communities/{c}/bans/{user}", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    responses((status = 200, description = "The ban", body = rest::Sanction))
)]
async fn get_ban(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
) -> ApiResult<Json<rest::Sanction>> {
    Ok(Json(
        app.communities.moderation().sanction(caller, id, SanctionKind::Ban, user_of(&user, caller.user)?).await?,
    ))
}

/// Lifts a ban.
#[route(
    delete, path = "/v1/communities/{c}/bans/{user}", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`"), ReasonQuery),
    responses((status = 204, description = "The user has no ban"))
)]
async fn lift_ban(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities
        .moderation()
        .lift(&query.action(caller, id)?, SanctionKind::Ban, user_of(&user, caller.user)?)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Times a member out, leaving only read access.
#[route(
    put, path = "/v1/communities/{c}/timeouts/{user}", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    request_body = rest::CreateTimeout,
    responses((status = 204, description = "Timed out"))
)]
async fn time_out(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiJson(request): ApiJson<rest::CreateTimeout>,
) -> ApiResult<StatusCode> {
    let action = ReasonQuery { reason: request.reason }.action(caller, id)?;
    app.communities.moderation().time_out(&action, user_of(&user, caller.user)?, request.for_s).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The current timeouts, by user id.
#[route(
    get, path = "/v1/communities/{c}/timeouts", tag = "moderation",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of timeouts", body = Page<rest::Sanction>))
)]
async fn list_timeouts(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::Sanction>>> {
    let limit = query.limit()?;
    let found = app
        .communities
        .moderation()
        .sanctions(caller, id, SanctionKind::Timeout, query.after()?, limit + 1)
        .await?;
    Ok(Json(page(found, limit, |sanction| sanction.user.id)))
}

/// A user's current timeout.
#[route(
    get, path = "/v1/communities/{c}/timeouts/{user}", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    responses((status = 200, description = "The timeout", body = rest::Sanction))
)]
async fn get_timeout(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
) -> ApiResult<Json<rest::Sanction>> {
    Ok(Json(
        app.communities
            .moderation()
            .sanction(caller, id, SanctionKind::Timeout, user_of(&user, caller.user)?)
            .await?,
    ))
}

/// Lifts a timeout.
#[route(
    delete, path = "/v1/communities/{c}/timeouts/{user}", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`"), ReasonQuery),
    responses((status = 204, description = "The user has no timeout"))
)]
async fn lift_timeout(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities
        .moderation()
        .lift(&query.action(caller, id)?, SanctionKind::Timeout, user_of(&user, caller.user)?)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Whether raid mode is on.
#[route(
    get, path = "/v1/communities/{c}/raid-mode", tag = "moderation",
    params(("c" = CommunityId, Path)),
    responses((status = 200, description = "Raid mode", body = rest::RaidMode))
)]
async fn get_raid_mode(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
) -> ApiResult<Json<rest::RaidMode>> {
    Ok(Json(app.communities.moderation().raid_mode(caller, id).await?))
}

/// Starts or prolongs raid mode.
#[route(
    put, path = "/v1/communities/{c}/raid-mode", tag = "moderation",
    params(("c" = CommunityId, Path)),
    request_body = rest::StartRaidMode,
    responses(
        (status = 200, description = "Raid mode", body = rest::RaidMode),
        (status = 409, description = "`conflict`"),
    )
)]
async fn start_raid_mode(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    MaybeJson(request): MaybeJson<rest::StartRaidMode>,
) -> ApiResult<Json<rest::RaidMode>> {
    let action = ReasonQuery { reason: request.reason.clone() }.action(caller, id)?;
    Ok(Json(app.communities.moderation().set_raid_mode(&action, Some(&request)).await?))
}

/// Ends raid mode.
#[route(
    delete, path = "/v1/communities/{c}/raid-mode", tag = "moderation",
    params(("c" = CommunityId, Path), ReasonQuery),
    responses((status = 204, description = "Raid mode is off"))
)]
async fn end_raid_mode(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities.moderation().set_raid_mode(&query.action(caller, id)?, None).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Bans, removes or times out several members, or changes one of their roles.
#[route(
    post, path = "/v1/communities/{c}/member-actions", tag = "moderation",
    params(("c" = CommunityId, Path)),
    request_body = rest::MemberActions,
    responses((status = 200, description = "The outcome for each member", body = rest::MemberActionResults))
)]
async fn act_on_members(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(request): ApiJson<rest::MemberActions>,
) -> ApiResult<Json<rest::MemberActionResults>> {
    let action = ReasonQuery { reason: request.reason.clone() }.action(caller, id)?;
    Ok(Json(app.communities.moderation().act_on_members(&action, &request).await?))
}
