//! `/v1/admin/files`: all files of the installation.

use axum::{Json, extract::State};
use futures_util::future::try_join_all;
use hubbub_app::state::App;
use hubbub_media::files::{
    shown,
    sweeping::{RemoveUnused, RemovedFiles},
};
use hubbub_protocol::{
    attachment::FileState,
    ids::{FileId, UserId},
    rest::{self, Page},
};
use hubbub_storage::files::FileFilter;
use serde::{Deserialize, Serialize};

use crate::{
    error::ApiResult,
    extract::{
        body::MaybeJson,
        path::ApiPath,
        query::{ApiQuery, PageQuery},
        signed_in::Operator,
    },
    files::page_of_files,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![all_files, remove_unused_files, scan_file, remove_file]
}

/// Which files to list.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct FilesQuery {
    /// Only those in this state.
    state: Option<FileState>,
    /// Only those of this uploader.
    by: Option<UserId>,
    /// Only ready files that the file storage lacks. A page may then be empty although another follows.
    missing: Option<bool>,
}

/// All files, oldest first.
#[route(
    get, path = "/v1/admin/files", tag = "admin", params(FilesQuery, PageQuery),
    responses(
        (status = 200, description = "A page of files", body = Page<rest::File>),
        (status = 503, description = "`unavailable`, `file_storage_failed`"),
    )
)]
async fn all_files(
    State(app): State<App>,
    _: Operator,
    ApiQuery(params): ApiQuery<FilesQuery>,
    ApiQuery(query): ApiQuery<PageQuery>,
) -> ApiResult<Json<Page<rest::File>>> {
    let filter = FileFilter { owner: params.by, state: params.state, ..FileFilter::default() };
    let mut page = page_of_files(&app, &filter, &query).await?;
    if params.missing == Some(true) {
        let missing = try_join_all(page.items.iter().map(|file| app.files.is_missing(file.id))).await?;
        page.items = page.items.into_iter().zip(missing).filter_map(|(file, is)| is.then_some(file)).collect();
    }
    Ok(Json(page))
}

/// Removes unused files, as the nodes do every hour.
#[route(
    post, path = "/v1/admin/files/remove-unused", tag = "admin", request_body = RemoveUnused,
    responses(
        (status = 200, description = "What was removed", body = RemovedFiles),
        (status = 503, description = "`unavailable`, `file_storage_failed`"),
    )
)]
async fn remove_unused_files(
    State(app): State<App>,
    _: Operator,
    MaybeJson(request): MaybeJson<RemoveUnused>,
) -> ApiResult<Json<RemovedFiles>> {
    Ok(Json(app.files.remove_unused(request).await?))
}

/// The outcome of a scan.
#[derive(Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ScannedFile {
    /// The file, which is `rejected` if it was infected; null if it is too large to be scanned.
    pub file: Option<rest::File>,
}

/// Rescans a ready file. If it is infected, every file with the same content is removed from its messages.
#[route(
    post, path = "/v1/admin/files/{id}/scan", tag = "admin", params(("id" = FileId, Path)),
    responses(
        (status = 200, description = "The outcome", body = ScannedFile),
        (status = 409, description = "`conflict`: there is no scanner; `file_not_ready`"),
        (status = 503, description = "`unavailable`, `file_storage_failed`"),
    )
)]
async fn scan_file(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<FileId>,
) -> ApiResult<Json<ScannedFile>> {
    Ok(Json(ScannedFile { file: app.files.scan_again(id).await?.as_ref().map(shown) }))
}

/// Deletes a file and removes it from all messages.
#[route(
    post, path = "/v1/admin/files/{id}/remove", tag = "admin", params(("id" = FileId, Path)),
    responses((status = 200, description = "The file, which is `rejected` now", body = rest::File))
)]
async fn remove_file(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<FileId>,
) -> ApiResult<Json<rest::File>> {
    Ok(Json(shown(&app.files.remove(None, id).await?)))
}
