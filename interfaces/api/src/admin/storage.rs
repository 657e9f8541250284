//! `/v1/admin/storage`: disk usage by community, room and person.

use axum::{Json, extract::State};
use hubbub_app::{
    state::App,
    usage::{self, StorageReport},
};
use hubbub_protocol::error::Refusal;
use serde::Deserialize;

use crate::{
    error::ApiResult,
    extract::{query::ApiQuery, signed_in::Operator},
    routing::{Routes, route, routes},
};

const LIMIT_DEFAULT: usize = 20;
const LIMIT_MAX: usize = 1_000;

pub(super) fn routes() -> Routes {
    routes![storage]
}

/// How much to list.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct StorageQuery {
    /// Entries of each list, from 1 to 1,000; 20 by default.
    limit: Option<usize>,
}

/// The communities, rooms and people that take the most space. It reads all logs, which takes a while in a large store.
#[route(
    get, path = "/v1/admin/storage", tag = "admin", params(StorageQuery),
    responses((status = 200, description = "The sizes", body = StorageReport))
)]
async fn storage(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<StorageQuery>,
) -> ApiResult<Json<StorageReport>> {
    let limit = query.limit.unwrap_or(LIMIT_DEFAULT);
    if !(1..=LIMIT_MAX).contains(&limit) {
        return Err(Refusal::field("limit", format!("`limit` must be from 1 to {LIMIT_MAX}")).into());
    }
    // The semaphore is never closed.
    let _turn = app.personal_data.acquire().await;
    Ok(Json(usage::report(app.store(), app.placement.shard_bits(), limit).await?))
}
