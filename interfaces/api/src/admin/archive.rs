//! Archives and backups over HTTP, streamed in both directions.
//!
//! An import responds immediately with a stream of reports, one JSON object per line. The last report gives the
//! outcome; the HTTP status only means that the import started.

pub mod backup;
pub mod create_backup;
mod from_browser;
mod replay_lines;
mod streaming;
mod upload;
mod whole_export;

use std::sync::Arc;

use axum::{Json, body::Body, extract::State, response::Response};
use futures_util::StreamExt;
use hubbub_app::{archive_files, state::App};
use hubbub_archive::{
    export::{self, Exporter},
    import::{community, importer::Importer},
    left_out::LeftOut,
    line::one_line,
    progress::Report,
    source::{BATCH_LINES, Chunks, batches},
};
use hubbub_base::scratch;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
};
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;

pub use self::streaming::ImportQuery;
use self::streaming::{line, stream};
use crate::{
    error::ApiResult,
    extract::{body::ApiJson, query::ApiQuery, signed_in::Operator},
    routing::{Routes, route, routes},
};

/// Reports buffered for a slow reader; the import pauses when the buffer is full.
const REPORTS_BUFFERED: usize = 16;
/// Maximum names of each kind per lookup. 2,000 names of 30 bytes take 60 KB, a quarter of the body limit.
pub const NAMES_MAX: usize = 1_000;

pub(super) fn routes() -> Routes {
    let mut uploads = routes![import].merge(replay_lines::routes());
    uploads.router = uploads.router.route_layer(axum::middleware::from_fn(upload::read_to_end));
    routes![names, export]
        .merge(uploads)
        .merge(backup::routes())
        .merge(from_browser::routes())
        .merge(whole_export::routes())
        .merge(create_backup::routes())
}

/// `POST /v1/admin/import/names`: names that an archive uses.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ArchiveNames {
    /// Names of rooms, at most 1,000.
    #[serde(default)]
    pub rooms: Vec<String>,
    /// Names of people, at most 1,000.
    #[serde(default)]
    pub users: Vec<String>,
}

/// The ids that those names resolve to.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ArchiveIds {
    /// The community.
    pub community: CommunityId,
    /// Rooms, in the order of their names.
    pub rooms: Vec<RoomId>,
    /// Accounts, in the order of their names.
    pub users: Vec<UserId>,
    /// Rooms that were renamed because their name looks like another room's.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<LeftOut>,
}

/// What to export.
#[derive(Debug, Clone, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct ExportQuery {
    /// The community's name or id. Case is ignored if the name is then unambiguous.
    pub community: String,
    /// Whether to include its private rooms.
    #[serde(default)]
    pub private: bool,
}

/// Imports an archive, after earlier imports have finished.
#[route(
    post, path = "/v1/admin/import", tag = "admin", params(ImportQuery),
    request_body(content = String, content_type = "application/x-ndjson", description = "An archive, plain or gzip"),
    responses(
        (status = 200, description = "Reports, one a line; the last is `done` or `error`", body = Report, content_type = "application/x-ndjson"),
        (status = 409, description = "`conflict`"),
    )
)]
async fn import(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<ImportQuery>,
    body: Body,
) -> ApiResult<Response> {
    let turn = Arc::clone(&app.importing).lock_owned().await;
    community::check(app.store(), &query.community).await?;
    let (chunks, archive) = Chunks::channel();
    tokio::spawn(async move {
        let mut body = body.into_data_stream();
        while let Some(chunk) = body.next().await {
            let chunk = chunk.map_err(std::io::Error::other);
            let ends = chunk.is_err();
            if chunks.send(chunk).await.is_err() || ends {
                return;
            }
        }
    });
    let (reports, answer) = mpsc::channel(REPORTS_BUFFERED);
    tokio::spawn(async move {
        // The import continues even if the client stops reading its reports.
        let done = Importer::import_with_files(
            app.hub.clone(),
            app.communities.clone(),
            archive_files::of(&app.files),
            &query.community,
            batches(archive, BATCH_LINES),
            |progress| {
                let _ = reports.try_send(Ok(line(&Report::Progress(progress))));
            },
        );
        let last = match done.await {
            Ok(progress) => Report::Done(progress),
            Err(refusal) => Report::Error(refusal),
        };
        drop(turn);
        let _ = reports.send(Ok(line(&last))).await;
    });
    Ok(stream(answer))
}

/// Resolves an archive's names to rooms and accounts, creating missing ones as an import does. For programs that
/// send an archive's messages as clients.
#[route(
    post, path = "/v1/admin/import/names", tag = "admin", params(ImportQuery), request_body = ArchiveNames,
    responses((status = 200, description = "What the names stand for", body = ArchiveIds))
)]
async fn names(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<ImportQuery>,
    ApiJson(names): ApiJson<ArchiveNames>,
) -> ApiResult<Json<ArchiveIds>> {
    for (field, names) in [("rooms", &names.rooms), ("users", &names.users)] {
        if names.len() > NAMES_MAX {
            return Err(Refusal::field(field, "too many names at once: ask for them in parts").into());
        }
    }
    if names.rooms.iter().any(|room| room.is_empty() || one_line(room) != room.as_str()) {
        return Err(Refusal::field("rooms", "the name of a room is empty, or holds a line break").into());
    }
    let _turn = app.importing.lock().await;
    let mut importer = Importer::begin(app.hub.clone(), app.communities.clone(), &query.community).await?;
    let (rooms, users) = importer.names(&names.rooms, &names.users).await?;
    Ok(Json(ArchiveIds { community: importer.community(), rooms, users, left_out: importer.left_out() }))
}

/// Exports a community as an archive.
#[route(
    get, path = "/v1/admin/export", tag = "admin", params(ExportQuery),
    responses(
        (status = 200, description = "The archive; cut off when the node cannot go on", body = String, content_type = "application/x-ndjson"),
    )
)]
async fn export(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<ExportQuery>,
) -> ApiResult<Response> {
    let community = community::named(app.store(), &query.community).await?;
    let exporter = Exporter::begin(app.store.clone(), community.id, query.private).await?;
    let exporter = exporter.with_files(archive_files::of(&app.files));
    let (lines, mut written) = mpsc::channel(export::CHUNKS_AHEAD);
    let (chunks, answer) = mpsc::channel(1);
    tokio::spawn(async move {
        let work = exporter.run(scratch::folder(&[&app.doctor_settings.data_dir]), lines);
        let pass_on = async {
            while let Some(chunk) = written.recv().await {
                if chunks.send(Ok(chunk)).await.is_err() {
                    break;
                }
            }
            drop(written);
        };
        if let (Err(refusal), ()) = tokio::join!(work, pass_on) {
            tracing::error!(error = %refusal.message, "an export ended early");
            let _ = chunks.send(Err(std::io::Error::other(refusal.message))).await;
        }
    });
    Ok(stream(answer))
}
