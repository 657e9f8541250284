//! Creates the tables, or upgrades them while other nodes, dumps and backups use the database.
//!
//! # Order of effects
//!
//! 1. One node at a time holds an advisory lock.
//! 2. It waits until no long transaction uses a table that will be altered. Up to here nothing has changed.
//! 3. Each migration runs, without its indexes, in one transaction that also records its version.
//! 4. Missing indexes are built concurrently.
//!
//! # Invariants
//!
//! * No request for a lock that holds up readers or writers waits longer than [`LOCK_TIMEOUT_MS_MAX`].
//! * An upgrade that is interrupted anywhere is completed by the next one.

mod step;
mod waiting;

use sqlx::{AssertSqlSafe, Executor as _, PgConnection, Row};

use self::{
    step::{Index, Step},
    waiting::{Conflicts, WAIT_MAX, Wait, report_blockers},
};
use super::{
    PostgresUrl,
    failure::{code, open_failed},
    version::version,
};
use crate::error::StoreError;

/// The lock that lets only one node at a time change the schema: "hubbub" in ASCII.
pub(super) const MIGRATION_LOCK: i64 = 0x0068_7562_6275_6200;
/// How long the first attempt waits for a table: a few commits. Each further attempt waits twice as long.
const LOCK_TIMEOUT_MS: u32 = 50;
/// The longest that an attempt waits for a table, and so holds up the queries that arrive behind it.
const LOCK_TIMEOUT_MS_MAX: u32 = 250;

const VERSIONS: &str =
    "CREATE TABLE IF NOT EXISTS schema_version (version bigint PRIMARY KEY, made_at timestamptz)";
const PARTITIONS: &str =
    "SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhparent = to_regclass($1) ORDER BY 1";

