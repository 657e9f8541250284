//! Checkpoints the journal in the background during bulk appends.
//!
//! The writer still checkpoints when the journal is full, which blocks commits. Background checkpoints keep that short.

use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering},
};

use sqlx::{Connection, SqliteConnection, sqlite::SqliteConnectOptions};
use tokio::sync::Mutex;

/// Events between two checkpoints: about 1 MB of the journal's 16.
const EVENTS_BETWEEN: usize = 2_000;

/// A connection that only makes checkpoints, opened when it is first needed.
#[derive(Debug)]
pub(super) struct Checkpoints {
    /// How to open the connection, and the connection; neither once the store is closed.
    state: Mutex<(Option<SqliteConnectOptions>, Option<SqliteConnection>)>,
    events: AtomicUsize,
}

impl Checkpoints {
    pub(super) fn new(options: SqliteConnectOptions) -> Arc<Self> {
        Arc::new(Self { state: Mutex::new((Some(options), None)), events: AtomicUsize::new(0) })
    }

    /// Counts committed events, and starts a checkpoint if one is due and none is running.
    pub(super) fn after(self: &Arc<Self>, events: usize) {
        if self.events.fetch_add(events, Ordering::Relaxed) + events < EVENTS_BETWEEN {
            return;
        }
        self.events.store(0, Ordering::Relaxed);
        let this = Arc::clone(self);
        tokio::spawn(async move {
            if let Err(error) = this.run().await {
                tracing::debug!(%error, "a background checkpoint failed; the writer will checkpoint instead");
            }
        });
    }

    async fn run(&self) -> Result<(), sqlx::Error> {
        let Ok(mut held) = self.state.try_lock() else { return Ok(()) };
        let (Some(options), connection) = &mut *held else { return Ok(()) };
        let connection = match connection {
            Some(open) => open,
            None => connection.insert(SqliteConnection::connect_with(options).await?),
        };
        sqlx::query("PRAGMA wal_checkpoint(PASSIVE)").execute(connection).await.map(drop)
    }

    /// Waits for a running checkpoint, and closes the connection.
    pub(super) async fn close(&self) {
        if let (_, Some(connection)) = std::mem::take(&mut *self.state.lock().await) {
            // It has no transaction to lose.
            let _ = connection.close().await;
        }
    }
}
