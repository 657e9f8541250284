//! Databases for tests.
//!
//! Creating 330 tables and indexes takes a second, so a [`Database`] is copied from a template. Even that takes longer
//! than most tests, so a test that only changes rows can [`lease`] the emptied database of an earlier test.

use std::{
    hash::{DefaultHasher, Hash, Hasher},
    sync::atomic::{AtomicU32, Ordering},
};

use hubbub_tests::postgres::{database_of, shared, shared_is_temporary};
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection, Row};

use super::version::MIGRATIONS;
use crate::{
    LogStore as _,
    postgres::{PostgresConfig, PostgresStore, PostgresUrl},
};

/// Key of the advisory lock that guards the template, and first key of those that guard leases.
const LOCK: i32 = 4_711;

/// Truncates the tables that have been written to. Truncating all of them would cost as much as a new database.
const TRUNCATE_USED: &str = "DO $$ DECLARE used text; BEGIN
    SELECT string_agg(oid::regclass::text, ', ') INTO used FROM pg_class
    WHERE relkind = 'r' AND relnamespace = current_schema()::regnamespace
        AND relname <> 'schema_version' AND pg_relation_size(oid) > 0;
    IF used IS NOT NULL THEN EXECUTE 'TRUNCATE ' || used || ' RESTART IDENTITY'; END IF;
END $$";

/// The database of an empty store. Dropping it takes half a second, so that is skipped if the server is discarded
/// after the test run.
#[derive(Debug)]
pub(crate) struct Database {
    pub(crate) url: PostgresUrl,
    pub(crate) text: String,
    name: String,
}

async fn admin() -> PgConnection {
    PgConnection::connect(shared()).await.expect("the shared server answers")
}

async fn run(connection: &mut PgConnection, sql: String) {
    connection.execute(sqlx::raw_sql(AssertSqlSafe(sql))).await.expect("the statement succeeds");
}

/// A name that no other test has.
fn name() -> String {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    format!("hubbub_test_{}_{}", std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed))
}

/// Creates the template database, once per schema.
async fn template(connection: &mut PgConnection) -> String {
    let mut hasher = DefaultHasher::new();
    MIGRATIONS.hash(&mut hasher);
    let name = format!("hubbub_template_{:016x}", hasher.finish());
    run(connection, format!("SELECT pg_advisory_lock({LOCK})")).await;
    if !exists(connection, &name).await {
        create_template(connection, &name).await;
    }
    run(connection, format!("SELECT pg_advisory_unlock({LOCK})")).await;
    name
}

async fn create_template(connection: &mut PgConnection, name: &str) {
    let part = format!("{name}_part");
    run(connection, format!("DROP DATABASE IF EXISTS {part}")).await;
    run(connection, format!("CREATE DATABASE {part}")).await;
    let url = database_of(shared(), &part).parse::<PostgresUrl>().expect("a URL");
    let store = PostgresStore::open(&url, PostgresConfig::default()).await.expect("a fresh store opens");
    store.close().await;
    // A closed session remains visible for a moment.
    end_sessions(connection, &part).await;
    run(connection, format!("ALTER DATABASE {part} RENAME TO {name}")).await;
}

async fn exists(connection: &mut PgConnection, database: &str) -> bool {
    let query = sqlx::query("SELECT 1 FROM pg_database WHERE datname = $1").bind(database);
    query.fetch_optional(connection).await.expect("a read").is_some()
}

async fn end_sessions(connection: &mut PgConnection, database: &str) {
    let sql = format!("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = '{database}'");
    run(connection, sql).await;
}

async fn try_lock_slot(connection: &mut PgConnection, slot: i32) -> bool {
    let query = sqlx::query("SELECT pg_try_advisory_lock($1, $2)").bind(LOCK).bind(slot);
    query.fetch_one(connection).await.expect("a read").get::<bool, _>(0)
}

/// A database with empty tables, which is the caller's alone until the returned connection is dropped. The caller must
/// not change its schema or settings. The server keeps as many of them as tests have run concurrently.
pub(crate) async fn lease() -> (PostgresUrl, PgConnection) {
    let mut guard = admin().await;
    let template = template(&mut guard).await;
    let mut slot = 0;
    while !try_lock_slot(&mut guard, slot).await {
        slot += 1;
    }
    let name = format!("{template}_lease_{slot}");
    let url = database_of(shared(), &name);
    if exists(&mut guard, &name).await {
        // The previous test may have been killed in the middle of a write.
        end_sessions(&mut guard, &name).await;
        let mut connection = PgConnection::connect(&url).await.expect("plain PostgreSQL");
        run(&mut connection, TRUNCATE_USED.to_owned()).await;
    } else {
        run(&mut guard, format!("CREATE DATABASE {name} TEMPLATE {template}")).await;
    }
    (url.parse().expect("a URL"), guard)
}

impl Database {
    /// An empty database with our tables.
    pub(crate) async fn fresh() -> Self {
        let mut connection = admin().await;
        let template = template(&mut connection).await;
        let made = Self::named(name());
        run(&mut connection, format!("CREATE DATABASE {} TEMPLATE {template}", made.name)).await;
        made
    }

    /// An empty database without tables.
    pub(crate) async fn bare() -> Self {
        let made = Self::named(name());
        run(&mut admin().await, format!("CREATE DATABASE {}", made.name)).await;
        made
    }

    fn named(name: String) -> Self {
        let text = database_of(shared(), &name);
        Self { url: text.parse().expect("a URL"), text, name }
    }

    /// A plain connection to it.
    pub(crate) async fn connect(&self) -> PgConnection {
        PgConnection::connect(&self.text).await.expect("plain PostgreSQL")
    }
}

impl Drop for Database {
    fn drop(&mut self) {
        if shared_is_temporary() {
            return;
        }
        let sql = format!("DROP DATABASE IF EXISTS {} WITH (FORCE)", self.name);
        let drop = move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
            runtime.block_on(async {
                // A server that is gone has no database to drop.
                if let Ok(mut connection) = PgConnection::connect(shared()).await {
                    let _ = connection.execute(sqlx::raw_sql(AssertSqlSafe(sql))).await;
                }
            });
        };
        // A runtime cannot be started on a thread that is already inside one.
        let _ = std::thread::spawn(drop).join();
    }
}
