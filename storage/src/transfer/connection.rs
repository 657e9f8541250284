//! A connection to a store of either kind that reads whole tables, and fills empty ones.

use futures_util::{TryStreamExt as _, stream::BoxStream};
use sqlx::{AssertSqlSafe, Connection as _, Executor as _, PgConnection, Row, SqliteConnection};

use super::{cell::Cell, digest::Digests, shape::Shape, tables::Kind};
use crate::postgres::stored_text;

/// Rows written by one call, and kept in memory together: 4,000 messages take about 40 ms.
pub(crate) const BATCH_ROWS: usize = 4_000;
/// The byte limit for such a batch, for rooms full of long messages.
pub(crate) const BATCH_BYTES: usize = 1024 * 1024;
/// Values per SQLite statement. With more, the cost of binding outweighs the statements saved.
const VALUES_MAX: usize = 1_000;
/// Removes a secret unless it has the given value; NULL matches no secret.
const REMOVE_SECRET: &str = "DELETE FROM secret WHERE name = $1 AND bytes IS DISTINCT FROM $2";

#[derive(Debug)]
pub(crate) enum StoreConnection {
    Sqlite(SqliteConnection),
    Postgres(PgConnection),
}

/// The values of one column, keeping only cells of the given variant.
macro_rules! column {
    ($cells:expr, $variant:ident) => {
        $cells
            .into_iter()
            .filter_map(|cell| if let Cell::$variant(value) = cell { Some(value) } else { None })
            .collect::<Vec<_>>()
    };
}

impl StoreConnection {
    /// Executes statements without results.
    pub(crate) async fn run(&mut self, sql: &'static str) -> Result<(), sqlx::Error> {
        match self {
            Self::Sqlite(connection) => connection.execute(sqlx::raw_sql(sql)).await.map(drop),
            Self::Postgres(connection) => connection.execute(sqlx::raw_sql(sql)).await.map(drop),
        }
    }

    /// How many rows there are.
    pub(crate) async fn count(&mut self, shape: &Shape) -> Result<u64, sqlx::Error> {
        let sql = AssertSqlSafe(format!("SELECT count(*) FROM {}", shape.name));
        let count: i64 = match self {
            Self::Sqlite(connection) => sqlx::query(sql).fetch_one(connection).await?.get(0),
            Self::Postgres(connection) => sqlx::query(sql).fetch_one(connection).await?.get(0),
        };
        Ok(count.cast_unsigned())
    }

    /// Streams all rows. Only the driver's read-ahead is held in memory.
    pub(crate) fn rows<'a>(&'a mut self, shape: &'a Shape) -> BoxStream<'a, Result<Vec<Cell>, sqlx::Error>> {
        self.query(shape, shape.select())
    }

