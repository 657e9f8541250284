//! Asks a running node to create a backup like a scheduled one, and follows its progress.

use axum::{body::Body, http::Method};
use futures_util::StreamExt;
use hubbub_api::admin::archive::create_backup::{BackupReport, CreateBackup, CreatedBackup};
use hubbub_backup::sealing::Passphrase;
use hubbub_base::failure::Failure;

use crate::{admin_link::AdminLink, commands::bar::Bar};

/// The longest report: a path or an error takes a few kilobytes.
const REPORT_BYTES_MAX: usize = 64 * 1024;

/// Returns once the backup is complete and `backup.command` has run.
pub(super) async fn create(link: &AdminLink, passphrase: Option<&Passphrase>) -> Result<CreatedBackup, Failure> {
    let request = CreateBackup { passphrase: passphrase.map(|passphrase| passphrase.expose().to_owned()) };
    let body = serde_json::to_vec(&request).map_err(|error| Failure::Failed(error.to_string()))?;
    let reports = link.stream(Method::POST, "/v1/admin/backups/create", Body::from(body)).await?;
    let mut bar = Bar::counting("rows");
    let last = follow(reports, &mut bar).await;
    bar.clear();
    last.unwrap_or_else(|| {
        let why = "the node did not report the result of the backup: check its log, and run `hubbub backup list` \
                   to see whether the backup exists";
        Err(Failure::Failed(why.to_owned()))
    })
}

/// The outcome; `None` if the reports end without one.
async fn follow(reports: Body, bar: &mut Bar) -> Option<Result<CreatedBackup, Failure>> {
    let (mut chunks, mut unread) = (reports.into_data_stream(), Vec::new());
    while unread.len() <= REPORT_BYTES_MAX {
        unread.extend_from_slice(&chunks.next().await?.ok()?);
        while let Some(end) = unread.iter().position(|byte| *byte == b'\n') {
            let line: Vec<u8> = unread.drain(..=end).collect();
            match serde_json::from_slice(&line).ok()? {
                BackupReport::Progress { rows, rows_total } => bar.show_count(rows, rows_total),
                BackupReport::Done(made) => return Some(Ok(made)),
                BackupReport::Error(why) => return Some(Err(Failure::Failed(why))),
            }
        }
    }
    None
}
