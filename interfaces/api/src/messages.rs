//! Messages: history, sending, changing, reactions, pins, threads.

mod bulk;
pub mod events;
pub mod forwards;
mod key;
pub mod link_previews;
pub mod polls;
pub mod search;

use axum::{
    Json,
    extract::State,
    http::{HeaderMap, StatusCode},
};
use hubbub_actors::room::{NewPost, request::PostExtras};
use hubbub_app::state::App;
use hubbub_protocol::{
    emoji::Emoji,
    error::Refusal,
    ids::{RoomId, Seq},
    message::Message,
    op::Page,
    rest::{self, limit_of},
};
use serde::Deserialize;

pub(crate) use self::key::key_of;
use crate::{
    communities::ReasonQuery,
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        path::ApiPath,
        query::{ApiQuery, PageQuery, paginate, paginate_by_arrival},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(crate) fn routes() -> Routes {
    routes![history, post, message, edit, delete, edits, react, unreact, reactors, pins, pin, unpin, thread]
        .merge(bulk::routes())
        .merge(events::routes())
        .merge(forwards::routes())
        .merge(link_previews::routes())
        .merge(polls::routes())
        .merge(search::routes())
}

/// The query of history; at most one of `before`, `after` and `around`.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct HistoryQuery {
    /// Messages before this seq.
    pub before: Option<u64>,
    /// Messages after this seq.
    pub after: Option<u64>,
    /// Messages around this seq.
    pub around: Option<u64>,
    /// How many, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
}

fn page_of(query: &HistoryQuery) -> Result<Page, Refusal> {
    match (query.before, query.after, query.around) {
        (None, None, None) => Ok(Page::Newest),
        (Some(seq), None, None) => Ok(Page::Before(Seq(seq))),
        (None, Some(seq), None) => Ok(Page::After(Seq(seq))),
        (None, None, Some(seq)) => Ok(Page::Around(Seq(seq))),
        (Some(_), ..) => Err(Refusal::field("before", "only one of `before`, `after` and `around` may be given")),
        (None, ..) => Err(Refusal::field("around", "only one of `before`, `after` and `around` may be given")),
    }
}

/// A page of messages.
#[route(
    get, path = "/v1/rooms/{r}/messages", tag = "messages", params(("r" = RoomId, Path), HistoryQuery),
    responses(
        (status = 200, description = "Messages in seq order", body = rest::History),
        (status = 403, description = "`not_member`, `forbidden`"),
    )
)]
async fn history(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<HistoryQuery>,
) -> ApiResult<Json<rest::History>> {
    let (page, limit) = (page_of(&query)?, limit_of(query.limit)?);
    Ok(Json(app.hub.rooms().history(caller, room, page, limit).await?))
}

/// Sends a message. A retry with the same `Idempotency-Key` returns the original message with 200.
#[route(
    post, path = "/v1/rooms/{r}/messages", tag = "messages",
    params(("r" = RoomId, Path), ("Idempotency-Key" = Option<String>, Header, description = "The message's key, a UUID")),
    request_body = rest::PostMessage,
    responses(
        (status = 201, description = "Stored", body = Message),
        (status = 200, description = "It was stored before", body = Message),
        (status = 403, description = "`not_member`, `forbidden`"),
        (status = 409, description = "`archived`, `file_not_ready`"),
        (status = 413, description = "`quota_exceeded`"),
        (status = 422, description = "`empty`, `too_long`, `file_rejected`"),
        (status = 429, description = "`slow_mode`, `rate_limited`"),
    )
)]
async fn post(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    headers: HeaderMap,
    ApiJson(request): ApiJson<rest::PostMessage>,
) -> ApiResult<(StatusCode, Json<Message>)> {
    let (key, retry) = key_of(&headers, app.clock.now())?;
    let rest::PostMessage { text, reply_to, files, poll, also_to_room } = request;
    let extras = PostExtras { poll, also_to_room, ..PostExtras::default() }.if_any();
    let post = NewPost { key, text, reply_to, files, retry, extras };
    let (message, was_there) = app.hub.rooms().post_and_show(caller, room, post).await?;
    let status = if was_there { StatusCode::OK } else { StatusCode::CREATED };
    Ok((status, Json(message)))
}

/// One message.
#[route(
    get, path = "/v1/rooms/{r}/messages/{seq}", tag = "messages", params(("r" = RoomId, Path), ("seq" = u64, Path)),
    responses((status = 200, description = "The message as it stands", body = Message))
)]
async fn message(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
) -> ApiResult<Json<Message>> {
    Ok(Json(app.hub.rooms().linked_message(caller, room, Seq(seq)).await?))
}

/// Edits the text of the caller's message.
#[route(
    patch, path = "/v1/rooms/{r}/messages/{seq}", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = u64, Path)), request_body = rest::EditMessage,
    responses(
        (status = 200, description = "The message as it stands", body = Message),
        (status = 403, description = "`not_author`, `forbidden`"),
        (status = 422, description = "`empty`, `too_long`"),
    )
)]
async fn edit(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
    ApiJson(request): ApiJson<rest::EditMessage>,
) -> ApiResult<Json<Message>> {
    Ok(Json(app.hub.rooms().edit_and_show(caller, room, Seq(seq), request.text).await?))
}

