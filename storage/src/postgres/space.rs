//! Health of appends: whether the database has disk space and its synchronous standby.
//!
//! A write that changes no row succeeds on a full disk, so it proves nothing. After the server has refused an
//! append, [`LogStore::check_writes`](crate::LogStore::check_writes) inserts a row that needs new pages, and rolls back.
//! That may succeed where a message fails, in another file for instance, so a failure is remembered for a while.

use std::time::{Duration, Instant};

use sqlx::{Executor as _, PgConnection};

use super::{
    PostgresStore,
    diagnosis::{AWAITS_STANDBY, diagnosis_text},
    failure::WorkError,
    pool::{Pool, Work},
    write_failed,
};
use crate::{
    error::StoreError,
    sql::{
        Database as _,
        columns::Columns as _,
        statement::{Statement, Value},
    },
};

/// How long a failed append is reported, unless another one succeeds before.
const REMEMBER_FAILURE: Duration = Duration::from_secs(10);
/// Inserts an incompressible 64 KiB message in no room, which cannot fit into existing pages.
const LARGE: &str = "INSERT INTO message (room_id, seq, shard_seq, sender, ts, shard_id, kind, body) \
     SELECT -1, 0, 0, 0, 0, -1, 0, string_agg(sha256(n::text::bytea), '') FROM generate_series(1, 2048) AS s(n)";

/// How many of these sessions have committed and wait for the synchronous standby.
const WAITING_FOR_STANDBY: &str =
    "SELECT count(*) FROM pg_stat_activity WHERE application_name = ANY($1) AND wait_event = 'SyncRep'";

struct WriteLarge;

impl Work<()> for WriteLarge {
    async fn run(self, connection: &mut PgConnection) -> Result<(), WorkError> {
        connection.execute("BEGIN").await?;
        let stored = connection.execute(LARGE).await.map(drop).map_err(WorkError::from);
        if stored.as_ref().is_err_and(WorkError::breaks_connection) {
            return stored;
        }
        connection.execute("ROLLBACK").await?;
        stored
    }
}

impl PostgresStore {
    /// Remembers an append that the server itself refused; connection failures show elsewhere.
    pub(super) fn record_outcome<T>(&self, appended: Result<T, WorkError>) -> Result<T, WorkError> {
        let refused = match &appended {
            Err(failure @ WorkError::Failed(cause)) if !failure.breaks_connection() => {
                Some((Instant::now(), diagnosis_text(cause)))
            }
            _ => None,
        };
        if refused.is_some() || self.refused.lock().is_some() {
            *self.refused.lock() = refused;
        }
        appended
    }

    /// Fails if appends would: the standby is missing, or the last append was refused and there is still no space.
    pub(super) async fn check_space(&self) -> Result<(), StoreError> {
        let orphaned: Vec<String> = self.lanes.iter().flat_map(Pool::orphaned).collect();
        if !orphaned.is_empty() {
            let awaiting =
                self.read("sessions", Statement::of(WAITING_FOR_STANDBY).bind(Value::Texts(orphaned))).await?;
            if awaiting.first().is_some_and(|row| row.number(0) > 0) {
                return Err(StoreError::Write { what: "events", source: AWAITS_STANDBY.into() });
            }
        }
        let Some((at, why)) = self.refused.lock().clone() else { return Ok(()) };
        self.writers.run(WriteLarge).await.map_err(write_failed("anything"))?;
        if at.elapsed() < REMEMBER_FAILURE {
            return Err(StoreError::Write { what: "events", source: why.into() });
        }
        *self.refused.lock() = None;
        Ok(())
    }
}
