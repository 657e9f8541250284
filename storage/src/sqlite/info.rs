//! Reads settings and schema version of the file: from the open store, or over one connection for a stopped node.

use std::path::Path;

use futures_util::future::BoxFuture;
use sqlx::{ConnectOptions, Connection, Row, SqliteConnection};

use super::{
    SCHEMA_VERSION, SqliteStore, copy_guard,
    open::{open_failed, options},
};
use crate::{
    error::StoreError,
    info::{Durability, StoreInfo},
};

async fn read_info(connection: &mut SqliteConnection) -> Result<StoreInfo, sqlx::Error> {
    let synchronous = sqlx::query("PRAGMA synchronous").fetch_one(&mut *connection).await?.get(0);
    let journal = sqlx::query("PRAGMA journal_mode").fetch_one(&mut *connection).await?.get(0);
    let schema: i64 = sqlx::query("PRAGMA user_version").fetch_one(connection).await?.get(0);
    Ok(StoreInfo {
        durability: Durability::Sqlite { synchronous, journal },
        clock: None,
        schema: usize::try_from(schema).unwrap_or(usize::MAX),
        schema_known: SCHEMA_VERSION,
    })
}

impl SqliteStore {
    /// Reads the store's info from a stopped node's file, without migrating it.
    ///
    /// # Errors
    /// [`StoreError::Open`] with a sentence that names the remedy.
    pub fn inspect(file: &Path) -> BoxFuture<'_, Result<StoreInfo, StoreError>> {
        Box::pin(async move {
            let failed = |error: sqlx::Error| open_failed(file, &error);
            copy_guard::check(file)?;
            let options = options(file).create_if_missing(false).disable_statement_logging();
            let mut connection = SqliteConnection::connect_with(&options).await.map_err(failed)?;
            let info = read_info(&mut connection).await;
            // If closing fails, the next start recovers the journal.
            let _ = connection.close().await;
            info.map_err(failed)
        })
    }

    /// Uses the writing connection, whose settings determine durability.
    pub(super) async fn writer_info(&self) -> Result<StoreInfo, sqlx::Error> {
        let mut writer = self.writer.lock().await;
        let writer = writer.as_mut().ok_or(sqlx::Error::PoolClosed)?;
        read_info(writer.connection().await).await
    }

    /// A synced no-op write. Recent failures are still reported: see [`SqliteStore::check`].
    pub(super) async fn probe(&self) -> Result<(), StoreError> {
        if self.failed.lock().is_some() {
            return self.check().await;
        }
        self.write("a probe", super::Probe).await
    }
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use super::*;
    use crate::LogStore as _;

    #[tokio::test]
    async fn info_reports_durability_and_schema() {
        let folder = TempDir::new().expect("a temporary folder");
        let file = folder.path().join("hubbub.sqlite");
        assert!(SqliteStore::inspect(&file).await.is_err(), "inspecting must not create a store");
        assert!(!file.exists());
        let store = SqliteStore::open(&file).await.expect("a fresh store opens");
        let expected = StoreInfo {
            durability: Durability::Sqlite { synchronous: 2, journal: "wal".to_owned() },
            clock: None,
            schema: SCHEMA_VERSION,
            schema_known: SCHEMA_VERSION,
        };
        assert_eq!(store.info().await.expect("a read"), expected);
        store.probe_write().await.expect("a write");
        store.close().await;
        store.probe_write().await.expect_err("it is closed");
        assert_eq!(SqliteStore::inspect(&file).await.expect("an inspection"), expected);
    }
}
