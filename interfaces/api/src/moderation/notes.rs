//! Notes, warnings and a member's history.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, EntryId},
    rest::{self, Page},
};

use crate::{
    communities::{ReasonQuery, user_of},
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![member_history, add_note, warn_member, delete_note, list_warnings, acknowledge_warning]
}

/// The notes, warnings and sanctions of a present or former member, newest first.
#[route(
    get, path = "/v1/communities/{c}/members/{user}/history", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`"), PageQuery),
    responses((status = 200, description = "A page of the history", body = Page<rest::MemberRecord>))
)]
async fn member_history(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::MemberRecord>>> {
    let (user, limit) = (user_of(&user, caller.user)?, query.limit()?);
    let found = app.communities.moderation().member_history(caller, id, user, query.after()?, limit + 1).await?;
    Ok(Json(page(found, limit, |record| record.id)))
}

/// Adds a note that only other moderators see.
#[route(
    post, path = "/v1/communities/{c}/members/{user}/notes", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    request_body = rest::CreateNote,
    responses(
        (status = 201, description = "The note", body = rest::MemberRecord),
        (status = 409, description = "`conflict`"),
    )
)]
async fn add_note(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiJson(request): ApiJson<rest::CreateNote>,
) -> ApiResult<(StatusCode, Json<rest::MemberRecord>)> {
    let (action, user) = (ReasonQuery::default().action(caller, id)?, user_of(&user, caller.user)?);
    Ok((
        StatusCode::CREATED,
        Json(app.communities.moderation().add_note(&action, user, &request.text, false).await?),
    ))
}

/// Warns a member without revealing the moderator.
#[route(
    post, path = "/v1/communities/{c}/members/{user}/warnings", tag = "moderation",
    params(("c" = CommunityId, Path), ("user" = String, Path, description = "A user's id, or `@me`")),
    request_body = rest::CreateNote,
    responses(
        (status = 201, description = "The warning", body = rest::MemberRecord),
        (status = 409, description = "`conflict`"),
    )
)]
async fn warn_member(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user)): ApiPath<(CommunityId, String)>,
    ApiJson(request): ApiJson<rest::CreateNote>,
) -> ApiResult<(StatusCode, Json<rest::MemberRecord>)> {
    let (action, user) = (ReasonQuery::default().action(caller, id)?, user_of(&user, caller.user)?);
    Ok((
        StatusCode::CREATED,
        Json(app.communities.moderation().add_note(&action, user, &request.text, true).await?),
    ))
}

/// Deletes a note or a warning.
#[route(
    delete, path = "/v1/communities/{c}/members/{user}/notes/{id}", tag = "moderation",
    params(
        ("c" = CommunityId, Path),
        ("user" = String, Path, description = "A user's id, or `@me`"),
        ("id" = EntryId, Path),
        ReasonQuery,
    ),
    responses((status = 204, description = "Deleted"))
)]
async fn delete_note(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, user, note)): ApiPath<(CommunityId, String, EntryId)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities
        .moderation()
        .delete_note(&query.action(caller, id)?, user_of(&user, caller.user)?, note)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The warnings that the caller has not acknowledged, oldest first.
#[route(
    get, path = "/v1/users/@me/warnings", tag = "moderation",
    params(PageQuery),
    responses((status = 200, description = "A page of warnings", body = Page<rest::Warning>))
)]
async fn list_warnings(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::Warning>>> {
    let limit = query.limit()?;
    let found = app.communities.moderation().warnings(caller, query.after()?, limit + 1).await?;
    Ok(Json(page(found, limit, |warning| warning.id)))
}

/// Records that the caller has read a warning.
#[route(
    post, path = "/v1/users/@me/warnings/{id}/acknowledge", tag = "moderation",
    params(("id" = EntryId, Path)),
    responses((status = 204, description = "Acknowledged"))
)]
async fn acknowledge_warning(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<EntryId>,
) -> ApiResult<StatusCode> {
    app.communities.moderation().acknowledge_warning(caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}
