//! Overwrites of rooms, and categories with theirs.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, SubjectId},
    rest::{self, Page},
    roles::{Category, Overwrite},
};

use crate::{
    communities::ReasonQuery,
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
    routes![
        list_overwrites,
        copy_overwrites,
        get_overwrite,
        set_overwrite,
        delete_overwrite,
        list_categories,
        create_category,
        delete_category,
        set_category_overwrite,
        delete_category_overwrite
    ]
}

/// The overwrites of a room, by id.
#[route(
    get, path = "/v1/rooms/{r}/overwrites", tag = "roles",
    params(("r" = RoomId, Path), PageQuery),
    responses((status = 200, description = "A page of overwrites", body = Page<Overwrite>))
)]
async fn list_overwrites(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<Overwrite>>> {
    Ok(Json(paginate(app.communities.roles().overwrites(caller, room).await?, &query, |overwrite| overwrite.id)?))
}

/// The overwrite of a role or member in a room.
#[route(
    get, path = "/v1/rooms/{r}/overwrites/{subject}", tag = "roles",
    params(("r" = RoomId, Path), ("subject" = SubjectId, Path)),
    responses((status = 200, description = "The overwrite", body = Overwrite))
)]
async fn get_overwrite(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, subject)): ApiPath<(RoomId, SubjectId)>,
) -> ApiResult<Json<Overwrite>> {
    let overwrites = app.communities.roles().overwrites(caller, room).await?;
    Ok(Json(*Overwrite::find(&overwrites, subject).ok_or_else(|| Refusal::not_found("overwrite"))?))
}

/// Sets what a role or member gains and loses in a room.
#[route(
    put, path = "/v1/rooms/{r}/overwrites/{subject}", tag = "roles",
    params(("r" = RoomId, Path), ("subject" = SubjectId, Path), ReasonQuery),
    request_body = rest::SetOverwrite,
    responses(
        (status = 204, description = "Stored"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn set_overwrite(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, subject)): ApiPath<(RoomId, SubjectId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::SetOverwrite>,
) -> ApiResult<StatusCode> {
    app.communities.roles().set_overwrite(caller, room, subject, request, query.checked()?).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes the overwrite of a role or member in a room.
#[route(
    delete, path = "/v1/rooms/{r}/overwrites/{subject}", tag = "roles",
    params(("r" = RoomId, Path), ("subject" = SubjectId, Path), ReasonQuery),
    responses((status = 204, description = "Removed"))
)]
async fn delete_overwrite(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((room, subject)): ApiPath<(RoomId, SubjectId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities
        .roles()
        .set_overwrite(caller, room, subject, rest::SetOverwrite::default(), query.checked()?)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Replaces a room's overwrites with those of its category.
#[route(
    post, path = "/v1/rooms/{r}/overwrites/copy", tag = "roles",
    params(("r" = RoomId, Path), ReasonQuery),
    responses(
        (status = 204, description = "The room follows its category"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn copy_overwrites(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities.roles().copy_overwrites(caller, room, query.checked()?).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The categories of a community, by name.
#[route(
    get, path = "/v1/communities/{c}/categories", tag = "roles",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of categories", body = Page<Category>))
)]
async fn list_categories(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<Category>>> {
    Ok(Json(paginate(app.communities.room_manager().categories(caller, id).await?, &query, |category| {
        category.name.clone()
    })?))
}

/// Creates a category.
#[route(
    post, path = "/v1/communities/{c}/categories", tag = "roles",
    params(("c" = CommunityId, Path), ReasonQuery),
    request_body = rest::CreateCategory,
    responses(
        (status = 201, description = "The category", body = Category),
        (status = 409, description = "`conflict`"),
    )
)]
async fn create_category(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::CreateCategory>,
) -> ApiResult<(StatusCode, Json<Category>)> {
    Ok((
        StatusCode::CREATED,
        Json(
            app.communities
                .room_manager()
                .create_category(&query.action(caller, id)?, request.name, request.visible_to.as_deref())
                .await?,
        ),
    ))
}

/// Deletes a category that has no rooms.
#[route(
    delete, path = "/v1/communities/{c}/categories/{name}", tag = "roles",
    params(("c" = CommunityId, Path), ("name" = String, Path), ReasonQuery),
    responses(
        (status = 204, description = "Deleted"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn delete_category(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, name)): ApiPath<(CommunityId, String)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities.room_manager().delete_category(&query.action(caller, id)?, &name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Sets an overwrite in a category and in the rooms that follow it.
#[route(
    put, path = "/v1/communities/{c}/categories/{name}/overwrites/{subject}", tag = "roles",
    params(("c" = CommunityId, Path), ("name" = String, Path), ("subject" = SubjectId, Path), ReasonQuery),
    request_body = rest::SetOverwrite,
    responses(
        (status = 204, description = "Stored"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn set_category_overwrite(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, name, subject)): ApiPath<(CommunityId, String, SubjectId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(request): ApiJson<rest::SetOverwrite>,
) -> ApiResult<StatusCode> {
    app.communities
        .room_manager()
        .set_category_overwrite(&query.action(caller, id)?, &name, subject, request)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes an overwrite from a category and from the rooms that follow it.
#[route(
    delete, path = "/v1/communities/{c}/categories/{name}/overwrites/{subject}", tag = "roles",
    params(("c" = CommunityId, Path), ("name" = String, Path), ("subject" = SubjectId, Path), ReasonQuery),
    responses((status = 204, description = "Removed"))
)]
async fn delete_category_overwrite(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, name, subject)): ApiPath<(CommunityId, String, SubjectId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities
        .room_manager()
        .set_category_overwrite(&query.action(caller, id)?, &name, subject, rest::SetOverwrite::default())
        .await?;
    Ok(StatusCode::NO_CONTENT)
}
