//! Direct SQL access to a deployment's store, for what the API does not offer.

use anyhow::{Context, Result};
use sqlx::{AssertSqlSafe, Connection, SqliteConnection, sqlite::SqliteConnectOptions};

use super::servers::Servers;

/// Copies the only thread, with its events, `{copies}` times. Whole rows are copied, so that the columns of any
/// build's schema are filled. The copies have ids from 1970, and are in shards that no feed reads.
const COPY_THREAD: &str = "
    CREATE TEMP TABLE numbers AS
        WITH RECURSIVE up(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < {copies}) SELECT n FROM up;
    CREATE TEMP TABLE new_room AS SELECT room.*, n FROM room, numbers WHERE parent_room IS NOT NULL;
    CREATE TEMP TABLE new_message AS SELECT message.*, n FROM message, numbers
        WHERE room_id IN (SELECT id FROM room WHERE parent_room IS NOT NULL);
    UPDATE new_room SET id = 1000000 + n, parent_seq = 1000000 + n;
    UPDATE new_message SET room_id = 1000000 + n, shard_id = 1000000 + seq, shard_seq = n;
    ALTER TABLE new_room DROP COLUMN n;
    ALTER TABLE new_message DROP COLUMN n;
    INSERT INTO room SELECT * FROM new_room;
    INSERT INTO message SELECT * FROM new_message;";

const SQLITE_BYTES: &str = "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size";

async fn embedded(servers: &Servers) -> Result<SqliteConnection> {
    let file = servers.hubbub().context("only Hubbub embeds a store")?.folder().join("hubbub.sqlite");
    Ok(SqliteConnection::connect_with(&SqliteConnectOptions::new().filename(file)).await?)
}

/// Adds copies of the community's only thread. The nodes must be down, because they would not notice.
pub(crate) async fn copy_thread(servers: &Servers, copies: u32) -> Result<()> {
    let sql = COPY_THREAD.replace("{copies}", &copies.to_string());
    if servers.sql(&format!("{sql} ANALYZE")).await?.is_none() {
        let mut store = embedded(servers).await?;
        sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut store).await?;
        store.close().await?;
    }
    Ok(())
}

/// The size of tables and indexes, without the write-ahead log.
pub(crate) async fn bytes(servers: &Servers) -> Result<f64> {
    if let Some(output) = servers.sql("SELECT pg_database_size(current_database())").await? {
        return Ok(output.trim().parse()?);
    }
    let mut store = embedded(servers).await?;
    let bytes: i64 = sqlx::query_scalar(SQLITE_BYTES).fetch_one(&mut store).await?;
    store.close().await?;
    Ok(bytes as f64)
}
