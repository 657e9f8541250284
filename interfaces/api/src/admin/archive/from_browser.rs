//! Browser imports: chunked upload, preview, then import. All steps must reach the same node.

use axum::{
    Json,
    body::Body,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use hubbub_app::{
    archive_files,
    import_upload::{ImportFile, ImportUpload, ReadImport},
    state::App,
};
use hubbub_archive::import::community;
use serde::Deserialize;

use crate::{
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        query::ApiQuery,
        signed_in::Operator,
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![import_upload, begin_import_upload, discard_import_upload, append_to_import_upload, read_import_upload]
}

/// Whether the caller expects an upload.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct OptionalQuery {
    /// Without an upload, answer 204 instead of 404.
    optional: Option<bool>,
}

/// The state of this node's upload.
#[route(
    get, path = "/v1/admin/import/upload", tag = "admin",
    params(OptionalQuery),
    responses(
        (status = 200, description = "The state of the upload", body = ImportUpload),
        (status = 204, description = "With `optional`: there is none"),
        (status = 404, description = "`not_found`"),
    )
)]
async fn import_upload(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<OptionalQuery>,
) -> ApiResult<Response> {
    match app.uploaded_export.state() {
        Err(_) if query.optional == Some(true) => Ok(StatusCode::NO_CONTENT.into_response()),
        state => Ok(Json(state?).into_response()),
    }
}

/// Begins the upload of an export in any known format, or continues that of the same file.
#[route(
    put, path = "/v1/admin/import/upload", tag = "admin",
    request_body = ImportFile,
    responses(
        (status = 200, description = "The state of the upload", body = ImportUpload),
        (status = 409, description = "`conflict`"),
    )
)]
async fn begin_import_upload(
    State(app): State<App>,
    _: Operator,
    ApiJson(file): ApiJson<ImportFile>,
) -> ApiResult<Json<ImportUpload>> {
    Ok(Json(app.uploaded_export.begin(file)?))
}

/// Deletes the upload. What has been imported stays.
#[route(
    delete, path = "/v1/admin/import/upload", tag = "admin",
    responses(
        (status = 204, description = "It is deleted"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn discard_import_upload(State(app): State<App>, _: Operator) -> ApiResult<StatusCode> {
    app.uploaded_export.discard()?;
    Ok(StatusCode::NO_CONTENT)
}

/// The position of a chunk.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct OffsetQuery {
    /// The upload's `received`.
    offset: u64,
}

/// Appends a chunk to the upload.
#[route(
    put, path = "/v1/admin/import/upload/content", tag = "admin",
    params(OffsetQuery),
    request_body(content = String, content_type = "application/octet-stream"),
    responses(
        (status = 200, description = "The state of the upload", body = ImportUpload),
        (status = 409, description = "`conflict`"),
    )
)]
async fn append_to_import_upload(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<OffsetQuery>,
    body: Body,
) -> ApiResult<Json<ImportUpload>> {
    Ok(Json(app.uploaded_export.append(query.offset, body.into_data_stream()).await?))
}

/// Reads the upload for a preview, and imports it if a community is named. The work goes on after the response.
#[route(
    post, path = "/v1/admin/import/upload/read", tag = "admin",
    request_body = ReadImport,
    responses(
        (status = 200, description = "The state of the upload", body = ImportUpload),
        (status = 404, description = "`not_found`"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn read_import_upload(
    State(app): State<App>,
    _: Operator,
    MaybeJson(request): MaybeJson<ReadImport>,
) -> ApiResult<Json<ImportUpload>> {
    if let Some(name) = &request.community {
        community::check(app.store(), name).await?;
    }
    Ok(Json(app.uploaded_export.read(
        request,
        app.hub.clone(),
        app.communities.clone(),
        archive_files::of(&app.files),
        app.importing.clone(),
    )?))
}
