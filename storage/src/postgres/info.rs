//! Reads settings, clock and schema version of the server: through the pool, or over one connection for a stopped node.

use futures_util::future::BoxFuture;
use hubbub_protocol::time::Timestamp;
use sqlx::{Connection, PgConnection, Row};

use super::{
    PostgresStore, PostgresUrl, SCHEMA_VERSION,
    failure::{WorkError, sentence},
    pool::Work,
    session::Session,
};
use crate::{
    error::StoreError,
    info::{Durability, StoreInfo},
};

/// The clock is read last, after anything that may need the disk.
const SETTINGS: &str = "SELECT current_setting('fsync') = 'on', current_setting('full_page_writes') = 'on', \
     current_setting('synchronous_commit'), current_setting('synchronous_standby_names'), \
     to_regclass('schema_version') IS NOT NULL, (extract(epoch FROM clock_timestamp()) * 1000)::bigint";
const SCHEMA: &str = "SELECT coalesce(max(version), 0) FROM schema_version";

pub(super) struct ReadInfo;

impl Work<StoreInfo> for ReadInfo {
    async fn run(self, connection: &mut PgConnection) -> Result<StoreInfo, WorkError> {
        Ok(read_info(connection).await?)
    }
}

async fn read_info(connection: &mut PgConnection) -> Result<StoreInfo, sqlx::Error> {
    let row = sqlx::query(SETTINGS).fetch_one(&mut *connection).await?;
    let durability = Durability::Postgres {
        fsync: row.get(0),
        full_page_writes: row.get(1),
        synchronous_commit: row.get(2),
        synchronous_standby_names: row.get(3),
    };
    let (has_schema, clock): (bool, i64) = (row.get(4), row.get(5));
    let schema = if has_schema {
        let version: i64 = sqlx::query(SCHEMA).fetch_one(connection).await?.get(0);
        usize::try_from(version).unwrap_or(usize::MAX)
    } else {
        0
    };
    Ok(StoreInfo { durability, clock: Some(Timestamp(clock)), schema, schema_known: SCHEMA_VERSION })
}

impl PostgresStore {
    /// Reads the store's info over one connection, without creating or migrating tables.
    ///
    /// # Errors
    /// [`StoreError::Open`] with a sentence that names the remedy.
    pub fn inspect(url: &PostgresUrl) -> BoxFuture<'_, Result<StoreInfo, StoreError>> {
        Box::pin(async move {
            let failed = |error: sqlx::Error| StoreError::Open(sentence(url, &error));
            let options = url.options().without_logging();
            let mut session = Session::connect(&options, "doctor").await.map_err(failed)?;
            let info = read_info(&mut session.connection).await;
            // An error while closing is harmless.
            let _ = session.connection.close().await;
            info.map_err(failed)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        LogStore as _,
        postgres::{PostgresConfig, testing::Database},
    };

    #[tokio::test]
    async fn info_reports_durability_clock_and_schema() {
        let database = Database::bare().await;
        let before = PostgresStore::inspect(&database.url).await.expect("an inspection");
        assert_eq!((before.schema, before.schema_known), (0, SCHEMA_VERSION));
        let again = PostgresStore::inspect(&database.url).await.expect("an inspection");
        assert_eq!(again.schema, 0, "inspecting must not create tables");

        let store = PostgresStore::open(&database.url, PostgresConfig::default()).await.expect("a store opens");
        let info = store.info().await.expect("a read");
        assert_eq!(info.schema, SCHEMA_VERSION);
        assert!(info.clock >= before.clock && before.clock.is_some_and(|at| at.0 > 1_600_000_000_000));
        let Durability::Postgres { synchronous_commit, synchronous_standby_names, .. } = info.durability else {
            panic!("{:?}", info.durability)
        };
        assert_eq!(synchronous_commit, "on", "sessions override a weaker server setting");
        assert_eq!(synchronous_standby_names, "", "the test server has no standby");
        store.probe_write().await.expect("a write");
        store.close().await;
    }
}
