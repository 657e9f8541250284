//! Backups over HTTP: a snapshot of the whole store for the operator of the node's machine, and the backup status.

use std::{future::ready, io};

use axum::{
    Json,
    body::Body,
    extract::State,
    http::{StatusCode, header},
    response::{IntoResponse, Response},
};
use futures_util::{StreamExt, stream};
use hubbub_app::state::App;
use hubbub_backup::{
    folder::{self, Entry},
    incomplete,
    status::{BackupStatus, Kind, LastBackup},
    writing::CHUNKS_AHEAD,
};
use hubbub_base::disk::Disk;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::NodeId,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};
use tokio::{sync::mpsc, task::spawn_blocking};
use tokio_stream::wrappers::ReceiverStream;

use crate::{
    error::ApiResult,
    extract::{body::ApiJson, signed_in::Operator},
    routing::{Routes, route, routes},
};

/// Maximum number of files listed.
const FILES_MAX: usize = 100;

pub(super) fn routes() -> Routes {
    routes![backup, standing, note, files, run]
}

/// The backup status of this installation.
#[route(
    get, path = "/v1/admin/backups", tag = "admin",
    responses((status = 200, description = "The last one, and when the next is due", body = BackupStatus))
)]
async fn standing(State(app): State<App>, _: Operator) -> ApiResult<Json<BackupStatus>> {
    app.backups.load_last(app.store()).await?;
    Ok(Json(app.backups.status(app.now())))
}

/// A backup that was made with [`backup`].
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewBackup {
    /// The time of the snapshot.
    pub cut: Timestamp,
    /// Its file.
    pub file: String,
    /// Its size.
    pub bytes: u64,
}

/// Records that a backup is complete and on disk. Available only over the node's own socket. It does not postpone
/// the schedule.
#[route(
    post, path = "/v1/admin/backups", tag = "admin", request_body = NewBackup,
    responses((status = 200, description = "How they stand now", body = BackupStatus))
)]
async fn note(
    State(app): State<App>,
    operator: Operator,
    ApiJson(made): ApiJson<NewBackup>,
) -> ApiResult<Json<BackupStatus>> {
    require_socket(operator)?;
    let NewBackup { cut, file, bytes } = made;
    let last = LastBackup { cut, file, bytes, node: app.placement.this_node() };
    app.backups.store_last(app.store(), Kind::Manual, last).await?;
    // Otherwise the failure may be that of the configured folder or command, which this backup has not tried.
    if !app.backups.status(app.now()).configured {
        app.backups.set_failure(None);
    }
    Ok(Json(app.backups.status(app.now())))
}

/// The backups that the responding node can access.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BackupFiles {
    /// The node.
    pub node: NodeId,
    /// The folder on its machine.
    pub folder: String,
    /// The newest 100, newest first.
    pub items: Vec<Entry>,
}

/// Lists the responding node's backup folder: `backup.folder`, or else `backups` in its data directory.
#[route(
    get, path = "/v1/admin/backups/files", tag = "admin",
    responses((status = 200, description = "The newest 100", body = BackupFiles))
)]
async fn files(State(app): State<App>, _: Operator) -> ApiResult<Json<BackupFiles>> {
    let folder = app.backups.folder().to_owned();
    let shown = folder.display().to_string();
    // The folder does not exist before the first backup.
    let listed =
        spawn_blocking(move || if folder.exists() { folder::list(&folder, FILES_MAX) } else { Ok(Vec::new()) });
    let failed = |why: String| Refusal::new(ErrorCode::Internal, why);
    let items = listed.await.map_err(|panicked| failed(panicked.to_string()))?;
    let items = items.map_err(|failure| failed(failure.to_string()))?;
    Ok(Json(BackupFiles { node: app.placement.this_node(), folder: shown, items }))
}

/// Makes the responding node create a backup in its own folder, encrypted if `backup.passphrase_file` is set. The
/// backup is not sent to the caller, and no older one is removed.
#[route(
    post, path = "/v1/admin/backups/run", tag = "admin",
    responses(
        (status = 202, description = "It has begun", body = BackupStatus),
        (status = 409, description = "`conflict`: one is being made, or the disk has too little room"),
        (status = 429, description = "`rate_limited`: there is one of the last ten minutes"),
    )
)]
async fn run(State(app): State<App>, _: Operator) -> ApiResult<(StatusCode, Json<BackupStatus>)> {
    let disk = Disk { path: app.backups.folder().to_owned(), space_min_bytes: app.doctor_settings.space_min_bytes };
    if let Some(warning) = disk.warning() {
        return Err(Refusal::new(ErrorCode::Conflict, warning).into());
    }
    app.backups.load_last(app.store()).await?;
    app.backups.request(app.now())?;
    Ok((StatusCode::ACCEPTED, Json(app.backups.status(app.now()))))
}

pub(super) fn require_socket(operator: Operator) -> Result<(), Refusal> {
    let message = "a backup holds the keys of the installation: make it on the node's machine, with `hubbub backup \
                   create`";
    match operator {
        Operator::Socket => Ok(()),
        Operator::Owner(_) => Err(Refusal::new(ErrorCode::Forbidden, message)),
    }
}

/// Streams a backup of the current store. It contains keys and password hashes, so it is available only over the
/// node's own socket. Used by `hubbub backup create`.
#[route(
    get, path = "/v1/admin/backup", tag = "admin",
    responses(
        (status = 200, description = "The backup; cut off when the node cannot go on", body = Vec<u8>, content_type = "application/octet-stream"),
        (status = 403, description = "`forbidden`, over the network"),
        (status = 503, description = "`unavailable`"),
    )
)]
async fn backup(State(app): State<App>, operator: Operator) -> ApiResult<Response> {
    require_socket(operator)?;
    let none = || Refusal::new(ErrorCode::Internal, "a store in memory has no backups");
    let snapshot = app.store().snapshot().await?.ok_or_else(none)?;
    let (to, chunks) = mpsc::channel(CHUNKS_AHEAD);
    let about = app.backup_info();
    let writing = tokio::spawn(async move {
        let written = snapshot.write(about, &to).await;
        if let Ok((missing, damage)) = &written
            && let Some(reason) = incomplete::reason(*missing, damage)
        {
            app.backups.set_failure(Some(reason));
        }
        written
    });
    // A failure ends the connection early, which the reader notices.
    let end = stream::once(async move {
        let why = match writing.await {
            Ok(Ok(_)) => return None,
            Ok(Err(error)) => error.to_string(),
            Err(panicked) => panicked.to_string(),
        };
        tracing::error!(error = %why, "a backup ended early");
        Some(Err(io::Error::other(why)))
    });
    let body = ReceiverStream::new(chunks).map(Ok).chain(end.filter_map(ready));
    Ok(([(header::CONTENT_TYPE, "application/octet-stream")], Body::from_stream(body)).into_response())
}
