//! File uploads and metadata.

pub mod downloads;
pub mod rules;

use axum::{
    Json,
    body::Body,
    extract::State,
    http::{HeaderMap, StatusCode, header},
};
use futures_util::{StreamExt, TryStreamExt};
use hubbub_app::state::App;
use hubbub_media::files::shown;
use hubbub_protocol::{
    attachment::FileState,
    ids::FileId,
    rest::{self, Page},
};
use hubbub_storage::files::FileFilter;
use serde::Deserialize;

use crate::{
    error::ApiResult,
    extract::{
        body::ApiJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery, page},
        signed_in::SignedIn,
    },
    routing::{Routes, route, routes},
};

pub(crate) fn routes() -> Routes {
    routes![
        create_file,
        upload_part,
        resume_upload,
        complete_upload,
        describe_file,
        delete_file,
        file_info,
        own_files,
        own_file_usage
    ]
    .merge(downloads::routes())
    .merge(rules::routes())
}

/// Begins an upload, and says where to send the bytes.
#[route(
    post, path = "/v1/files", tag = "files", request_body = rest::CreateFile,
    responses(
        (status = 201, description = "The slot", body = rest::UploadSlot),
        (status = 403, description = "`forbidden`, `not_member`"),
        (status = 404, description = "`not_found`"),
        (status = 409, description = "`conflict`: the cluster has no place for files"),
        (status = 413, description = "`too_large`, `quota_exceeded`"),
        (status = 503, description = "`unavailable`, `file_storage_failed`: the file storage is full or cannot be used"),
    )
)]
async fn create_file(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiJson(request): ApiJson<rest::CreateFile>,
) -> ApiResult<(StatusCode, Json<rest::UploadSlot>)> {
    Ok((StatusCode::CREATED, Json(app.files.create(caller.user, request).await?)))
}

/// The signature of an upload.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct UploadQuery {
    /// The signature from the upload slot.
    #[serde(default)]
    signature: String,
}

/// Receives a file or a part, for uploads that do not go to a bucket. The slot provides the full URL.
#[route(
    put, path = "/v1/files/{id}/parts/{number}", tag = "files", security(()),
    params(("id" = FileId, Path), ("number" = u64, Path), UploadQuery),
    request_body(content = Vec<u8>, content_type = "application/octet-stream"),
    responses(
        (status = 200, description = "They are on disk"),
        (status = 400, description = "`bad_request`: fewer bytes than announced"),
        (status = 403, description = "`forbidden`: the signature is wrong or has expired"),
        (status = 409, description = "`conflict`: the upload is over"),
        (status = 413, description = "`too_large`: more bytes than announced"),
        (status = 503, description = "`busy`, `unavailable`, `file_storage_failed`"),
    )
)]
async fn upload_part(
    State(app): State<App>,
    ApiPath(part): ApiPath<(FileId, u64)>,
    ApiQuery(query): ApiQuery<UploadQuery>,
    headers: HeaderMap,
    body: Body,
) -> ApiResult<StatusCode> {
    let content_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let bytes = body.into_data_stream().map_err(std::io::Error::other).boxed();
    app.files.receive(part, content_type, &query.signature, bytes).await?;
    // Matches the status that S3 returns.
    Ok(StatusCode::OK)
}

/// New upload URLs for the missing parts of an unfinished upload.
#[route(
    get, path = "/v1/files/{id}/upload", tag = "files", params(("id" = FileId, Path)),
    responses(
        (status = 200, description = "The slot", body = rest::UploadSlot),
        (status = 409, description = "`conflict`: the upload is over"),
        (status = 503, description = "`unavailable`, `file_storage_failed`: why the file storage takes no uploads"),
    )
)]
async fn resume_upload(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<FileId>,
) -> ApiResult<Json<rest::UploadSlot>> {
    Ok(Json(app.files.resume(caller.user, id).await?))
}

/// Completes an upload, and waits up to 20 s for the file to be ready. It is safe to retry.
#[route(
    post, path = "/v1/files/{id}/complete", tag = "files", params(("id" = FileId, Path)),
    responses(
        (status = 200, description = "It is ready", body = rest::File),
        (status = 202, description = "The node goes on with it; unless it is `checking`, it can be sent", body = rest::File),
        (status = 409, description = "`conflict`: bytes are missing"),
        (status = 422, description = "`file_rejected`"),
        (status = 503, description = "`unavailable`, `file_storage_failed`"),
    )
)]
async fn complete_upload(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<FileId>,
) -> ApiResult<(StatusCode, Json<rest::File>)> {
    let file = app.files.complete(caller.user, id).await?;
    Ok((if file.state().is_ready() { StatusCode::OK } else { StatusCode::ACCEPTED }, Json(shown(&file))))
}

/// A file's name, type and state.
#[route(
    get, path = "/v1/files/{id}/info", tag = "files", params(("id" = FileId, Path)),
    responses((status = 200, description = "The file", body = rest::File))
)]
async fn file_info(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<FileId>,
) -> ApiResult<Json<rest::File>> {
    Ok(Json(shown(&app.files.known_to(caller.user, id).await?)))
}

/// Describes one of the caller's files. Messages that have been sent keep the description that they were sent with.
#[route(
    patch, path = "/v1/files/{id}", tag = "files", params(("id" = FileId, Path)), request_body = rest::UpdateFile,
    responses((status = 200, description = "The file", body = rest::File))
)]
async fn describe_file(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<FileId>,
    ApiJson(request): ApiJson<rest::UpdateFile>,
) -> ApiResult<Json<rest::File>> {
    Ok(Json(shown(&app.files.describe(caller.user, id, request.description).await?)))
}

/// Cancels an upload, or deletes one of the caller's files and removes it from all messages.
#[route(
    delete, path = "/v1/files/{id}", tag = "files", params(("id" = FileId, Path)),
    responses((status = 204, description = "It is deleted"))
)]
async fn delete_file(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<FileId>,
) -> ApiResult<StatusCode> {
    app.files.remove(Some(caller.user), id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The caller's ready files, oldest first.
#[route(
    get, path = "/v1/users/@me/files", tag = "files", params(PageQuery),
    responses((status = 200, description = "A page of files", body = Page<rest::File>))
)]
async fn own_files(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::File>>> {
    let own = FileFilter { owner: Some(caller.user), state: Some(FileState::Ready), ..FileFilter::default() };
    Ok(Json(page_of_files(&app, &own, &query).await?))
}

pub(crate) async fn page_of_files(
    app: &App,
    filter: &FileFilter,
    query: &PageQuery,
) -> ApiResult<Page<rest::File>> {
    let limit = query.limit()?;
    let found = app.store().list_files(filter, query.after()?, limit + 1).await?;
    Ok(page(found.iter().map(shown).collect(), limit, |file| file.id))
}

/// The storage used by the caller's files.
#[route(
    get, path = "/v1/users/@me/file-usage", tag = "files",
    responses((status = 200, description = "The usage and the limits", body = rest::FileUsage))
)]
async fn own_file_usage(State(app): State<App>, SignedIn(caller): SignedIn) -> ApiResult<Json<rest::FileUsage>> {
    Ok(Json(app.files.usage_of_user(caller.user).await?))
}