    /// Streams the rows of a query that returns the columns of `shape`.
    pub(crate) fn query<'a>(
        &'a mut self,
        shape: &'a Shape,
        sql: String,
    ) -> BoxStream<'a, Result<Vec<Cell>, sqlx::Error>> {
        let sql = AssertSqlSafe(sql);
        match self {
            Self::Sqlite(connection) => {
                Box::pin(sqlx::query(sql).fetch(connection).map_ok(move |row| shape.cells(&row)))
            }
            Self::Postgres(connection) => {
                Box::pin(sqlx::query(sql).fetch(connection).map_ok(move |row| shape.cells(&row)))
            }
        }
    }

    /// The digests of all rows; calls `step` with the number of rows read.
    pub(crate) async fn digests(
        &mut self,
        shape: &Shape,
        step: &mut (impl FnMut(u64) + Send),
    ) -> Result<Digests, sqlx::Error> {
        let mut digests = Digests::default();
        let mut rows = self.rows(shape);
        let mut read = 0;
        while let Some(row) = rows.try_next().await? {
            digests.add(shape, &row);
            read += 1;
            if read == BATCH_ROWS as u64 {
                step(std::mem::take(&mut read));
            }
        }
        step(read);
        Ok(digests)
    }

    /// Writes rows, at most about [`BATCH_ROWS`] of them.
    pub(crate) async fn insert(&mut self, shape: &Shape, rows: Vec<Vec<Cell>>) -> Result<(), sqlx::Error> {
        if rows.is_empty() {
            return Ok(());
        }
        match self {
            Self::Sqlite(connection) => insert_values(connection, shape, rows).await,
            Self::Postgres(connection) => insert_lists(connection, shape, rows).await,
        }
    }

    pub(crate) async fn change_secret(&mut self, change: &SecretChange) -> Result<(), sqlx::Error> {
        let (sql, name, value) = match change {
            SecretChange::Set(name, value) => (
                "INSERT INTO secret (name, bytes) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET bytes = $2",
                name,
                Some(value.clone()),
            ),
            SecretChange::Remove(name) => (REMOVE_SECRET, name, None),
            SecretChange::RemoveUnless(name, value) => (REMOVE_SECRET, name, Some(value.clone())),
        };
        match self {
            Self::Sqlite(connection) => {
                sqlx::query(sql).bind(*name).bind(value).execute(connection).await.map(drop)
            }
            Self::Postgres(connection) => {
                sqlx::query(sql).bind(*name).bind(value).execute(connection).await.map(drop)
            }
        }
    }

    pub(crate) async fn close(self) -> Result<(), sqlx::Error> {
        match self {
            Self::Sqlite(connection) => connection.close().await,
            Self::Postgres(connection) => connection.close().await,
        }
    }
}

async fn insert_values(
    connection: &mut SqliteConnection,
    shape: &Shape,
    rows: Vec<Vec<Cell>>,
) -> Result<(), sqlx::Error> {
    let at_once = (VALUES_MAX / shape.kinds().len()).max(1);
    let mut rows = rows.into_iter();
    while rows.len() > 0 {
        let count = at_once.min(rows.len());
        // Each row count needs its own statement; only the full-size one is cached.
        let mut query = sqlx::query(AssertSqlSafe(shape.insert_values(count))).persistent(count == at_once);
        for cell in rows.by_ref().take(count).flatten() {
            query = match cell {
                Cell::Number(number) => query.bind(number),
                Cell::Text(text) => query.bind(text),
                Cell::Bytes(bytes) => query.bind(bytes),
                Cell::Key(key) => query.bind(key.map(|key| key.as_bytes().to_vec())),
                Cell::Flag(flag) => query.bind(flag),
            };
        }
        query.execute(&mut *connection).await?;
    }
    Ok(())
}

async fn insert_lists(
    connection: &mut PgConnection,
    shape: &Shape,
    rows: Vec<Vec<Cell>>,
) -> Result<(), sqlx::Error> {
    let mut columns: Vec<Vec<Cell>> = shape.kinds().map(|_| Vec::with_capacity(rows.len())).collect();
    for row in rows {
        for (column, cell) in columns.iter_mut().zip(row) {
            column.push(cell);
        }
    }
    let mut query = sqlx::query(AssertSqlSafe(shape.insert_lists()));
    for (kind, cells) in shape.kinds().zip(columns) {
        query = match kind {
            Kind::Number => query.bind(column!(cells, Number)),
            Kind::Bytes => query.bind(column!(cells, Bytes)),
            Kind::Key => query.bind(column!(cells, Key)),
            Kind::Flag => query.bind(column!(cells, Flag)),
            Kind::Text => {
                let stored = |text: Option<String>| text.map(|text| stored_text(&text).into_owned());
                query.bind(column!(cells, Text).into_iter().map(stored).collect::<Vec<_>>())
            }
        };
    }
    query.execute(connection).await.map(drop)
}

/// A change to a named secret, committed together with the restored rows.
#[derive(Debug, Clone)]
pub enum SecretChange {
    /// Gives it this value.
    Set(&'static str, Vec<u8>),
    /// Removes it.
    Remove(&'static str),
    /// Removes it unless it has this value.
    RemoveUnless(&'static str, Vec<u8>),
}
