//! The caller's scheduled messages.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::MessageKey,
    rest::{self, Page},
};
use uuid::Uuid;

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
    routes![scheduled_messages, schedule_message, unschedule_message]
}

/// Pending and failed scheduled messages, earliest first.
#[route(
    get, path = "/v1/users/@me/scheduled", tag = "users",
    params(PageQuery),
    responses((status = 200, description = "A page of messages", body = Page<rest::ScheduledMessage>))
)]
async fn scheduled_messages(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::ScheduledMessage>>> {
    let all = app.personal.scheduled(caller.user).await?;
    Ok(Json(paginate(all, &query, |message| format!("{}.{}", message.send_at, message.key.0))?))
}

/// Schedules a message under its key, a UUID, or replaces the one that is scheduled under it.
#[route(
    put, path = "/v1/users/@me/scheduled/{key}", tag = "users",
    params(("key" = String, Path)),
    request_body = rest::ScheduleMessage,
    responses(
        (status = 200, description = "It is scheduled", body = rest::ScheduledMessage),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`conflict`"),
        (status = 422, description = "`empty`, `too_long`"),
    )
)]
async fn schedule_message(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(key): ApiPath<Uuid>,
    ApiJson(request): ApiJson<rest::ScheduleMessage>,
) -> ApiResult<Json<rest::ScheduledMessage>> {
    Ok(Json(app.personal.schedule(caller.user, MessageKey(key), request).await?))
}

/// Deletes a scheduled message.
#[route(
    delete, path = "/v1/users/@me/scheduled/{key}", tag = "users",
    params(("key" = String, Path)),
    responses(
        (status = 204, description = "It will not be sent"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn unschedule_message(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(key): ApiPath<Uuid>,
) -> ApiResult<StatusCode> {
    app.personal.unschedule(caller.user, MessageKey(key)).await?;
    Ok(StatusCode::NO_CONTENT)
}
