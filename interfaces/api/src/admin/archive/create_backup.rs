//! `hubbub backup create` on a running node that has `[backup]` settings. The node creates the backup itself, so
//! the folder, passphrase, command, user and environment are the same as for a scheduled one.

use std::{fmt, time::Duration};

use axum::{body::Bytes, extract::State, response::Response};
use hubbub_app::{backup_runs, state::App};
use hubbub_backup::{sealing::Passphrase, writing::FinishedBackup};
use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;

use super::{backup::require_socket, streaming::stream};
use crate::{
    error::ApiResult,
    extract::{body::ApiJson, signed_in::Operator},
    routing::{Routes, route, routes},
};

/// How often progress is reported. A failure to send a report shows that the command has disconnected.
const REPORT_INTERVAL: Duration = Duration::from_millis(200);

pub(super) fn routes() -> Routes {
    routes![create_backup]
}

/// Overrides of the scheduled backup settings.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateBackup {
    /// The passphrase to encrypt with, instead of `backup.passphrase_file`.
    #[serde(default)]
    pub passphrase: Option<String>,
}

impl fmt::Debug for CreateBackup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CreateBackup").finish_non_exhaustive()
    }
}

/// A backup that was made.
#[derive(Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CreatedBackup {
    /// Its file.
    pub file: String,
    /// Its size.
    pub bytes: u64,
    /// The time of the snapshot.
    pub cut: Timestamp,
    /// Rows of all tables.
    pub rows: u64,
    /// Messages and other events among them.
    pub events: u64,
    /// Uploaded files whose bytes it has. Files with the same content count once.
    #[serde(default)]
    pub files_included: u64,
    /// Uploaded files that it only lists; their bytes stay in the file storage.
    #[serde(default)]
    pub files_listed: u64,
}

impl From<&FinishedBackup> for CreatedBackup {
    fn from(FinishedBackup { file, bytes, header, files }: &FinishedBackup) -> Self {
        let file = file.display().to_string();
        Self {
            file,
            bytes: *bytes,
            cut: header.cut,
            rows: header.rows,
            events: header.events,
            files_included: files.included,
            files_listed: files.found,
        }
    }
}

/// One line of the response.
#[derive(Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum BackupReport {
    /// The backup is in progress.
    Progress {
        /// Rows written so far.
        rows: u64,
        /// Total rows.
        rows_total: u64,
    },
    /// The backup is complete, and `backup.command` has run.
    Done(CreatedBackup),
    /// What has failed, and the remedy.
    Error(String),
}

fn line(report: &BackupReport) -> Bytes {
    let mut line = serde_json::to_vec(report).unwrap_or_default();
    line.push(b'\n');
    line.into()
}

/// Makes the node create a backup like a scheduled one, and waits for it. Available only over the node's own
/// socket. Closing the connection abandons the backup.
#[route(
    post, path = "/v1/admin/backups/create", tag = "admin", request_body = CreateBackup,
    responses(
        (status = 200, description = "Reports, one a line; the last is `done` or `error`", body = BackupReport, content_type = "application/x-ndjson"),
    )
)]
async fn create_backup(
    State(app): State<App>,
    operator: Operator,
    ApiJson(request): ApiJson<CreateBackup>,
) -> ApiResult<Response> {
    require_socket(operator)?;
    let passphrase = request.passphrase.as_deref().and_then(Passphrase::new);
    let (reports, answer) = mpsc::channel(1);
    tokio::spawn(async move {
        let report_progress = async {
            loop {
                tokio::time::sleep(REPORT_INTERVAL).await;
                let running = app.backups.status(app.now()).running;
                let (rows, rows_total) = running.map_or((0, 0), |running| (running.rows, running.rows_total));
                if reports.send(Ok(line(&BackupReport::Progress { rows, rows_total }))).await.is_err() {
                    return;
                }
            }
        };
        let last = tokio::select! {
            made = backup_runs::make_now(&app, passphrase) => match made {
                Ok(made) => BackupReport::Done((&made).into()),
                Err(failure) => BackupReport::Error(failure.to_string()),
            },
            () = report_progress => return,
        };
        // The command may have just disconnected.
        let _ = reports.send(Ok(line(&last))).await;
    });
    Ok(stream(answer))
}
