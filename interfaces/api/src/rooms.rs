//! Rooms, and the members of rooms that have their own member list.

pub mod overwrites;
mod retention;
pub mod threads;

use std::{fmt, str::FromStr};

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    rest::{self, limit_of},
    room::Room,
};

use crate::{
    communities::{MemberQuery, user_of},
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page, paginate},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(crate) fn routes() -> Routes {
    routes![list, get, members, dms, create, update, delete, add_member, remove_member, explain, create_dm]
        .merge(overwrites::routes())
        .merge(retention::routes())
        .merge(threads::routes())
}

/// Creates a room.
#[route(
    post, path = "/v1/communities/{c}/rooms", tag = "rooms", params(("c" = CommunityId, Path)),
    operation_id = "create_room",
    request_body = rest::CreateRoom,
    responses(
        (status = 201, description = "The room", body = Room),
        (status = 409, description = "`conflict`"),
    )
)]
async fn create(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(request): ApiJson<rest::CreateRoom>,
) -> ApiResult<(StatusCode, Json<Room>)> {
    Ok((StatusCode::CREATED, Json(app.communities.room_manager().create_room(caller, id, request).await?)))
}

/// The rooms of a community that the caller may see, excluding threads.
#[route(
    get, path = "/v1/communities/{c}/rooms", tag = "rooms", params(("c" = CommunityId, Path), PageQuery),
    operation_id = "list_rooms",
    responses((status = 200, description = "A page of rooms, by position", body = rest::Page<Room>))
)]
async fn list(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<Room>>> {
    let rooms = app.communities.room_manager().rooms(caller, id).await?;
    Ok(Json(paginate(rooms, &query, |room| Cursor(room.position, room.id))?))
}

/// A room's position in its community's list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Cursor(i64, RoomId);

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.0, self.1)
    }
}

impl FromStr for Cursor {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (position, room) = text.split_once('.').ok_or(())?;
        Ok(Self(position.parse().map_err(|_| ())?, room.parse().map_err(|_| ())?))
    }
}

/// A room.
#[route(
    get, path = "/v1/rooms/{r}", tag = "rooms", params(("r" = RoomId, Path)),
    operation_id = "get_room",
    responses(
        (status = 200, description = "The room", body = Room),
        (status = 403, description = "`not_member`"),
    )
)]
async fn get(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<Json<Room>> {
    Ok(Json(app.communities.room_manager().room(caller, room).await?))
}

/// Changes a room's settings.
#[route(
    patch, path = "/v1/rooms/{r}", tag = "rooms", params(("r" = RoomId, Path)), request_body = rest::UpdateRoom,
    operation_id = "update_room",
    responses(
        (status = 200, description = "The room", body = Room),
        (status = 409, description = "`conflict`"),
    )
)]
async fn update(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiJson(change): ApiJson<rest::UpdateRoom>,
) -> ApiResult<Json<Room>> {
    Ok(Json(app.communities.room_manager().update_room(caller, room, change).await?))
}

/// Deletes a room and its threads.
#[route(
    delete, path = "/v1/rooms/{r}", tag = "rooms", params(("r" = RoomId, Path)),
    operation_id = "delete_room",
    responses((status = 204, description = "Deleted"))
)]
async fn delete(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
) -> ApiResult<StatusCode> {
    app.communities.room_manager().delete_room(caller, room).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Members of a room, by id; with `q`, those to suggest for a mention.
#[route(
    get, path = "/v1/rooms/{r}/members", tag = "rooms", params(("r" = RoomId, Path), MemberQuery),
    operation_id = "list_room_members",
    responses((status = 200, description = "A page of members", body = rest::Page<rest::Member>))
)]
async fn members(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<MemberQuery>,
) -> ApiResult<Json<rest::Page<rest::Member>>> {
    let limit = limit_of(query.limit)?;
    let after = query.after()?;
    let members =
        app.communities.members().room_members(caller, room, after, limit + 1, query.q.as_deref()).await?;
    Ok(Json(page(members, limit, |member| member.user.id)))
}

/// Adds a member to a room that has its own member list.
#[route(
    put, path = "/v1/rooms/{r}/members/{user}", tag = "rooms",
    params(("r" = RoomId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    responses(
        (status = 204, description = "A member now"),
        (status = 400, description = "`bad_request`: the room has no members of its own"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn add_member(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, user)): ApiPath<(RoomId, String)>,
) -> ApiResult<StatusCode> {
    let user = user_of(&user, caller.user)?;
    app.communities.members().add_room_member(caller, room, user).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes a member from a room that has its own member list; `@me` leaves the room.
#[route(
    delete, path = "/v1/rooms/{r}/members/{user}", tag = "rooms",
    operation_id = "remove_room_member",
    params(("r" = RoomId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    responses((status = 204, description = "No member any more"))
)]
async fn remove_member(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, user)): ApiPath<(RoomId, String)>,
) -> ApiResult<StatusCode> {
    let user = user_of(&user, caller.user)?;
    app.communities.members().remove_room_member(caller, room, user).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// What a user may do in a room, and why.
#[route(
    get, path = "/v1/rooms/{r}/permissions/{user}/explain", tag = "rooms",
    params(("r" = RoomId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    responses((status = 200, description = "The permissions and where they come from", body = rest::Explained))
)]
async fn explain(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, user)): ApiPath<(RoomId, String)>,
) -> ApiResult<Json<rest::Explained>> {
    let user: UserId = user_of(&user, caller.user)?;
    Ok(Json(app.communities.roles().explain(caller, room, user).await?))
}

/// Starts a conversation, or returns the existing one between two people.
#[route(
    post, path = "/v1/dms", tag = "rooms", request_body = rest::CreateDm,
    responses(
        (status = 201, description = "The conversation", body = Room),
        (status = 404, description = "`not_found`: one shares nothing with one of them"),
    )
)]
async fn create_dm(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiJson(request): ApiJson<rest::CreateDm>,
) -> ApiResult<(StatusCode, Json<Room>)> {
    Ok((
        StatusCode::CREATED,
        Json(app.communities.conversations().create_conversation(caller, request.users, request.name).await?),
    ))
}

/// The caller's conversations.
#[route(
    get, path = "/v1/dms", tag = "rooms",
    params(PageQuery),
    responses((status = 200, description = "A page of conversations", body = rest::Page<Room>))
)]
async fn dms(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<rest::Page<Room>>> {
    Ok(Json(paginate(app.communities.conversations().dms(caller).await?, &query, |room| room.id)?))
}
