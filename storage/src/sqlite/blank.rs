//! A new file for a bulk load: fast, but unusable until it has been filled and synced.

use std::path::Path;

use sqlx::{
    ConnectOptions as _, Connection as _, SqliteConnection,
    sqlite::{SqliteConnectOptions, SqliteJournalMode, SqliteSynchronous},
};

use super::{
    migrations::MIGRATIONS,
    open::{migrate, open_failed},
};
use crate::error::StoreError;

/// Creates `file` with the tables of this or an earlier release. Writes are not synced and cannot be rolled back.
pub(crate) async fn blank(file: &Path, schema: usize) -> Result<SqliteConnection, StoreError> {
    let options = SqliteConnectOptions::new()
        .filename(file)
        .create_if_missing(true)
        .foreign_keys(false)
        .journal_mode(SqliteJournalMode::Off)
        .synchronous(SqliteSynchronous::Off)
        .pragma("temp_store", "memory")
        .pragma("cache_size", "-16384")
        .disable_statement_logging();
    let mut connection =
        SqliteConnection::connect_with(&options).await.map_err(|error| open_failed(file, &error))?;
    migrate(&mut connection, file, MIGRATIONS.get(..schema).unwrap_or(MIGRATIONS)).await?;
    Ok(connection)
}
