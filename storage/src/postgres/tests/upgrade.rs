//! Upgrades of a database that is in use.

use std::time::Duration;

use hubbub_protocol::ids::UserId;
use sqlx::{Executor as _, PgConnection, Row};

use crate::{
    MailStore as _,
    postgres::{
        PostgresConfig, PostgresStore, SCHEMA_VERSION, session::Session, testing::Database, upgrade, version,
    },
    sql::testing::{OLD_CREDENTIALS, check_old_credentials},
};

const APPEND: &str = "INSERT INTO message (room_id, seq, shard_seq, shard_id, sender, kind, ts, body) \
     SELECT room, coalesce((SELECT max(seq) FROM message), 0) + 1, 1, 7, 101, 1, 7, '' \
     FROM generate_series(1, 300) AS room";
const WAITING_BUILD: &str = "SELECT pid FROM pg_stat_activity WHERE datname = current_database() \
     AND query LIKE 'CREATE INDEX%' AND wait_event_type = 'Lock'";

async fn first_schema() -> Database {
    let database = Database::bare().await;
    let mut old = Session::connect(database.url.options(), "test").await.expect("it connects");
    upgrade::migrate(&mut old.connection, &database.url, &version::MIGRATIONS[..1]).await.expect("the first step");
    database
}

async fn indexes(database: &Database) -> Vec<String> {
    let all = "SELECT pg_get_indexdef(indexrelid) || indisvalid || relispartition FROM pg_index \
               JOIN pg_class ON oid = indexrelid WHERE relnamespace = 'public'::regnamespace ORDER BY 1";
    let rows = sqlx::query(all).fetch_all(&mut database.connect().await).await.expect("a read");
    rows.iter().map(|row| row.get(0)).collect()
}

async fn waiting_build(connection: &mut PgConnection) -> i32 {
    let found = tokio::time::timeout(Duration::from_secs(60), async {
        loop {
            match sqlx::query(WAITING_BUILD).fetch_optional(&mut *connection).await.expect("a read") {
                Some(row) => return row.get(0),
                None => tokio::time::sleep(Duration::from_millis(20)).await,
            }
        }
    });
    found.await.expect("an index build waits")
}

#[tokio::test]
async fn index_build_allows_appends_and_resumes_after_interruption() {
    let database = first_schema().await;
    // An open snapshot holds the build up, as a large table would.
    let mut snapshot = database.connect().await;
    let begin = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM secret";
    snapshot.execute(sqlx::raw_sql(begin)).await.expect("a snapshot");
    let mut writer = database.connect().await;
    let (interrupted, ()) = tokio::join!(PostgresStore::upgrade(&database.url), async {
        let build = waiting_build(&mut writer).await;
        writer.execute("SET lock_timeout = '2s'").await.expect("a setting");
        writer.execute(APPEND).await.expect("no partition is locked");
        sqlx::query("SELECT pg_terminate_backend($1)").bind(build).execute(&mut writer).await.expect("our session");
    });
    interrupted.expect_err("its session was ended");
    snapshot.execute("COMMIT").await.expect("it ends");
    // The server releases the advisory lock a moment after it has told the client.
    writer.execute("SET lock_timeout = 0").await.expect("a setting");
    let released = sqlx::query("SELECT pg_advisory_xact_lock($1)").bind(crate::postgres::upgrade::MIGRATION_LOCK);
    released.execute(&mut writer).await.expect("a lock");

    PostgresStore::upgrade(&database.url).await.expect("the rest");
    assert_eq!(PostgresStore::inspect(&database.url).await.expect("an inspection").schema, SCHEMA_VERSION);
    assert_eq!(indexes(&database).await, indexes(&Database::fresh().await).await);
}

#[tokio::test]
async fn upgrade_moves_non_credentials_to_own_tables() {
    let database = Database::bare().await;
    let mut old = Session::connect(database.url.options(), "test").await.expect("it connects");
    upgrade::migrate(&mut old.connection, &database.url, &version::MIGRATIONS[..10])
        .await
        .expect("the earlier migrations");
    old.connection.execute(OLD_CREDENTIALS).await.expect("rows");
    PostgresStore::upgrade(&database.url).await.expect("the rest");
    let store = PostgresStore::open(&database.url, PostgresConfig::default()).await.expect("it opens");
    check_old_credentials(&store).await;

    let confirmed_on_an_old_node = r#"INSERT INTO credential VALUES ('address', 'BOB', 102,
        '{"address":"bob@lab.example","language":"en","digests":true,"digested_at":"2027-01-15T08:00:00.000Z"}')"#;
    old.connection.execute(confirmed_on_an_old_node).await.expect("a row");
    let found = store.mail_address(UserId::from_raw(102)).await.expect("a read");
    assert_eq!(found.map(|found| found.address).as_deref(), Some("bob@lab.example"));
}
