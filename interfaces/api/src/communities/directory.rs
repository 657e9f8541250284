//! The directory of communities that anyone may join.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_base::config::values::Registration;
use hubbub_protocol::{ids::RoomId, rest};
use serde::Deserialize;

use crate::{
    error::{ApiError, ApiResult},
    extract::{
        path::ApiPath,
        query::{ApiQuery, PageQuery},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![list_open_communities, preview_open_community]
}

/// The query of the directory.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct DirectoryQuery {
    /// Words that the name or the description must contain, ignoring case; at most 100 characters.
    pub q: Option<String>,
    /// How many items, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
    /// Where to continue: `next` from the previous page.
    pub cursor: Option<String>,
}

/// The communities that anyone may join, oldest first.
#[route(
    get, path = "/v1/directory", tag = "communities", params(DirectoryQuery),
    responses((status = 200, description = "A page of open communities", body = rest::Page<rest::OpenCommunity>))
)]
async fn list_open_communities(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(DirectoryQuery { q, limit, cursor }): ApiQuery<DirectoryQuery>,
) -> ApiResult<Json<rest::Page<rest::OpenCommunity>>> {
    let page = PageQuery { limit, cursor };
    let (limit, after) = (page.limit()?, page.after()?);
    Ok(Json(app.communities.open_communities(caller, q.unwrap_or_default(), after, limit).await?))
}

/// The open community that a link points to. No token is needed if registration is open.
#[route(
    get, path = "/v1/directory/{id}", tag = "communities",
    params(("id" = String, Path, description = "The id of a community, or of one of its rooms or threads")),
    responses(
        (status = 200, description = "The community", body = rest::Community),
        (status = 404, description = "`not_found`: unknown or private"),
    )
)]
async fn preview_open_community(
    State(app): State<App>,
    signed_in: Result<SignedIn, ApiError>,
    ApiPath(id): ApiPath<RoomId>,
) -> ApiResult<Json<rest::Community>> {
    // With open registration, a visitor could sign up and see it anyway. Otherwise even the name requires an
    // account.
    if app.auth.config().registration != Registration::Open {
        signed_in?;
    }
    Ok(Json(app.communities.preview(id).await?))
}
