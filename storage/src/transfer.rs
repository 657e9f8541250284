//! Moves all rows of a store into an empty one: directly from the embedded store to PostgreSQL here, or through a
//! file in [`backup`].
//!
//! # Order of effects
//!
//! Everything is written in one transaction. Before it commits, every row is read back and compared with the source
//! by digest, per room for messages. Any earlier failure leaves the target empty, so an interrupted transfer can
//! simply be restarted.
//!
//! The source is only read. Nothing may write to it during the transfer: the caller holds the lock on its
//! directory.

pub mod backup;
mod cell;
pub(crate) mod connection;
pub(crate) mod digest;
#[cfg(test)]
mod erasure_tests;
mod outcome;
pub(crate) mod packed;
pub(crate) mod shape;
mod tables;

use futures_util::TryStreamExt as _;
use sqlx::{AssertSqlSafe, Executor as _, Row};

use self::{
    connection::{BATCH_BYTES, BATCH_ROWS, StoreConnection},
    digest::Digests,
    outcome::{source, target},
    shape::{Shape, shapes},
};
use crate::{
    log::LogStore,
    postgres::{PostgresConfig, PostgresStore, PostgresUrl},
    sqlite::SqliteStore,
};

pub use self::outcome::{Progress, TransferError, TransferSummary};

/// Moves all of `from` to the database at `to`.
///
/// # Errors
/// [`TransferError`]: nothing was moved.
pub async fn to_postgres(
    from: &SqliteStore,
    to: &PostgresUrl,
    mut progress: impl FnMut(Progress) + Send,
) -> Result<TransferSummary, TransferError> {
    // Creates the tables and checks that the server is suitable.
    PostgresStore::open(to, PostgresConfig::default()).await?.close().await;
    let mut rows = StoreConnection::Sqlite(from.detached_reader().await.map_err(source)?);
    let shapes = shapes();
    let mut into = begin(to, &shapes).await?;
    let mut total = 0;
    for shape in &shapes {
        total += rows.count(shape).await.map_err(source)?;
    }
    let mut steps = Progress { done: 0, total: total * 2 };
    let mut step = |rows: u64| {
        steps.done += rows;
        progress(steps);
    };
    let mut written = Vec::new();
    for shape in &shapes {
        written.push(copy(shape, &mut rows, &mut into, &mut step).await?);
    }
    let moved = compare(&shapes, &written, &mut into, &mut step).await?;
    into.run("COMMIT").await.map_err(target)?;
    // Without statistics the first page queries would be planned blindly.
    into.run("ANALYZE").await.map_err(target)?;
    into.close().await.map_err(target)?;
    Ok(moved)
}

/// Begins the transaction that fills the database at `to`, whose tables must exist and be empty.
pub(crate) async fn begin(to: &PostgresUrl, shapes: &[Shape]) -> Result<StoreConnection, TransferError> {
    let mut into = to.options().connect().await.map_err(target)?;
    into.execute("SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; SET lock_timeout = '5s'")
        .await
        .map_err(target)?;
    into.execute("BEGIN").await.map_err(target)?;
    // Lock the tables and check that they are empty.
    for shape in shapes {
        let lock = format!("LOCK TABLE {} IN EXCLUSIVE MODE", shape.name);
        into.execute(sqlx::raw_sql(AssertSqlSafe(lock))).await.map_err(target)?;
        let any = format!("SELECT EXISTS (SELECT 1 FROM {})", shape.name);
        let row = sqlx::query(AssertSqlSafe(any)).fetch_one(&mut into).await.map_err(target)?;
        if row.get(0) {
            return Err(TransferError::NotEmpty(to.to_string()));
        }
    }
    Ok(StoreConnection::Postgres(into))
}

async fn copy(
    shape: &Shape,
    from: &mut StoreConnection,
    into: &mut StoreConnection,
    step: &mut (impl FnMut(u64) + Send),
) -> Result<Digests, TransferError> {
    let mut digests = Digests::default();
    let (mut batch, mut bytes) = (Vec::new(), 0);
    let mut rows = from.rows(shape);
    while let Some(row) = rows.try_next().await.map_err(source)? {
        digests.add(shape, &row);
        bytes += row.iter().map(cell::Cell::bytes).sum::<usize>();
        batch.push(row);
        if batch.len() >= BATCH_ROWS || bytes >= BATCH_BYTES {
            bytes = 0;
            step(batch.len() as u64);
            into.insert(shape, std::mem::take(&mut batch)).await.map_err(target)?;
        }
    }
    step(batch.len() as u64);
    into.insert(shape, batch).await.map_err(target)?;
    Ok(digests)
}

/// Reads all of `into` and compares it with what was written there.
pub(crate) async fn compare(
    shapes: &[Shape],
    written: &[Digests],
    into: &mut StoreConnection,
    step: &mut (impl FnMut(u64) + Send),
) -> Result<TransferSummary, TransferError> {
    let mut moved = TransferSummary { rows: 0, events: 0, rooms: 0 };
    for (shape, written) in shapes.iter().zip(written) {
        let read = into.digests(shape, step).await.map_err(target)?;
        if let Some(part) = written.different(shape, &read) {
            return Err(TransferError::Differs(part));
        }
        moved.rows += read.rows();
        if shape.by_room {
            moved.rooms = read.0.len() as u64;
            moved.events = read.rows();
        }
    }
    Ok(moved)
}

#[cfg(test)]
mod tests;
