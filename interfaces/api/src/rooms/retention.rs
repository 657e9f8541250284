//! Previews of what a retention would remove.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, RoomId},
    rest::RetentionPreview,
};
use serde::Deserialize;

use crate::{
    error::ApiResult,
    extract::{path::ApiPath, query::ApiQuery, signed_in::SignedIn},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![preview_room_retention, preview_community_retention]
}

/// The retention to try.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct RetentionQuery {
    /// The value of `retention_days`.
    days: u32,
}

/// What `retention_days` would remove from a room and its threads now. Nothing is changed.
#[route(
    get, path = "/v1/rooms/{r}/retention", tag = "rooms", params(("r" = RoomId, Path), RetentionQuery),
    responses((status = 200, description = "The counts", body = RetentionPreview))
)]
async fn preview_room_retention(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(room): ApiPath<RoomId>,
    ApiQuery(RetentionQuery { days }): ApiQuery<RetentionQuery>,
) -> ApiResult<Json<RetentionPreview>> {
    Ok(Json(app.communities.retention().preview_room(caller, room, days).await?))
}

/// What `retention_days` would remove now from the community's rooms that have none of their own. Nothing is changed.
#[route(
    get, path = "/v1/communities/{c}/retention", tag = "communities", params(("c" = CommunityId, Path), RetentionQuery),
    responses((status = 200, description = "The counts", body = RetentionPreview))
)]
async fn preview_community_retention(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(community): ApiPath<CommunityId>,
    ApiQuery(RetentionQuery { days }): ApiQuery<RetentionQuery>,
) -> ApiResult<Json<RetentionPreview>> {
    Ok(Json(app.communities.retention().preview_community(caller, community, days).await?))
}
