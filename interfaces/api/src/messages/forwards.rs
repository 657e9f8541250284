//! Forwarding a message to another room.

use axum::{
    Json,
    extract::State,
    http::{HeaderMap, StatusCode},
};
use hubbub_app::state::App;
use hubbub_protocol::{ids::RoomId, message::Message, rest};

use super::key_of;
use crate::{
    error::ApiResult,
    extract::{body::ApiJson, path::ApiPath, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![forward]
}

/// Sends a copy of a message that the caller can read. The copy mentions nobody and cannot be edited.
#[route(
    post, path = "/v1/rooms/{r}/forwards", tag = "messages",
    params(
        ("r" = RoomId, Path),
        ("Idempotency-Key" = Option<String>, Header, description = "The message's key, a UUID"),
    ),
    request_body = rest::ForwardMessage,
    responses(
        (status = 201, description = "The copy", body = Message),
        (status = 200, description = "It was stored before", body = Message),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`archived`"),
        (status = 429, description = "`slow_mode`, `rate_limited`"),
    )
)]
async fn forward(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    headers: HeaderMap,
    ApiJson(request): ApiJson<rest::ForwardMessage>,
) -> ApiResult<(StatusCode, Json<Message>)> {
    let (copy, was_there) = app.hub.rooms().forward(caller, room, key_of(&headers, app.now())?.0, request).await?;
    Ok((if was_there { StatusCode::OK } else { StatusCode::CREATED }, Json(copy)))
}
