//! The caller's notification levels.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, RoomId},
    rest::{self, Page},
};

use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        notification_levels,
        set_notification_level,
        reset_notification_level,
        set_community_level,
        reset_community_level
    ]
}

/// The notification levels that the caller has chosen, by room or community. The default is `mentions`.
#[route(
    get, path = "/v1/users/@me/notification-levels", tag = "users", params(PageQuery),
    responses((status = 200, description = "The chosen levels", body = Page<rest::RoomNotificationLevel>))
)]
async fn notification_levels(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::RoomNotificationLevel>>> {
    let limit = query.limit()?;
    let levels = app.notifications.levels(caller.user, query.after()?, limit + 1).await?;
    Ok(Json(page(levels, limit, |level| level.room)))
}

/// Sets the caller's notification level for a room or thread, on all devices.
#[route(
    put, path = "/v1/rooms/{r}/notification-level", tag = "rooms", params(("r" = RoomId, Path)),
    request_body = rest::SetNotificationLevel,
    responses(
        (status = 204, description = "The level is stored"),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn set_notification_level(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiJson(body): ApiJson<rest::SetNotificationLevel>,
) -> ApiResult<StatusCode> {
    app.notifications.set_room_level(caller.user, room, body).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Returns a room to the default notification level. It succeeds whether or not a level was set.
#[route(
    delete, path = "/v1/rooms/{r}/notification-level", tag = "rooms", params(("r" = RoomId, Path)),
    responses(
        (status = 204, description = "The room has the default level"),
        (status = 404, description = "`not_found`: not an id"),
    )
)]
async fn reset_notification_level(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<StatusCode> {
    app.notifications.reset_level(caller.user, room).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Sets the caller's notification level for those rooms of a community that have none of their own.
#[route(
    put, path = "/v1/communities/{c}/notification-level", tag = "communities",
    params(("c" = CommunityId, Path)),
    request_body = rest::SetNotificationLevel,
    responses((status = 204, description = "The level is stored"))
)]
async fn set_community_level(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(request): ApiJson<rest::SetNotificationLevel>,
) -> ApiResult<StatusCode> {
    app.notifications.set_community_level(caller.user, id, request).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Returns a community to the default notification level.
#[route(
    delete, path = "/v1/communities/{c}/notification-level", tag = "communities",
    params(("c" = CommunityId, Path)),
    responses((status = 204, description = "It has the default level"))
)]
async fn reset_community_level(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
) -> ApiResult<StatusCode> {
    app.notifications.reset_level(caller.user, id.log()).await?;
    Ok(StatusCode::NO_CONTENT)
}
