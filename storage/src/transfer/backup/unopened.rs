//! Snapshots of a store that is not opened, and so not upgraded: the backup before an upgrade.
//!
//! The backup has the tables and columns that the store has, and names that schema. A restore creates the same schema,
//! fills it, and upgrades it afterwards.

use std::{collections::HashSet, path::Path};

use sqlx::{ConnectOptions as _, Row as _, sqlite::SqliteConnectOptions};

use super::{Snapshot, header::Schemas};
use crate::{
    error::StoreError,
    postgres::{PostgresStore, PostgresUrl},
    sqlite::{SqliteStore, open_failed},
    transfer::{
        connection::StoreConnection,
        shape::{Shape, shapes},
    },
};

/// How many migrations the embedded store had before PostgreSQL's first. Since then they come in pairs.
const SQLITE_AHEAD: usize = 2;
/// Reading a large table takes time; waiting for the consumer of the rows has a separate limit.
const NO_TIMEOUT: &str = "SET statement_timeout = 0; SET idle_in_transaction_session_timeout = '5min'";

const SQLITE_COLUMNS: &str = "SELECT t.name || '.' || c.name FROM sqlite_schema t, pragma_table_info(t.name) c \
                              WHERE t.type = 'table'";
const POSTGRES_COLUMNS: &str = "SELECT t.relname || '.' || c.attname FROM pg_class t JOIN pg_attribute c \
                                ON c.attrelid = t.oid WHERE t.relkind IN ('r', 'p') AND pg_table_is_visible(t.oid)";

impl Snapshot {
    /// A snapshot of the embedded store in `file`, of this or an earlier schema. Changes nothing in it.
    ///
    /// # Errors
    /// [`StoreError::Open`] and [`StoreError::Damaged`], with the remedy.
    pub async fn of_file(file: &Path) -> Result<Self, StoreError> {
        // Refuses a copy that lacks its journal.
        SqliteStore::inspect(file).await?;
        let read = async {
            let options = SqliteConnectOptions::new().filename(file).disable_statement_logging();
            Self::as_it_is(StoreConnection::Sqlite(options.connect().await?)).await
        };
        read.await.map_err(|error| open_failed(file, &error))?.if_known(&file.display().to_string())
    }

    /// The same for the database at `url`.
    ///
    /// # Errors
    /// As [`Snapshot::of_file`].
    pub async fn of_database(url: &PostgresUrl) -> Result<Self, StoreError> {
        // Reports the remedy if the server is unreachable or refuses the connection.
        PostgresStore::inspect(url).await?;
        let read = async {
            let mut connection = StoreConnection::Postgres(url.options().connect().await?);
            connection.run(NO_TIMEOUT).await?;
            Self::as_it_is(connection).await
        };
        let snapshot = read.await.map_err(|error| StoreError::Open(format!("cannot read {url}: {error}")))?;
        snapshot.if_known(&url.to_string())
    }

    /// Reads the schema within the snapshot, so that it describes these rows even if somebody upgrades the store.
    async fn as_it_is(connection: StoreConnection) -> Result<Self, sqlx::Error> {
        let mut snapshot = Self::begin(connection).await?;
        let version = |number: i64| usize::try_from(number).unwrap_or(usize::MAX);
        let columns: Vec<String> = match &mut snapshot.connection {
            StoreConnection::Sqlite(connection) => {
                let sqlite = version(sqlx::query("PRAGMA user_version").fetch_one(&mut *connection).await?.get(0));
                snapshot.schema = Schemas { sqlite, postgres: sqlite.saturating_sub(SQLITE_AHEAD).max(1) };
                sqlx::query_scalar(SQLITE_COLUMNS).fetch_all(connection).await?
            }
            StoreConnection::Postgres(connection) => {
                let newest = sqlx::query("SELECT coalesce(max(version), 0) FROM schema_version");
                let postgres = version(newest.fetch_one(&mut *connection).await?.get(0));
                snapshot.schema = Schemas { sqlite: postgres.saturating_add(SQLITE_AHEAD), postgres };
                sqlx::query_scalar(POSTGRES_COLUMNS).fetch_all(connection).await?
            }
        };
        let columns: HashSet<String> = columns.into_iter().collect();
        let existing = |shape: Shape| shape.retain(|table, column| columns.contains(&format!("{table}.{column}")));
        snapshot.tables = shapes().into_iter().filter_map(existing).collect();
        Ok(snapshot)
    }

    /// Refuses a newer schema: the backup would omit data that this release does not know about.
    fn if_known(self, place: &str) -> Result<Self, StoreError> {
        if self.schema.are_known() {
            return Ok(self);
        }
        Err(StoreError::Damaged(format!("{place} was written by a newer version of Hubbub: use that version")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn migrations_of_both_stores_come_in_pairs() {
        assert_eq!(Schemas::KNOWN.sqlite, Schemas::KNOWN.postgres + SQLITE_AHEAD);
    }
}
