//! Unsuitable servers and databases: each produces a one-sentence error that gives the remedy and contains no
//! password.

use hubbub_protocol::{
    event::{Event, EventBody, MessageContent},
    ids::{DeviceId, RoomId, Seq},
    room::THREAD_NAME,
    time::Timestamp,
};
use hubbub_tests::postgres::{Server, database_of};
use sqlx::{Connection as _, Executor as _, PgConnection};

use crate::{
    LogStore, RoomStore as _, SessionStore as _, StoreError,
    postgres::{
        PostgresConfig, PostgresStore, PostgresUrl, SCHEMA_VERSION, session::Session, testing::Database, upgrade,
        version,
    },
    sql::{
        events::body_of,
        testing::{ADA, ROOM},
    },
};

async fn refusal(url: &str) -> String {
    let url: PostgresUrl = url.parse().expect("a URL");
    let sentence = match PostgresStore::open(&url, PostgresConfig::default()).await {
        Err(StoreError::Open(sentence) | StoreError::Damaged(sentence)) => sentence,
        other => panic!("not a sentence for an operator: {other:?}"),
    };
    assert_eq!(sentence.lines().count(), 1, "{sentence}");
    sentence
}

fn password(url: &str) -> &str {
    let (_, rest) = url.split_once("hubbub:").expect("a user");
    rest.split_once('@').expect("a password").0
}

#[tokio::test]
async fn open_errors_include_remedy() {
    let server = Server::start();
    let url = server.url();
    let wrong = url.replace(password(url), "nonsense");
    let free = url.replace(&format!(":{}/", server.port()), ":1/");
    for (url, part) in [
        (wrong.as_str(), "correct user name and password"),
        (&free, "cannot reach"),
        (&database_of(url, "missing"), "make it with `createdb missing`"),
    ] {
        let sentence = refusal(url).await;
        assert!(sentence.contains(part), "{sentence}");
        assert!(!sentence.contains("nonsense") && !sentence.contains(password(server.url())), "{sentence}");
    }
    server.sql("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0");
    assert!(refusal(&database_of(url, "latin")).await.contains("createdb --encoding=UTF8"));
    server.sql("ALTER SYSTEM SET default_transaction_read_only = on; ");
    server.sql("SELECT pg_reload_conf()");
    assert!(refusal(url).await.contains("read-only, as a standby is: set `store.url` to the primary"));
}

#[tokio::test]
async fn missing_create_privilege_is_reported() {
    let database = Database::bare().await;
    let mut admin = database.connect().await;
    let role = format!("guest_{}", std::process::id());
    let make = format!("CREATE ROLE {role} LOGIN PASSWORD 'guest'; REVOKE ALL ON SCHEMA public FROM public");
    admin.execute(sqlx::raw_sql(sqlx::AssertSqlSafe(make))).await.expect("a role");
    let host = database.text.split_once('@').expect("a host").1;
    let sentence = refusal(&format!("postgres://{role}:guest@{host}")).await;
    assert!(sentence.contains("may not make tables"), "{sentence}");
    let drop = format!("DROP ROLE {role}");
    admin.execute(sqlx::raw_sql(sqlx::AssertSqlSafe(drop))).await.expect("it owns nothing");
}

#[tokio::test]
async fn connection_limit_error_includes_remedy() {
    let database = Database::bare().await;
    let mut admin = database.connect().await;
    let role = format!("narrow_{}", std::process::id());
    let make = format!("CREATE ROLE {role} LOGIN PASSWORD 'narrow' CONNECTION LIMIT 1");
    admin.execute(sqlx::raw_sql(sqlx::AssertSqlSafe(make))).await.expect("a role");
    let host = database.text.split_once('@').expect("a host").1;
    let url = format!("postgres://{role}:narrow@{host}");
    let only = PgConnection::connect(&url).await.expect("the only connection");
    let sentence = refusal(&url).await;
    assert!(sentence.contains("max_connections") && sentence.contains("store.readers"), "{sentence}");
    only.close().await.expect("it closes");
    let drop = format!("DROP ROLE {role}");
    admin.execute(sqlx::raw_sql(sqlx::AssertSqlSafe(drop))).await.expect("it owns nothing");
}

