//! Conversations that strangers have begun with the caller.

use axum::{extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{ids::RoomId, rest};

use crate::{
    error::ApiResult,
    extract::{body::ApiJson, path::ApiPath, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![answer_request]
}

/// Accepts or declines a message request. Its sender is not told.
#[route(
    put, path = "/v1/rooms/{r}/request", tag = "rooms",
    params(("r" = RoomId, Path)),
    request_body = rest::AnswerRequest,
    responses(
        (status = 204, description = "It is answered, or was no request"),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn answer_request(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiJson(request): ApiJson<rest::AnswerRequest>,
) -> ApiResult<StatusCode> {
    app.hub.rooms().answer_request(caller.user, room, request.accept).await?;
    Ok(StatusCode::NO_CONTENT)
}
