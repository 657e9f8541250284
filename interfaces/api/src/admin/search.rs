//! `/v1/admin/search`: the search index of the responding node.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_search_service::SearchStatus;

use crate::{
    error::ApiResult,
    extract::signed_in::Operator,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![status, rebuild]
}

/// The status of this node's search index.
#[route(
    get, path = "/v1/admin/search", tag = "admin",
    responses((status = 200, description = "Its state", body = SearchStatus))
)]
async fn status(State(app): State<App>, _: Operator) -> Json<SearchStatus> {
    Json(app.search.status())
}

/// Discards this node's search index and rebuilds it in the background.
#[route(
    post, path = "/v1/admin/search/rebuild", tag = "admin",
    responses(
        (status = 200, description = "Begun; its state tells how far it is", body = SearchStatus),
        (status = 409, description = "`conflict`: the index is not open"),
    )
)]
async fn rebuild(State(app): State<App>, _: Operator) -> ApiResult<Json<SearchStatus>> {
    if !app.search.rebuild() {
        let message = "the index is not open: it is while the node serves, unless `search.enabled` is false";
        return Err(Refusal::new(ErrorCode::Conflict, message).into());
    }
    Ok(Json(app.search.status()))
}