#[tokio::test]
async fn newer_schema_is_refused() {
    let database = Database::fresh().await;
    let newer = "INSERT INTO schema_version (version, made_at) VALUES (9999, now())";
    database.connect().await.execute(newer).await.expect("a row");
    let sentence = refusal(&database.text).await;
    let parts = format!("newer version of Hubbub (schema 9999, this program knows {SCHEMA_VERSION})");
    assert!(sentence.contains(&parts), "{sentence}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_opens_create_tables_once() {
    let database = Database::bare().await;
    let opening: Vec<_> = (0..4)
        .map(|_| {
            let url = database.url.clone();
            tokio::spawn(async move { PostgresStore::open(&url, PostgresConfig::default()).await })
        })
        .collect();
    for store in opening {
        let store = store.await.expect("no panic").expect("a new database opens");
        assert!(
            store.feed(hubbub_protocol::shard::ShardId(1), Default::default(), 1).await.expect("a read").is_empty()
        );
    }
}

#[tokio::test]
async fn failed_migration_rolls_back_and_can_be_retried() {
    const FIRST: &str = "CREATE TABLE kept (number bigint); INSERT INTO kept VALUES (42)";
    let database = Database::bare().await;
    let session = async || Session::connect(database.url.options(), "test").await.expect("it connects");
    let mut one = session().await;
    upgrade::migrate(&mut one.connection, &database.url, &[FIRST]).await.expect("a sound step");
    let broken = "CREATE TABLE half (number bigint); CREATE TABLE half (number bigint)";
    let error =
        upgrade::migrate(&mut one.connection, &database.url, &[FIRST, broken]).await.expect_err("a broken step");
    assert!(matches!(error, StoreError::Open(_)), "{error}");
    let sound = "ALTER TABLE kept ADD COLUMN more bigint";
    let mut other = session().await;
    upgrade::migrate(&mut other.connection, &database.url, &[FIRST, sound]).await.expect("sound steps");
    let kept = sqlx::query("SELECT number FROM kept WHERE more IS NULL").fetch_all(&mut other.connection).await;
    assert_eq!(kept.expect("rows").len(), 1);
    let half = sqlx::query("SELECT to_regclass('half') IS NULL").fetch_one(&mut other.connection).await;
    assert!(sqlx::Row::get::<bool, _>(&half.expect("a row"), 0), "a migration was partly applied");
}

#[tokio::test]
async fn upgrade_redacts_previously_deleted_text() {
    const SECRET: &str = "SWORDFISH";
    let database = Database::bare().await;
    let mut old = Session::connect(database.url.options(), "test").await.expect("it connects");
    upgrade::migrate(&mut old.connection, &database.url, &version::MIGRATIONS[..1])
        .await
        .expect("the earlier migrations");
    let (target, room) = (Seq(1), RoomId::from_raw(5_001));
    let created = MessageContent { text: format!("it is {SECRET}"), ..MessageContent::default() };
    let bodies = [
        EventBody::MessageCreated(Box::new(created)),
        EventBody::ThreadCreated { target, room, title: SECRET.to_owned() },
        EventBody::MessageDeleted { target, reason: None, moved_to: None },
    ];
    for (seq, body) in (1..).zip(bodies) {
        let event = Event { room: ROOM, seq: Seq(seq), ts: Timestamp(7), by: ADA, key: None, body };
        let insert = "INSERT INTO message (room_id, seq, shard_seq, shard_id, sender, kind, ts, target, body) \
                      VALUES ($1, $2, $2, 7, $3, $4, 7, $5, $6)";
        let insert = sqlx::query(insert).bind(ROOM.to_sql()).bind(event.seq.to_sql()).bind(ADA.to_sql());
        let insert = insert.bind(event.body.kind() as i16).bind(event.target().map(Seq::to_sql));
        insert.bind(body_of(&event.encode())).execute(&mut old.connection).await.expect("a row");
    }
    let thread =
        "INSERT INTO room VALUES (5001, 7, 'thread', 'SWORDFISH', '', false, 5000, 1, NULL, 0, 0, false, 0)";
    old.connection.execute(thread).await.expect("a row");

    let store = PostgresStore::open(&database.url, PostgresConfig::default()).await.expect("an old store opens");
    assert_eq!(store.events(ROOM, Seq(0), 10).await.expect("a read").len(), 3);
    let sql = "SELECT count(*) FROM message WHERE position('SWORDFISH'::bytea IN body) > 0";
    let sql = sqlx::query(sql).fetch_one(&mut old.connection).await.expect("a count");
    assert_eq!(sqlx::Row::get::<i64, _>(&sql, 0), 0, "rows still contain the text");
    assert_eq!(store.room(room).await.expect("a read").expect("a room").name, THREAD_NAME);
}

/// A rolling upgrade: the first new node alters the tables while old nodes are still running.
#[tokio::test]
async fn previous_release_can_write_sessions_after_upgrade() {
    const WRITE: &str = "INSERT INTO session (id, user_id, device, refresh_hash, previous_hash, previous_at, \
                         created_at, used_at, expires_at, ended_at) VALUES ($1, 101, 'api', '\\x01', NULL, NULL, 1, 2, 3, NULL)";
    let database = Database::bare().await;
    let mut old = Session::connect(database.url.options(), "test").await.expect("it connects");
    upgrade::migrate(&mut old.connection, &database.url, &version::MIGRATIONS[..2])
        .await
        .expect("the earlier migrations");
    sqlx::query(WRITE).bind(7_i64).execute(&mut old.connection).await.expect("a row");
    let store = PostgresStore::open(&database.url, PostgresConfig::default()).await.expect("an old store opens");
    sqlx::query(WRITE).bind(8_i64).execute(&mut old.connection).await.expect("the same statement, prepared before");
    for id in [7, 8] {
        let session = store.session(DeviceId::from_raw(id)).await.expect("a read").expect("it is there");
        assert_eq!((session.device.as_str(), session.address, session.token), ("api", None, false));
    }
    assert!(store.tokens(None, Timestamp(0), None, 10).await.expect("a read").is_empty());
}
