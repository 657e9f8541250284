//! The embedded store: one SQLite file, one writer, a few readers.
//!
//! # Durability
//!
//! The journal is a write-ahead log with `synchronous = FULL`: a commit has returned only after its
//! pages were synced, so what was acknowledged survives a `kill -9` and a loss of power.
//!
//! # Failure
//!
//! Each write is one transaction on the single writing connection. Callers wait for it in order; one that is cancelled
//! while it waits has written nothing. A transaction runs in its own task, so a cancelled caller cannot leave it half
//! done. One that fails, on a full disk for instance, is rolled back; the store works again once there is space.

mod append;
mod blank;
mod checkpoints;
mod copy_guard;
mod database;
mod effects;
mod fast_append;
mod history;
mod info;
mod migrations;
mod open;
mod stopped;
#[cfg(test)]
mod tests;

use std::{sync::Arc, time::Duration};

use sqlx::{AssertSqlSafe, Connection, Sqlite, SqliteConnection, pool::PoolConnection, sqlite::SqlitePool};
use tokio::{sync::Mutex, time::Instant};

use crate::{
    error::{Cause, StoreError},
    witness::Witness,
};

pub(crate) use blank::blank;
pub use migrations::SCHEMA_VERSION;
pub(crate) use open::open_failed;

/// How long a failed write is reported, unless another write succeeds first.
const REMEMBER_FAILURE: Duration = Duration::from_secs(10);

/// The embedded store. Clones share it.
#[derive(Debug, Clone)]
pub struct SqliteStore {
    /// The writing connection, until the store is closed.
    writer: Arc<Mutex<Option<Writer>>>,
    readers: SqlitePool,
    checkpoints: Arc<checkpoints::Checkpoints>,
    /// When and why the last write failed, on a full disk for instance; `None` if it succeeded.
    failed: Arc<parking_lot::Mutex<Option<(Instant, String)>>>,
    witness: Arc<Witness>,
}

impl SqliteStore {
    /// Runs `work` in a transaction on the writing connection.
    async fn write<T, F>(&self, what: &'static str, work: F) -> Result<T, StoreError>
    where
        T: Send + 'static,
        F: AsyncWork<T>,
    {
        // Here, not in the task: a cancelled write must be queued before the caller's next one.
        let mut writer = Arc::clone(&self.writer).lock_owned().await;
        let task = tokio::spawn(async move {
            let writer = writer.as_mut().ok_or(sqlx::Error::PoolClosed)?;
            writer.run(Transaction(work)).await
        });
        match task.await {
            Ok(done) => self.record_outcome(what, done),
            Err(panicked) => Err(StoreError::Write { what, source: panicked.into() }),
        }
    }

    /// After a failed write, tests with a no-op write whether writes work again. The probe is small and may fit
    /// where a message does not, so a failure is remembered for a while.
    async fn check(&self) -> Result<(), StoreError> {
        let Some((at, why)) = self.failed.lock().clone() else { return Ok(()) };
        self.write("a probe", Probe).await?;
        if at.elapsed() < REMEMBER_FAILURE {
            *self.failed.lock() = Some((at, why.clone()));
            return Err(StoreError::Write { what: "events", source: why.into() });
        }
        Ok(())
    }

    /// Remembers the outcome of a write for [`SqliteStore::check`].
    fn record_outcome<T>(&self, what: &'static str, done: Result<T, WorkError>) -> Result<T, StoreError> {
        match &done {
            Ok(_) => *self.failed.lock() = None,
            Err(WorkError::Failed(error)) => *self.failed.lock() = Some((Instant::now(), error.to_string())),
            Err(WorkError::Refused(_)) => {}
        }
        done.map_err(|failure| failure.into_write_error(what))
    }

    async fn reader(&self) -> Result<PoolConnection<Sqlite>, sqlx::Error> {
        self.readers.acquire().await
    }

    /// A dedicated read connection for the caller.
    pub(crate) async fn detached_reader(&self) -> Result<SqliteConnection, sqlx::Error> {
        Ok(self.reader().await?.detach())
    }

    /// Closes the connections: running operations finish, later ones fail. The journal is merged into the file.
    pub async fn close(&self) {
        self.readers.close().await;
        self.checkpoints.close().await;
        let writer = self.writer.lock().await.take();
        if let Some(mut writer) = writer {
            // Without this the file still opens: its mark matches its inode.
            let _ = copy_guard::unmark(writer.connection().await).await;
            // If the journal cannot be merged, the next start picks it up.
            let _ = writer.connection.close().await;
        }
    }
}

/// Rewrites the schema version, which writes a journal page without changing anything.
struct Probe;

impl AsyncWork<()> for Probe {
    async fn run(self, connection: &mut SqliteConnection) -> Result<(), WorkError> {
        let set = AssertSqlSafe(format!("PRAGMA user_version = {SCHEMA_VERSION}"));
        sqlx::query(set).execute(connection).await.map(drop).map_err(WorkError::Failed)
    }
}

/// Why a transaction was rolled back.
pub(crate) enum WorkError {
    /// The work was refused; the reason is passed to the caller.
    Refused(StoreError),
    /// The database failed.
    Failed(sqlx::Error),
}

impl WorkError {
    /// The error returned to the caller when writing `what` fails.
    fn into_write_error(self, what: &'static str) -> StoreError {
        match self {
            Self::Refused(error) => error,
            Self::Failed(error) => StoreError::Write { what, source: error.into() },
        }
    }
}

impl From<sqlx::Error> for WorkError {
    fn from(error: sqlx::Error) -> Self {
        Self::Failed(error)
    }
}

/// Work inside a transaction.
pub(crate) trait AsyncWork<T>: Send + 'static {
    fn run(self, connection: &mut SqliteConnection) -> impl Future<Output = Result<T, WorkError>> + Send;
}

