//! The caller's inbox, keywords and quiet hours.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::rest::{self, Page};

use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        query::{ApiQuery, PageQuery, TimeCursor},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![mentions, notification_settings, set_notification_settings]
}

/// The messages of the last 30 days that mention the caller, reply to them or contain their keywords, newest first.
#[route(
    get, path = "/v1/users/@me/mentions", tag = "users",
    params(PageQuery),
    responses(
        (status = 200, description = "A page of messages, which may be short", body = Page<rest::InboxItem>),
    )
)]
async fn mentions(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::InboxItem>>> {
    let before = query.after()?.map(|TimeCursor(at, room, seq)| (at, room, seq));
    let (items, next) = app.notifications.inbox(caller, before, query.limit()?).await?;
    Ok(Json(Page { items, next: next.map(|(at, room, seq)| TimeCursor(at, room, seq).to_string()) }))
}

/// The keywords and quiet hours.
#[route(
    get, path = "/v1/users/@me/notification-settings", tag = "users",
    responses((status = 200, description = "The settings", body = rest::NotificationSettings))
)]
async fn notification_settings(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
) -> ApiResult<Json<rest::NotificationSettings>> {
    Ok(Json(app.notifications.settings(caller.user).await?))
}

/// Replaces the keywords and quiet hours.
#[route(
    put, path = "/v1/users/@me/notification-settings", tag = "users",
    request_body = rest::NotificationSettings,
    responses((status = 204, description = "They are stored"))
)]
async fn set_notification_settings(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiJson(request): ApiJson<rest::NotificationSettings>,
) -> ApiResult<StatusCode> {
    app.notifications.set_settings(caller.user, &request).await?;
    Ok(StatusCode::NO_CONTENT)
}
