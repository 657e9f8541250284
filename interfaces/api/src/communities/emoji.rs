//! The custom emoji of a community.

use axum::{Json, extract::State, http::StatusCode};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::CommunityId,
    rest::{self, Page},
};

use super::ReasonQuery;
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
    routes![list_emoji, create_emoji, delete_emoji]
}

/// The custom emoji, by name.
#[route(
    get, path = "/v1/communities/{c}/emoji", tag = "communities",
    params(("c" = CommunityId, Path), PageQuery),
    responses((status = 200, description = "A page of emoji", body = Page<rest::CustomEmoji>))
)]
async fn list_emoji(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::CustomEmoji>>> {
    Ok(Json(paginate(app.communities.emoji(caller, id).await?, &query, |emoji| emoji.name.clone())?))
}

/// Adds an emoji.
#[route(
    post, path = "/v1/communities/{c}/emoji", tag = "communities",
    params(("c" = CommunityId, Path), ReasonQuery),
    request_body = rest::CreateEmoji,
    responses(
        (status = 201, description = "The emoji", body = rest::CustomEmoji),
        (status = 409, description = "`conflict`"),
    )
)]
async fn create_emoji(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<CommunityId>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
    ApiJson(mut request): ApiJson<rest::CreateEmoji>,
) -> ApiResult<(StatusCode, Json<rest::CustomEmoji>)> {
    request.image.take_if(|id| id.is_empty());
    app.files.reference(caller.user, "image", &mut request.image, id.raw()).await?;
    Ok((StatusCode::CREATED, Json(app.communities.create_emoji(&query.action(caller, id)?, request).await?)))
}

/// Deletes an emoji.
#[route(
    delete, path = "/v1/communities/{c}/emoji/{name}", tag = "communities",
    params(("c" = CommunityId, Path), ("name" = String, Path), ReasonQuery),
    responses((status = 204, description = "It is deleted"))
)]
async fn delete_emoji(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath((id, name)): ApiPath<(CommunityId, String)>,
    ApiQuery(query): ApiQuery<ReasonQuery>,
) -> ApiResult<StatusCode> {
    app.communities.delete_emoji(&query.action(caller, id)?, &name).await?;
    Ok(StatusCode::NO_CONTENT)
}
