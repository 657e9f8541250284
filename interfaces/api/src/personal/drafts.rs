//! The caller's drafts.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{ids::RoomId, rest};
use serde::Deserialize;

use crate::{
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
    routes![drafts, save_draft, delete_draft]
}

/// Which drafts to list.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct DraftQuery {
    /// Also lists the 20 drafts that were removed last, with an empty text and the time of their removal.
    with_removed: Option<bool>,
}

/// The caller's drafts, by room.
#[route(
    get, path = "/v1/users/@me/drafts", tag = "users",
    params(PageQuery, DraftQuery),
    responses((status = 200, description = "A page of drafts", body = rest::Page<rest::Draft>))
)]
async fn drafts(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
    ApiQuery(DraftQuery { with_removed }): ApiQuery<DraftQuery>,
) -> ApiResult<Json<rest::Page<rest::Draft>>> {
    let drafts = app.personal.drafts(caller.user, with_removed == Some(true)).await?;
    Ok(Json(paginate(drafts, &query, |draft| draft.room)?))
}

/// Saves the draft of a room or thread, and pushes it to the caller's devices.
#[route(
    put, path = "/v1/users/@me/drafts/{room}", tag = "users",
    params(("room" = RoomId, Path)),
    request_body = rest::SaveDraft,
    responses(
        (status = 200, description = "It is saved", body = rest::Draft),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`conflict`"),
        (status = 422, description = "`too_long`"),
    )
)]
async fn save_draft(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiJson(request): ApiJson<rest::SaveDraft>,
) -> ApiResult<Json<rest::Draft>> {
    Ok(Json(app.personal.save_draft(caller.user, room, request.text).await?))
}

/// Removes a draft, if there is one.
#[route(
    delete, path = "/v1/users/@me/drafts/{room}", tag = "users",
    params(("room" = RoomId, Path)),
    responses((status = 204, description = "The room has no draft"))
)]
async fn delete_draft(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<StatusCode> {
    app.personal.delete_draft(caller.user, room).await?;
    Ok(StatusCode::NO_CONTENT)
}
