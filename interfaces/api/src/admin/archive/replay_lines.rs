//! Routes with which a replay checks an archive's lines and records the ones it has sent.
//!
//! Bodies are JSON lines, like archives, and a batch may exceed the usual body limit.

use std::sync::Arc;

use axum::{
    Json,
    body::{Body, to_bytes},
    extract::State,
    http::StatusCode,
};
use hubbub_app::state::App;
use hubbub_archive::import::{
    importer::Importer,
    replay_lines::{ReplayAnswer, ReplayLine, SentLine},
};
use hubbub_protocol::error::Refusal;
use serde::de::DeserializeOwned;

use super::streaming::ImportQuery;
use crate::{
    error::ApiResult,
    extract::{query::ApiQuery, signed_in::Operator},
    routing::{Routes, route, routes},
};

/// Maximum body size: an 8 MiB batch of lines, plus the longest line, plus their metadata.
const BODY_BYTES_MAX: usize = 32 * 1024 * 1024;

pub(super) fn routes() -> Routes {
    routes![known, sent]
}

async fn lines<T: DeserializeOwned>(body: Body) -> Result<Vec<T>, Refusal> {
    let wrong =
        |error: &dyn std::fmt::Display| Refusal::field("body", format!("the lines cannot be read: {error}"));
    let bytes = to_bytes(body, BODY_BYTES_MAX).await.map_err(|error| wrong(&error))?;
    let lines = serde_json::Deserializer::from_slice(&bytes).into_iter::<T>();
    lines.collect::<Result<_, _>>().map_err(|error| wrong(&error))
}

/// Reports which lines of an archive are new, and applies changes to the messages that are already stored. For
/// programs that send an archive's messages as clients.
#[route(
    post, path = "/v1/admin/import/known", tag = "admin", params(ImportQuery),
    request_body(content = String, content_type = "application/x-ndjson", description = "Lines, each with its number"),
    responses((status = 200, description = "What is to be sent, and what was done", body = ReplayAnswer))
)]
async fn known(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<ImportQuery>,
    body: Body,
) -> ApiResult<Json<ReplayAnswer>> {
    let requested: Vec<ReplayLine> = lines(body).await?;
    let _turn = Arc::clone(&app.importing).lock_owned().await;
    let importer = Importer::begin(app.hub.clone(), app.communities.clone(), &query.community).await?;
    Ok(Json(importer.check_lines(requested).await?))
}

/// Records where the messages of an archive's lines were stored, so that they are recognised later.
#[route(
    post, path = "/v1/admin/import/sent", tag = "admin", params(ImportQuery),
    request_body(content = String, content_type = "application/x-ndjson", description = "Lines, each with its place"),
    responses((status = 204, description = "Noted"))
)]
async fn sent(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<ImportQuery>,
    body: Body,
) -> ApiResult<StatusCode> {
    let sent: Vec<SentLine> = lines(body).await?;
    let _turn = Arc::clone(&app.importing).lock_owned().await;
    let importer = Importer::begin(app.hub.clone(), app.communities.clone(), &query.community).await?;
    importer.record_sent(sent).await?;
    Ok(StatusCode::NO_CONTENT)
}
