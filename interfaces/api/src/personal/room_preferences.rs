//! The caller's favourite rooms, and those marked as unread.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::RoomId,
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
    routes![room_preferences, add_favourite, remove_favourite, mark_unread, unmark_unread]
}

/// The rooms that are favourites or marked as unread, by id.
#[route(
    get, path = "/v1/users/@me/room-preferences", tag = "users",
    params(PageQuery),
    responses((status = 200, description = "A page of rooms", body = Page<rest::RoomPreference>))
)]
async fn room_preferences(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::RoomPreference>>> {
    let limit = query.limit()?;
    let all = app.personal.room_preferences(caller.user, query.after()?, limit + 1).await?;
    Ok(Json(page(all, limit, |preference| preference.room)))
}

/// Makes a room a favourite, on all devices.
#[route(
    put, path = "/v1/rooms/{r}/favourite", tag = "rooms",
    params(("r" = RoomId, Path)),
    responses(
        (status = 204, description = "It is a favourite"),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn add_favourite(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<StatusCode> {
    app.personal.set_favourite(caller.user, room, true).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes a room from the favourites.
#[route(
    delete, path = "/v1/rooms/{r}/favourite", tag = "rooms",
    params(("r" = RoomId, Path)),
    responses((status = 204, description = "It is not a favourite"))
)]
async fn remove_favourite(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<StatusCode> {
    app.personal.set_favourite(caller.user, room, false).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Marks a room as unread from a message on. The read marker does not move, and reading does not remove the mark.
#[route(
    put, path = "/v1/rooms/{r}/unread", tag = "rooms",
    params(("r" = RoomId, Path)),
    request_body = rest::MarkUnread,
    responses(
        (status = 204, description = "It is marked"),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn mark_unread(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiJson(request): ApiJson<rest::MarkUnread>,
) -> ApiResult<StatusCode> {
    app.personal.set_unread_from(caller.user, room, Some(request.seq)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes a room's unread mark.
#[route(
    delete, path = "/v1/rooms/{r}/unread", tag = "rooms",
    params(("r" = RoomId, Path)),
    responses((status = 204, description = "It is not marked"))
)]
async fn unmark_unread(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<StatusCode> {
    app.personal.set_unread_from(caller.user, room, None).await?;
    Ok(StatusCode::NO_CONTENT)
}
