//! The caller's saved messages and reminders.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{RoomId, Seq},
    rest::{self, Page},
};

use crate::{
    error::ApiResult,
    extract::{
        body::MaybeJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, TimeCursor, page},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![saved_messages, save_message, unsave_message]
}

/// The saved messages, the last saved first.
#[route(
    get, path = "/v1/users/@me/saved", tag = "users",
    params(PageQuery),
    responses((status = 200, description = "A page of messages", body = Page<rest::SavedMessage>))
)]
async fn saved_messages(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::SavedMessage>>> {
    let (limit, before) = (query.limit()?, query.after()?.map(|TimeCursor(at, room, seq)| (at, room, seq)));
    let all = app.personal.saved(caller, before, limit + 1).await?;
    Ok(Json(page(all, limit, |saved| TimeCursor(saved.saved_at, saved.room, saved.seq))))
}

/// Saves a message, or replaces its reminder.
#[route(
    put, path = "/v1/users/@me/saved/{r}/{seq}", tag = "users",
    params(("r" = RoomId, Path), ("seq" = u64, Path)),
    request_body = Option<rest::SaveMessage>,
    responses(
        (status = 204, description = "It is saved"),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn save_message(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
    MaybeJson(request): MaybeJson<rest::SaveMessage>,
) -> ApiResult<StatusCode> {
    app.personal.save(caller, room, Seq(seq), request.remind_at).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes a saved message with its reminder.
#[route(
    delete, path = "/v1/users/@me/saved/{r}/{seq}", tag = "users",
    params(("r" = RoomId, Path), ("seq" = u64, Path)),
    responses((status = 204, description = "It is not saved"))
)]
async fn unsave_message(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
) -> ApiResult<StatusCode> {
    app.personal.unsave(caller.user, room, Seq(seq)).await?;
    Ok(StatusCode::NO_CONTENT)
}
