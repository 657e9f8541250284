//! Finds the nodes connected to a store by their session names.

use sqlx::{Connection as _, Row};

use super::{
    PostgresStore, PostgresUrl,
    failure::open_failed,
    session::{STORE_LOCK, Session},
};
use crate::error::StoreError;

/// The client addresses of this store's pooled sessions. If other schemas in the database also hold stores, a
/// session's advisory lock shows which one it belongs to; nodes of earlier releases take no such lock.
const NODES: &str = "SELECT DISTINCT coalesce(host(client_addr), 'the server''s machine') FROM pg_stat_activity \
     WHERE datname = current_database() AND application_name ~ '^hubbub (lanes|readers|writers) ' \
     AND to_regclass('shard_fence') IS NOT NULL \
     AND ((SELECT count(*) FROM pg_class WHERE relname = 'shard_fence') = 1 OR pid IN ( \
     SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 AND classid = $1::int::oid \
     AND objid = hashtext(current_schema())::oid)) ORDER BY 1 LIMIT 5";

impl PostgresStore {
    /// The addresses of up to five machines whose nodes have the store at `url` open.
    ///
    /// # Errors
    /// [`StoreError::Open`] with a sentence that names the remedy.
    pub async fn connected_nodes(url: &PostgresUrl) -> Result<Vec<String>, StoreError> {
        let failed = |error: sqlx::Error| open_failed(url, &error);
        let mut session = Session::connect(url.options(), "checking").await.map_err(failed)?;
        let rows = sqlx::query(NODES).bind(STORE_LOCK).fetch_all(&mut session.connection).await;
        // An error while closing is harmless.
        let _ = session.connection.close().await;
        Ok(rows.map_err(failed)?.iter().map(|row| row.get(0)).collect())
    }
}

#[cfg(test)]
mod tests {
    use sqlx::Executor as _;

    use super::*;
    use crate::{
        SecretStore as _,
        postgres::{PostgresConfig, testing::Database},
    };

    #[tokio::test]
    async fn connected_nodes_are_scoped_to_schema() {
        let database = Database::fresh().await;
        let nodes =
            async |url: &PostgresUrl| PostgresStore::connected_nodes(url).await.expect("an inspection").len();
        assert_eq!(nodes(&database.url).await, 0);
        let store = PostgresStore::open(&database.url, PostgresConfig::default()).await.expect("a store opens");
        store.secret("key").await.expect("a read");
        assert_eq!(nodes(&database.url).await, 1);
        let second = "CREATE SCHEMA second; CREATE TABLE second.shard_fence ()";
        database.connect().await.execute(sqlx::raw_sql(second)).await.expect("a schema");
        let second: PostgresUrl = format!("{}?options[search_path]=second", database.text).parse().expect("a URL");
        assert_eq!((nodes(&database.url).await, nodes(&second).await), (1, 0));
    }
}