/// The writing connection.
#[derive(Debug)]
struct Writer {
    connection: SqliteConnection,
    /// Whether work is running. If it is still set when the next work starts, the last one panicked and may have left a
    /// transaction open.
    busy: bool,
}

impl Writer {
    const fn of(connection: SqliteConnection) -> Self {
        Self { connection, busy: false }
    }

    /// The connection, with no transaction open.
    async fn connection(&mut self) -> &mut SqliteConnection {
        if std::mem::take(&mut self.busy) {
            rollback(&mut self.connection).await;
        }
        &mut self.connection
    }

    async fn run<T>(&mut self, work: impl AsyncWork<T>) -> Result<T, WorkError> {
        self.connection().await;
        self.busy = true;
        let done = work.run(&mut self.connection).await;
        self.busy = false;
        done
    }
}

/// Runs work in its own transaction, which is committed on success and rolled back otherwise.
struct Transaction<F>(F);

impl<T: Send, F: AsyncWork<T>> AsyncWork<T> for Transaction<F> {
    async fn run(self, connection: &mut SqliteConnection) -> Result<T, WorkError> {
        sqlx::query("BEGIN IMMEDIATE").execute(&mut *connection).await?;
        let done = self.0.run(connection).await;
        let end = match done {
            Ok(done) => {
                sqlx::query("COMMIT").execute(&mut *connection).await.map(|_| done).map_err(WorkError::Failed)
            }
            Err(failure) => Err(failure),
        };
        if end.is_err() {
            rollback(connection).await;
        }
        end
    }
}

/// Rolls back. After some failures SQLite has already done so, and reports that there is nothing to roll back.
async fn rollback(connection: &mut SqliteConnection) {
    let _ = sqlx::query("ROLLBACK").execute(connection).await;
}

fn read_failed(what: &'static str) -> impl Fn(sqlx::Error) -> StoreError {
    move |source| StoreError::Read { what, source: Cause::from(source) }
}
