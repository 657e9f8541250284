//! Voting in polls. A poll is created like any other message.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{RoomId, Seq},
    rest,
};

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
    routes![vote, close_poll, voters]
}

/// Chooses answers of a poll, in place of the caller's earlier vote.
#[route(
    put, path = "/v1/rooms/{r}/messages/{seq}/vote", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = u64, Path)),
    request_body = rest::Vote,
    responses(
        (status = 204, description = "The vote is counted"),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`conflict`, `archived`"),
    )
)]
async fn vote(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
    ApiJson(request): ApiJson<rest::Vote>,
) -> ApiResult<StatusCode> {
    app.hub.rooms().vote(caller, room, Seq(seq), request.answers).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Closes a poll before its time; for its author, and for those who manage messages.
#[route(
    post, path = "/v1/rooms/{r}/messages/{seq}/close-poll", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = u64, Path)),
    responses(
        (status = 204, description = "The poll is closed"),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`archived`"),
    )
)]
async fn close_poll(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
) -> ApiResult<StatusCode> {
    app.hub.rooms().close_poll(caller, room, Seq(seq)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Who chose an answer of a poll.
#[route(
    get, path = "/v1/rooms/{r}/messages/{seq}/votes/{answer}", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = u64, Path), ("answer" = u32, Path, description = "From 0"), PageQuery),
    responses(
        (status = 200, description = "A page of users", body = rest::Page<rest::User>),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn voters(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq, answer)): ApiPath<(RoomId, u64, u32)>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<rest::User>>> {
    let users = app.hub.rooms().voters(caller, room, Seq(seq), answer).await?;
    let rest::Page { items, next } = paginate(users, &query, |user| *user)?;
    let items = app.hub.metadata_cache().user_briefs(caller.user, &items).await?;
    Ok(Json(rest::Page { items, next }))
}
