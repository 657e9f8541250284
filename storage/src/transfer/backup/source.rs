//! The stores that a backup can be made from.

use std::fmt::Debug;

use async_trait::async_trait;

use super::write::Snapshot;
use crate::{
    error::StoreError,
    postgres::{self, PostgresStore},
    sqlite::SqliteStore,
    transfer::connection::StoreConnection,
};

/// A store that can be backed up.
#[async_trait]
pub trait BackupSource: Send + Sync + Debug {
    /// A consistent snapshot; `None` for a store in memory. Writers are not blocked.
    ///
    /// # Errors
    /// [`StoreError::Read`].
    async fn snapshot(&self) -> Result<Option<Snapshot>, StoreError> {
        Ok(None)
    }
}

#[cfg(feature = "testing")]
impl BackupSource for crate::mem::MemStore {}

#[async_trait]
impl BackupSource for SqliteStore {
    async fn snapshot(&self) -> Result<Option<Snapshot>, StoreError> {
        let connection = self.detached_reader().await.map_err(read_failed)?;
        Snapshot::begin(StoreConnection::Sqlite(connection)).await.map(Some).map_err(read_failed)
    }
}

#[async_trait]
impl BackupSource for PostgresStore {
    async fn snapshot(&self) -> Result<Option<Snapshot>, StoreError> {
        let failed = postgres::read_failed(SNAPSHOT);
        let snapshot = async { Snapshot::begin(StoreConnection::Postgres(self.backup_connection().await?)).await };
        snapshot.await.map(Some).map_err(|error| failed(error.into()))
    }
}

/// How error messages refer to a snapshot.
const SNAPSHOT: &str = "the store as it is now";

fn read_failed(error: sqlx::Error) -> StoreError {
    StoreError::Read { what: SNAPSHOT, source: error.into() }
}
