//! Schema migrations, and a database's current version.

use sqlx::{PgConnection, Row};

use super::{PostgresUrl, failure::open_failed};
use crate::error::StoreError;

/// The schema migrations, oldest first. A released migration never changes.
pub(super) const MIGRATIONS: &[&str] = &[
    include_str!("schema/0001_first.sql"),
    include_str!("schema/0002_deleted.sql"),
    include_str!("schema/0003_accounts.sql"),
    include_str!("schema/0004_published.sql"),
    include_str!("schema/0005_levels.sql"),
    include_str!("schema/0006_moderation.sql"),
    include_str!("schema/0007_notifications.sql"),
    include_str!("schema/0008_files.sql"),
    include_str!("schema/0009_claims_webhooks.sql"),
    include_str!("schema/0010_credentials.sql"),
    include_str!("schema/0011_crowds.sql"),
    include_str!("schema/0012_jobs.sql"),
    include_str!("schema/0013_retention.sql"),
    include_str!("schema/0014_members.sql"),
    include_str!("schema/0015_moves.sql"),
];

/// The schema this program writes.
pub const SCHEMA_VERSION: usize = MIGRATIONS.len();

/// The schema version; an error if it is newer than `known`.
pub(super) async fn version(
    connection: &mut PgConnection,
    url: &PostgresUrl,
    known: usize,
) -> Result<usize, StoreError> {
    let fail = |error: sqlx::Error| open_failed(url, &error);
    let row = sqlx::query("SELECT to_regclass('schema_version') IS NOT NULL").fetch_one(&mut *connection).await;
    if !row.map_err(fail)?.get::<bool, _>(0) {
        return Ok(0);
    }
    let row = sqlx::query("SELECT coalesce(max(version), 0) FROM schema_version").fetch_one(connection).await;
    let version = usize::try_from(row.map_err(fail)?.get::<i64, _>(0)).unwrap_or(usize::MAX);
    if version > known {
        return Err(StoreError::Damaged(format!(
            "{url} was written by a newer version of Hubbub (schema {version}, this program knows {known}): \
             start that version, or restore a backup made by this one"
        )));
    }
    Ok(version)
}