/// Deletes a message: the caller's own, or anyone's if the caller has permission.
#[route(
    delete, path = "/v1/rooms/{r}/messages/{seq}", tag = "messages",
    operation_id = "delete_message",
    params(("r" = RoomId, Path), ("seq" = u64, Path), ReasonQuery),
    responses((status = 204, description = "Deleted; its place stays"))
)]
async fn delete(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.hub.rooms().delete(caller, room, Seq(seq), query.checked()?).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// A message's edit history, oldest first.
#[route(
    get, path = "/v1/rooms/{r}/messages/{seq}/edits", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = u64, Path), PageQuery),
    responses((status = 200, description = "A page of texts; 100 are told", body = rest::Page<rest::Edit>))
)]
async fn edits(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<rest::Edit>>> {
    Ok(Json(paginate(app.hub.rooms().edits(caller, room, Seq(seq)).await?, &query, |edit| edit.seq.0)?))
}

/// Reacts with an emoji.
#[route(
    put, path = "/v1/rooms/{r}/messages/{seq}/reactions/{emoji}", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = u64, Path), ("emoji" = String, Path, description = "An emoji or `:name:`")),
    responses(
        (status = 204, description = "Reacted"),
        (status = 409, description = "`too_many_reactions`"),
        (status = 422, description = "`blocked_by_automod`"),
    )
)]
async fn react(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq, emoji)): ApiPath<(RoomId, u64, String)>,
) -> ApiResult<StatusCode> {
    app.hub.rooms().react(caller, room, Seq(seq), Emoji::parse(&emoji)?).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes a reaction.
#[route(
    delete, path = "/v1/rooms/{r}/messages/{seq}/reactions/{emoji}", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = u64, Path), ("emoji" = String, Path, description = "An emoji or `:name:`")),
    responses((status = 204, description = "Taken back"))
)]
async fn unreact(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq, emoji)): ApiPath<(RoomId, u64, String)>,
) -> ApiResult<StatusCode> {
    app.hub.rooms().unreact(caller, room, Seq(seq), Emoji::parse(&emoji)?).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Who reacted with an emoji, first to last.
#[route(
    get, path = "/v1/rooms/{r}/messages/{seq}/reactions/{emoji}", tag = "messages",
    params(
        ("r" = RoomId, Path), ("seq" = u64, Path), ("emoji" = String, Path, description = "An emoji or `:name:`"), PageQuery
    ),
    responses((status = 200, description = "A page of users", body = rest::Page<rest::User>))
)]
async fn reactors(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq, emoji)): ApiPath<(RoomId, u64, String)>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<rest::User>>> {
    let users = app.hub.rooms().reactors(caller, room, Seq(seq), &Emoji::parse(&emoji)?).await?;
    let rest::Page { items: users, next } = paginate_by_arrival(users, &query, |user| *user)?;
    let items = app.hub.metadata_cache().user_briefs(caller.user, &users).await?;
    Ok(Json(rest::Page { items, next }))
}

/// The pinned messages of a room, oldest pin first.
#[route(
    get, path = "/v1/rooms/{r}/pins", tag = "messages", params(("r" = RoomId, Path), PageQuery),
    responses((status = 200, description = "A page of pinned messages", body = rest::Page<Message>))
)]
async fn pins(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<Message>>> {
    Ok(Json(paginate_by_arrival(app.hub.rooms().pins(caller, room).await?, &query, |message| message.seq.0)?))
}

/// Pins a message.
#[route(
    put, path = "/v1/rooms/{r}/pins/{seq}", tag = "messages", params(("r" = RoomId, Path), ("seq" = u64, Path)),
    responses(
        (status = 204, description = "Pinned"),
        (status = 409, description = "`too_many_pins`"),
    )
)]
async fn pin(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
) -> ApiResult<StatusCode> {
    app.hub.rooms().pin(caller, room, Seq(seq)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Unpins a message.
#[route(
    delete, path = "/v1/rooms/{r}/pins/{seq}", tag = "messages", params(("r" = RoomId, Path), ("seq" = u64, Path)),
    responses((status = 204, description = "Unpinned"))
)]
async fn unpin(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
) -> ApiResult<StatusCode> {
    app.hub.rooms().unpin(caller, room, Seq(seq)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Creates a message's thread, or returns the existing one.
#[route(
    post, path = "/v1/rooms/{r}/messages/{seq}/thread", tag = "messages",
    params(("r" = RoomId, Path), ("seq" = u64, Path)), request_body = rest::CreateThread,
    responses(
        (status = 201, description = "Begun", body = rest::Thread),
        (status = 200, description = "It was there", body = rest::Thread),
        (status = 422, description = "`blocked_by_automod`"),
    )
)]
async fn thread(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, seq)): ApiPath<(RoomId, u64)>,
    MaybeJson(request): MaybeJson<rest::CreateThread>,
) -> ApiResult<(StatusCode, Json<rest::Thread>)> {
    let title = request.title.map(|text| hubbub_protocol::names::checked("title", text)).transpose()?;
    let thread = app.hub.rooms().thread(caller, room, Seq(seq), title).await?;
    let status = if thread.created { StatusCode::CREATED } else { StatusCode::OK };
    Ok((status, Json(thread)))
}
