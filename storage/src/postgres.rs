//! The cluster store: one PostgreSQL database shared by all nodes.
//!
//! # Durability
//!
//! An append returns once its commit record is on the server's disk, and on the synchronous standby's disk if there
//! is one. Sessions raise `synchronous_commit` to `on` if the server's setting is weaker.
//!
//! # Invariants
//!
//! * An append is one statement, or one transaction if it carries metadata other than mentions. It locks its shards'
//!   fences in shard order, so appends cannot deadlock.
//! * Every session reads at READ COMMITTED. An activation returns the head from the fence row itself, which is
//!   re-read after a lock wait. At a higher isolation level, or from another table, the head would be stale.
//! * Work on a connection runs to completion in its own task, so a cancelled caller leaves no transaction open. The
//!   driver's `Pool::begin` is never used.
//!
//! # Failure
//!
//! A failed connection is replaced. A lane first terminates the old session on the server, or waits for it to end,
//! so that no append can commit after [`resolve`](crate::LogStore::resolve) has reported that it did not. Reads are
//! retried briefly while the server restarts. Appends and writes are not, because their outcome has to be
//! determined first.

mod activate;
mod append;
mod blank;
mod coalesce;
mod database;
mod diagnosis;
mod effects;
mod endpoint;
mod failure;
mod history;
mod hosts;
mod info;
mod log;
mod nodes;
mod open;
mod pool;
mod position;
mod replication;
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
use crate::{append::AppendBatch, error::StoreError, witness::Witness};

pub(crate) use blank::blank;
pub use replication::{ConnectError, Progress, Server, ServerState};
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
    /// Connections that write metadata, 1 to 64.
    pub writers: usize,
}

impl Default for PostgresConfig {
    /// 16 connections: a server accepts 100 by default, so six nodes fit.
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
    /// When and why the server refused the last append; `None` if it did not.
    refused: Arc<Mutex<Option<(Instant, String)>>>,
    witness: Arc<Witness>,
}

impl PostgresStore {
    /// The lane for a batch, chosen by its first shard. An appender that uses only one lane's shards therefore
    /// never waits for another.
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
