//! Web Push for the calling device.

use axum::{
    Json,
    extract::State,
    http::{HeaderMap, StatusCode, header},
};
use hubbub_app::state::App;
use hubbub_protocol::rest;

use crate::{
    error::ApiResult,
    extract::{body::ApiJson, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![push_status, subscribe_to_push, unsubscribe_from_push, test_push]
}

/// The key that a browser subscribes with, and whether this device has subscribed.
#[route(
    get, path = "/v1/push", tag = "push",
    responses((status = 200, description = "The status", body = rest::PushStatus))
)]
async fn push_status(State(app): State<App>, SignedIn(caller): SignedIn) -> ApiResult<Json<rest::PushStatus>> {
    Ok(Json(app.push.status(caller).await?))
}

/// Stores this device's subscription, which ends when the device signs out.
#[route(
    put, path = "/v1/push/subscription", tag = "push",
    request_body = rest::SubscribeToPush,
    responses((status = 204, description = "It is stored"))
)]
async fn subscribe_to_push(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    headers: HeaderMap,
    ApiJson(request): ApiJson<rest::SubscribeToPush>,
) -> ApiResult<StatusCode> {
    let origin = headers.get(header::ORIGIN).and_then(|origin| origin.to_str().ok());
    app.push.subscribe(caller, request, origin).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes this device's subscription.
#[route(
    delete, path = "/v1/push/subscription", tag = "push",
    responses((status = 204, description = "It has none"))
)]
async fn unsubscribe_from_push(State(app): State<App>, SignedIn(caller): SignedIn) -> ApiResult<StatusCode> {
    app.store().delete_push_subscription(caller.device).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Sends a test notification to this device, and says what went wrong if the push service does not accept it.
#[route(
    post, path = "/v1/push/test", tag = "push",
    responses((status = 200, description = "The result", body = rest::PushTest))
)]
async fn test_push(State(app): State<App>, SignedIn(caller): SignedIn) -> ApiResult<Json<rest::PushTest>> {
    Ok(Json(app.push.test(caller).await?))
}
