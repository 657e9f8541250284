//! The store of a cluster: one PostgreSQL database that all nodes share.
//!
//! # Durability
//!
//! An append returns after its commit record is on the server's disk, and on its synchronous standby's
//! when it has one: sessions raise `synchronous_commit` to `on` where the server says less.
//!
//! # Invariants
//!
//! * An append is one statement, or one transaction when facts other than mentions come with it. It
//!   locks the fences of its shards in the order of their numbers, so appends do not wait in a circle.
//! * Every session reads at READ COMMITTED. The head that an activation returns is the fence row's own,
//!   read again after a lock was waited for; at a higher level, or from another table, it would be stale.
//! * Work on a connection runs to its end in its own task, so a cancelled caller leaves no transaction
//!   open. `Pool::begin` of the driver is never used.
//!
//! # Failure
//!
//! A failed connection is replaced. A lane first ends the old session on the server, or waits for it, so that no append
//! can land after [`resolve`](crate::LogStore::resolve) has said that there was none.
//! Reads that meet a server which is restarting are tried again for a moment; appends and writes are
//! not, since what became of them has to be found out first.

mod activate;
mod append;
mod blank;
mod coalesce;
mod database;
mod diagnosis;
mod effects;
mod failure;
mod history;
mod info;
mod log;
mod nodes;
mod open;
mod pool;
mod rows;
mod session;
mod space;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;
mod upgrade;
mod url;
mod version;
mod watch;

use std::{sync::Arc, time::Instant};

use parking_lot::Mutex;

use self::{coalesce::PageCoalescer, diagnosis::with_diagnosis, failure::WorkError, pool::Pool};
use crate::{append::AppendBatch, error::StoreError};

pub(crate) use blank::blank;
pub(crate) use rows::stored_text;
pub use url::PostgresUrl;
pub use version::SCHEMA_VERSION;

/// How many connections a store may hold open.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PostgresConfig {
    /// Connections that append, 1 to 64. Each serves its share of the shards.
    pub lanes: usize,
    /// Connections that read, 1 to 256.
    pub readers: usize,
    /// Connections that write facts, 1 to 64.
    pub writers: usize,
}

impl Default for PostgresConfig {
    /// 16 connections: a server takes 100 unless it is told otherwise, so six nodes fit.
    fn default() -> Self {
        Self { lanes: 4, readers: 8, writers: 4 }
    }
}

/// The store of a cluster. Clones share it.
#[derive(Debug, Clone)]
pub struct PostgresStore {
    lanes: Arc<[Pool]>,
    readers: Pool,
    writers: Pool,
    pages: Arc<PageCoalescer>,
    /// When and why the server refused the last append; none when it did not.
    refused: Arc<Mutex<Option<(Instant, String)>>>,
}

impl PostgresStore {
    /// The lane that a batch goes by: that of its first shard. An appender that keeps to the shards of
    /// one lane so never waits for another.
    fn lane(&self, batch: &AppendBatch) -> &Pool {
        let shard = batch.shards.first().map_or(0, |part| part.shard.0);
        &self.lanes[shard as usize % self.lanes.len()]
    }
}

pub(crate) fn read_failed(what: &'static str) -> impl Fn(WorkError) -> StoreError {
    move |failure| match failure {
        WorkError::Refused(error) => error,
        WorkError::Failed(source) => StoreError::Read { what, source: with_diagnosis(source) },
    }
}

fn write_failed(what: &'static str) -> impl Fn(WorkError) -> StoreError {
    move |failure| match failure {
        WorkError::Refused(error) => error,
        WorkError::Failed(source) => StoreError::Write { what, source: with_diagnosis(source) },
    }
}
