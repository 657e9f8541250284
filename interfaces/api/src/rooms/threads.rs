//! Lists of threads, following them, and the posts of forums.

use axum::{
    Json,
    extract::State,
    http::{HeaderMap, StatusCode},
};
use hubbub_app::state::App;
use hubbub_communities::rooms::threads::ThreadPage;
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq},
    names,
    rest::{self, Page},
};
use hubbub_storage::threads::{ThreadCursor, ThreadFilter};
use serde::Deserialize;

use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, TimeCursor},
        signed_in::SignedIn,
    },
    messages::key_of,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![
        list_threads,
        followed_threads,
        is_following,
        follow_thread,
        unfollow_thread,
        create_post,
        similar_posts
    ]
}

/// Which threads to list.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct ThreadQuery {
    /// Only those that are archived or have been idle for the room's `auto_archive_s`, or only the others.
    pub archived: Option<bool>,
    /// Only those with this tag.
    pub tag: Option<String>,
    /// Only those that are solved, or only the others.
    pub solved: Option<bool>,
}

fn cursor_of(query: &PageQuery) -> Result<ThreadCursor, Refusal> {
    Ok(query.after()?.map(|TimeCursor(at, thread, _)| (at, thread)))
}

fn shown((items, next): ThreadPage) -> Json<Page<rest::ListedThread>> {
    Json(Page { items, next: next.map(|(at, thread)| TimeCursor(at, thread, Seq(0)).to_string()) })
}

/// The threads of a room or the posts of a forum, the one with the latest message first.
#[route(
    get, path = "/v1/rooms/{r}/threads", tag = "threads",
    params(("r" = RoomId, Path), ThreadQuery, PageQuery),
    responses(
        (status = 200, description = "A page of threads", body = Page<rest::ListedThread>),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn list_threads(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(filter): ApiQuery<ThreadQuery>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::ListedThread>>> {
    let ThreadQuery { archived, tag, solved } = filter;
    let filter = ThreadFilter {
        archived,
        tag: tag.map(|tag| names::checked("tag", tag)).transpose()?,
        solved,
        ..ThreadFilter::default()
    };
    Ok(shown(
        app.communities.room_manager().threads(caller, room, filter, cursor_of(&query)?, query.limit()?).await?,
    ))
}

/// The threads that the caller follows, the one with the latest message first.
#[route(
    get, path = "/v1/users/@me/threads", tag = "threads",
    params(PageQuery),
    responses(
        (status = 200, description = "A page of threads, which may be short", body = Page<rest::ListedThread>),
    )
)]
async fn followed_threads(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::ListedThread>>> {
    Ok(shown(app.communities.room_manager().followed_threads(caller, cursor_of(&query)?, query.limit()?).await?))
}

/// Whether the caller follows a thread.
#[route(
    get, path = "/v1/rooms/{r}/follow", tag = "threads",
    params(("r" = RoomId, Path)),
    responses(
        (status = 200, description = "The answer", body = rest::Following),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn is_following(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<Json<rest::Following>> {
    Ok(Json(rest::Following { following: app.communities.room_manager().is_following(caller, room).await? }))
}

/// Follows a thread.
#[route(
    put, path = "/v1/rooms/{r}/follow", tag = "threads",
    params(("r" = RoomId, Path)),
    responses(
        (status = 204, description = "The caller follows it"),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn follow_thread(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<StatusCode> {
    app.communities.room_manager().follow(caller, room, true).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Stops following a thread, until the caller next writes or is mentioned there.
#[route(
    delete, path = "/v1/rooms/{r}/follow", tag = "threads",
    params(("r" = RoomId, Path)),
    responses(
        (status = 204, description = "The caller does not follow it"),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn unfollow_thread(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<StatusCode> {
    app.communities.room_manager().follow(caller, room, false).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Starts a post in a forum. A retry with the same `Idempotency-Key` returns the same post with 200.
#[route(
    post, path = "/v1/rooms/{r}/posts", tag = "threads",
    params(
        ("r" = RoomId, Path),
        ("Idempotency-Key" = Option<String>, Header, description = "The message's key, a UUID"),
    ),
    request_body = rest::CreatePost,
    responses(
        (status = 201, description = "Its thread", body = rest::Thread),
        (status = 200, description = "It was stored before", body = rest::Thread),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`archived`"),
        (status = 422, description = "`empty`, `too_long`"),
        (status = 429, description = "`slow_mode`, `rate_limited`"),
    )
)]
async fn create_post(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    headers: HeaderMap,
    ApiJson(request): ApiJson<rest::CreatePost>,
) -> ApiResult<(StatusCode, Json<rest::Thread>)> {
    let post =
        app.communities.room_manager().create_post(caller, room, key_of(&headers, app.now())?.0, request).await?;
    Ok((if post.created { StatusCode::CREATED } else { StatusCode::OK }, Json(post)))
}

/// The title to compare.
#[derive(Debug, Clone, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct SimilarQuery {
    /// The title as typed so far; its first 100 characters count.
    pub title: String,
}

/// Up to five posts of a forum whose titles share words with a new one, the most similar first.
#[route(
    get, path = "/v1/rooms/{r}/similar-posts", tag = "threads",
    params(("r" = RoomId, Path), SimilarQuery),
    responses(
        (status = 200, description = "The only page", body = Page<rest::ListedThread>),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 503, description = "`busy`, `unavailable`"),
    )
)]
async fn similar_posts(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<SimilarQuery>,
) -> ApiResult<Json<Page<rest::ListedThread>>> {
    Ok(shown((app.search.similar_posts(caller, room, &query.title).await?, None)))
}
