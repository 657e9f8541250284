//! Communities, their members and their log.

pub mod directory;
pub mod emoji;
pub mod invites;
pub mod member_lists;
mod members;
mod params;
pub mod roles;
pub mod welcome;

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, UserId},
    rest,
};
use serde::Deserialize;

pub(crate) use self::params::user_of;
pub use self::{members::MemberQuery, params::ReasonQuery};
use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, paginate},
        signed_in::SignedIn,
    },
    messages::events::{EventPage, EventQuery, read_events},
    routing::{Routes, route, routes},
};

pub(crate) fn routes() -> Routes {
    routes![mine, get, join_or_own, remove_member, create, update, delete, hand_over, log]
        .merge(directory::routes())
        .merge(emoji::routes())
        .merge(invites::routes())
        .merge(member_lists::routes())
        .merge(members::routes())
        .merge(roles::routes())
        .merge(welcome::routes())
}

/// Creates a community with a text room named `general`.
#[route(
    post, path = "/v1/communities", tag = "communities", request_body = rest::CreateCommunity,
    operation_id = "create_community",
    responses((status = 201, description = "The community", body = rest::Community))
)]
async fn create(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiJson(request): ApiJson<rest::CreateCommunity>,
) -> ApiResult<(StatusCode, Json<rest::Community>)> {
    Ok((StatusCode::CREATED, Json(app.communities.create(caller, request).await?)))
}

/// The caller's communities.
#[route(
    get, path = "/v1/communities", tag = "communities",
    operation_id = "list_communities",
    params(PageQuery),
    responses(
        (status = 200, description = "A page of the communities one is a member of", body = rest::Page<rest::Community>),
    )
)]
async fn mine(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<rest::Community>>> {
    let mine = app.communities.mine(caller).await?;
    Ok(Json(paginate(mine, &query, |community| community.id)?))
}

/// A community.
#[route(
    get, path = "/v1/communities/{c}", tag = "communities", params(("c" = CommunityId, Path)),
    operation_id = "get_community",
    responses((status = 200, description = "The community", body = rest::Community))
)]
async fn get(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
) -> ApiResult<Json<rest::Community>> {
    Ok(Json(app.communities.get(caller, id).await?))
}

/// Changes a community.
#[route(
    patch, path = "/v1/communities/{c}", tag = "communities", params(("c" = CommunityId, Path)),
    operation_id = "update_community",
    request_body = rest::UpdateCommunity,
    responses((status = 200, description = "The community", body = rest::Community))
)]
async fn update(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(mut change): ApiJson<rest::UpdateCommunity>,
) -> ApiResult<Json<rest::Community>> {
    app.files.reference(caller.user, "avatar", &mut change.avatar, id.raw()).await?;
    Ok(Json(app.communities.update(caller, id, change).await?))
}

/// Deletes a community. Only its owner may.
#[route(
    delete, path = "/v1/communities/{c}", tag = "communities", params(("c" = CommunityId, Path)),
    operation_id = "delete_community",
    responses((status = 204, description = "Deleted"))
)]
async fn delete(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
) -> ApiResult<StatusCode> {
    app.communities.delete(caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Transfers the caller's community to another member, who owns it from the next event on.
#[route(
    put, path = "/v1/communities/{c}/owner", tag = "communities", params(("c" = CommunityId, Path)),
    operation_id = "hand_over_community",
    request_body = rest::HandOver,
    responses(
        (status = 200, description = "The community", body = rest::Community),
        (status = 403, description = "`forbidden`: only its owner does"),
        (status = 409, description = "`conflict`: no member, or nobody who can sign in"),
    )
)]
async fn hand_over(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(next): ApiJson<rest::HandOver>,
) -> ApiResult<Json<rest::Community>> {
    Ok(Json(app.communities.hand_over(caller, id, next.user).await?))
}

/// Joins a public community (`@me`).
#[route(
    put, path = "/v1/communities/{c}/members/{user}", tag = "communities",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "`@me`")),
    responses(
        (status = 200, description = "What was joined", body = rest::Joined),
        (status = 403, description = "`forbidden`: others join by themselves"),
        (status = 404, description = "`not_found`: none, or not public"),
    )
)]
async fn join_or_own(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
) -> ApiResult<Json<rest::Joined>> {
    if user_of(&user, caller.user)? != caller.user {
        return Err(hubbub_protocol::error::Refusal::forbidden("make others members; send them an invite").into());
    }
    Ok(Json(app.communities.members().join(caller, id).await?))
}

/// The query of leaving a community.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct LeaveQuery {
    /// The reason, for the log; at most 512 characters.
    pub reason: Option<String>,
    /// The member who takes over the community when its owner leaves.
    pub successor: Option<UserId>,
}

/// Leaves a community (`@me`), or removes a member from it.
#[route(
    delete, path = "/v1/communities/{c}/members/{user}", tag = "communities",
    operation_id = "remove_community_member",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`"), LeaveQuery),
    responses(
        (status = 204, description = "No member any more"),
        (status = 409, description = "`conflict`: the owner has to name a member as `successor`"),
    )
)]
async fn remove_member(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiQuery(LeaveQuery { reason, successor }): ApiQuery<LeaveQuery>,
) -> ApiResult<StatusCode> {
    let (user, reason) = (user_of(&user, caller.user)?, ReasonQuery { reason }.checked()?);
    if let Some(next) = successor.filter(|next| user == caller.user && *next != user) {
        app.communities.hand_over(caller, id, next).await?;
    }
    app.communities.members().remove_member(caller, id, user, reason).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The community's own log: members, rooms, settings, invites.
#[route(
    get, path = "/v1/communities/{c}/events", tag = "communities",
    params(("c" = CommunityId, Path), EventQuery),
    responses(
        (status = 200, description = "Events as pushes, in seq order", body = EventPage),
        (status = 403, description = "`forbidden`: without the right to view it; `not_member`"),
    )
)]
async fn log(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<EventQuery>,
) -> ApiResult<axum::response::Response> {
    read_events(&app, caller, id.log(), &query).await
}