/// Migrates the schema to the last version in `steps`.
pub(super) async fn migrate(
    connection: &mut PgConnection,
    url: &PostgresUrl,
    steps: &[&'static str],
) -> Result<(), StoreError> {
    let fail = |error: sqlx::Error| match error {
        sqlx::Error::InvalidArgument(sentence) => StoreError::Open(format!("{url}: {sentence}")),
        error => open_failed(url, &error),
    };
    // The first step creates the tables, which nobody can be using yet.
    let indexes: Vec<Index> = steps.iter().skip(1).flat_map(|sql| Step::parse(sql).indexes).collect();
    let mut wait = Wait::begin();
    loop {
        let is_current = version(connection, url, steps.len()).await? == steps.len();
        if is_current && are_built(connection, &indexes).await.map_err(fail)? {
            return Ok(());
        }
        let lock = sqlx::query("SELECT pg_try_advisory_lock($1)").bind(MIGRATION_LOCK);
        if lock.fetch_one(&mut *connection).await.map_err(fail)?.get::<bool, _>(0) {
            break;
        }
        if is_current {
            // Another node is building the indexes, and queries work without them.
            return Ok(());
        }
        wait.pause("another node that is changing the schema").await.map_err(fail)?;
    }
    let done = match version(connection, url, steps.len()).await {
        Ok(0) => create(connection, steps).await.map_err(fail),
        Ok(from) => upgrade(connection, url, steps, from, &indexes).await.map_err(fail),
        Err(error) => Err(error),
    };
    let unlock = sqlx::query("SELECT pg_advisory_unlock($1)").bind(MIGRATION_LOCK);
    let unlocked = unlock.execute(connection).await.map(drop).map_err(fail);
    done.and(unlocked)
}

fn record_version(version: usize) -> String {
    format!("INSERT INTO schema_version (version, made_at) VALUES ({version}, now())")
}

/// Creates all tables in one transaction, so that a new database is never mistaken for an old one.
async fn create(connection: &mut PgConnection, steps: &[&'static str]) -> Result<(), sqlx::Error> {
    let mut sql = VERSIONS.to_owned();
    for (version, step) in (1..).zip(steps) {
        sql = format!("{sql};\n{step}\n;{}", record_version(version));
    }
    transaction(connection, &sql).await
}

async fn upgrade(
    connection: &mut PgConnection,
    url: &PostgresUrl,
    steps: &[&'static str],
    from: usize,
    indexes: &[Index],
) -> Result<(), sqlx::Error> {
    // Lets the server stop an index build whose node is gone. Servers on some systems lack the setting.
    let _ = run(connection, "SET client_connection_check_interval = '1s'".to_owned()).await;
    let pending: Vec<Step> = steps.iter().skip(from).map(|sql| Step::parse(sql)).collect();
    // The previous release can no longer start once the first step has run, so wait for the tables of all steps
    // before running it.
    let altered: Vec<String> = pending.iter().flat_map(|step| step.altered.clone()).collect();
    Wait::begin().for_long_holders(connection, &altered, Conflicts::ReadersAndWriters).await?;
    for (version, step) in (from + 1..).zip(&pending) {
        let sql = format!("{};{}", step.changes, record_version(version));
        when_free(connection, &sql, &step.altered, Conflicts::ReadersAndWriters).await?;
    }
    for index in indexes {
        if is_valid(connection, index.name).await? != Some(true) {
            tracing::info!("building the index {} of the table {}", index.name, index.table);
            build(connection, url, index).await?;
        }
    }
    Ok(())
}

async fn run(connection: &mut PgConnection, sql: String) -> Result<(), sqlx::Error> {
    connection.execute(sqlx::raw_sql(AssertSqlSafe(sql))).await.map(drop)
}

/// Runs `sql` in a transaction that may take as long as a large table needs.
async fn transaction(connection: &mut PgConnection, sql: &str) -> Result<(), sqlx::Error> {
    let done = run(connection, format!("BEGIN; SET LOCAL statement_timeout = 0; {sql}; COMMIT")).await;
    if done.is_err() {
        // If this fails too, the connection is lost, and the transaction with it.
        let _ = run(connection, "ROLLBACK".to_owned()).await;
    }
    done
}

/// Runs `sql`, which locks `tables`, when it can get its locks immediately.
async fn when_free(
    connection: &mut PgConnection,
    sql: &str,
    tables: &[String],
    conflicts: Conflicts,
) -> Result<(), sqlx::Error> {
    let (mut wait, mut timeout_ms) = (Wait::begin(), LOCK_TIMEOUT_MS);
    loop {
        wait.for_long_holders(connection, tables, conflicts).await?;
        match transaction(connection, &format!("SET LOCAL lock_timeout = {timeout_ms}; {sql}")).await {
            // The lock was not granted in time, or we lost a deadlock.
            Err(error) if matches!(code(&error), "55P03" | "40P01") => {}
            done => return done,
        }
        wait.pause("a pause between the transactions on its tables").await?;
        timeout_ms = LOCK_TIMEOUT_MS_MAX.min(timeout_ms * 2);
    }
}

/// Whether the index `name` can be used; `None` if there is none. An interrupted build leaves an invalid one.
async fn is_valid(connection: &mut PgConnection, name: &str) -> Result<Option<bool>, sqlx::Error> {
    let query = sqlx::query("SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass($1)").bind(name);
    Ok(query.fetch_optional(connection).await?.map(|row| row.get(0)))
}

async fn are_built(connection: &mut PgConnection, indexes: &[Index]) -> Result<bool, sqlx::Error> {
    for index in indexes {
        if is_valid(connection, index.name).await? != Some(true) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Builds `index` without blocking writes.
async fn build(connection: &mut PgConnection, url: &PostgresUrl, index: &Index) -> Result<(), sqlx::Error> {
    let Index { name, table, definition } = *index;
    let partitions = sqlx::query(PARTITIONS).bind(table).fetch_all(&mut *connection).await?;
    let mut tables: Vec<String> = partitions.iter().map(|row| row.get(0)).collect();
    if tables.is_empty() {
        return build_concurrently(connection, url, name, table, definition).await;
    }
    // An index on a partitioned table cannot be built concurrently. A plain build only attaches the partitions'
    // matching indexes.
    for partition in &tables {
        build_concurrently(connection, url, &index.name_on(partition), partition, definition).await?;
    }
    tables.push(table.to_owned());
    when_free(connection, &format!("CREATE INDEX {name} ON {table} {definition}"), &tables, Conflicts::Writers)
        .await
}

async fn build_concurrently(
    connection: &mut PgConnection,
    url: &PostgresUrl,
    name: &str,
    table: &str,
    definition: &str,
) -> Result<(), sqlx::Error> {
    match is_valid(connection, name).await? {
        Some(true) => return Ok(()),
        Some(false) => run_concurrently(connection, url, format!("DROP INDEX CONCURRENTLY {name}")).await?,
        None => {}
    }
    run_concurrently(connection, url, format!("CREATE INDEX CONCURRENTLY {name} ON {table} {definition}")).await
}

/// Runs a `CONCURRENTLY` statement, which waits for older transactions but blocks no others.
async fn run_concurrently(
    connection: &mut PgConnection,
    url: &PostgresUrl,
    sql: String,
) -> Result<(), sqlx::Error> {
    let patient = sqlx::query(
        "SELECT pg_backend_pid(), set_config('statement_timeout', '0', false), set_config('lock_timeout', $1, false)",
    );
    let pid: i32 = patient.bind(WAIT_MAX.as_millis().to_string()).fetch_one(&mut *connection).await?.get(0);
    tokio::select! {
        done = run(connection, sql) => done,
        never = Box::pin(report_blockers(url, pid)) => match never {},
    }
}
