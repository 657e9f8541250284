//! Moving and deleting several messages at once.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{ids::RoomId, rest};

use crate::{
    communities::ReasonQuery,
    error::ApiResult,
    extract::{body::ApiJson, path::ApiPath, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![move_messages, delete_messages]
}

/// Moves messages to another room or into a thread, with their authors, times, files and reactions. It is safe to retry.
#[route(
    post, path = "/v1/rooms/{r}/moves", tag = "messages",
    params(("r" = RoomId, Path)),
    request_body = rest::MoveMessages,
    responses(
        (status = 200, description = "Their new places", body = rest::Moves),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`wider_audience`, `would_expire`, `archived`, `conflict`"),
        (status = 422, description = "`blocked_by_automod`"),
    )
)]
async fn move_messages(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiJson(request): ApiJson<rest::MoveMessages>,
) -> ApiResult<Json<rest::Moves>> {
    Ok(Json(app.communities.moves().move_messages(caller, room, request).await?))
}

/// Deletes several messages. It is safe to retry.
#[route(
    post, path = "/v1/rooms/{r}/deletions", tag = "messages",
    params(("r" = RoomId, Path)),
    request_body = rest::DeleteMessages,
    responses(
        (status = 204, description = "They are deleted"),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`archived`"),
    )
)]
async fn delete_messages(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiJson(request): ApiJson<rest::DeleteMessages>,
) -> ApiResult<StatusCode> {
    let reason = ReasonQuery { reason: request.reason }.checked()?;
    app.hub.rooms().delete_all(caller, room, &request.seqs, reason).await?;
    Ok(StatusCode::NO_CONTENT)
}
