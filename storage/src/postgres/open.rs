//! Connects, and checks the server and the version of the schema. `upgrade.rs` changes the schema.

use std::{sync::Arc, time::Duration};

use futures_util::future::BoxFuture;
use sqlx::{Connection, Executor as _, PgConnection, Row};

use super::{
    PostgresConfig, PostgresStore, PostgresUrl,
    failure::{open_failed, read_only},
    hosts::Hosts,
    pool::{Pool, RETRY_CONNECT},
    session::Session,
    upgrade::migrate,
    version::{MIGRATIONS, SCHEMA_VERSION, version},
};
use crate::{error::StoreError, sql::redaction, store::Store, witness::Witness};

/// The oldest server version with every feature we use, 14, in PostgreSQL's numeric format.
const SERVER_MIN: i32 = 140_000;
/// How long an idle connection is used without a ping. Writers are always pinged: a write on a dead connection cannot be
/// retried, since its outcome is unknown.
const TRUSTED_IDLE: Duration = Duration::from_secs(1);

const SERVER: &str = "SELECT current_setting('server_version_num')::int, \
     pg_is_in_recovery() OR current_setting('transaction_read_only') = 'on', \
     current_setting('server_encoding'), current_setting('fsync')";

impl PostgresStore {
    /// Opens the store in the database at `url`, creating or upgrading its tables.
    ///
    /// # Errors
    /// [`StoreError::Open`] with a message that gives the remedy: the database is unreachable, refuses access, is
    /// read-only, is out of connections, or has a newer version.
    pub async fn open(url: &PostgresUrl, config: PostgresConfig) -> Result<Self, StoreError> {
        Self::open_with(url, config, url.options().without_logging()).await
    }

    /// The same, but leaves an earlier release's tables unchanged. In such a store only the secrets are usable.
    ///
    /// # Errors
    /// As [`PostgresStore::open`].
    pub fn open_without_upgrade(
        url: &PostgresUrl,
        config: PostgresConfig,
    ) -> BoxFuture<'_, Result<Self, StoreError>> {
        Box::pin(async move {
            let options = url.options().without_logging();
            let mut session = connect(url, &options).await?;
            let schema = version(&mut session.connection, url, SCHEMA_VERSION).await?;
            if schema == 0 {
                Box::pin(migrate(&mut session.connection, url, MIGRATIONS)).await?;
            }
            // An error while closing is harmless.
            let _ = session.connection.close().await;
            let store = Self::with_pools(config, &options);
            if schema == SCHEMA_VERSION {
                redaction::redact_earlier_deletions(&store).await?;
            }
            Ok(store)
        })
    }

    /// Converts to a trait object. A cast in another crate would compile all queries again there.
    #[must_use]
    pub fn shared(self) -> Arc<dyn Store> {
        Arc::new(self)
    }

    /// Upgrades the tables at `url`, or completes an interrupted upgrade. Logs the sessions that block it.
    ///
    /// # Errors
    /// As [`PostgresStore::open`].
    pub fn upgrade(url: &PostgresUrl) -> BoxFuture<'_, Result<(), StoreError>> {
        Box::pin(async move { upgrade_with(url, &url.options().without_logging()).await })
    }

    pub(super) async fn open_with(
        url: &PostgresUrl,
        config: PostgresConfig,
        options: Hosts,
    ) -> Result<Self, StoreError> {
        upgrade_with(url, &options).await?;
        let store = Self::with_pools(config, &options);
        redaction::redact_earlier_deletions(&store).await?;
        Ok(store)
    }

    /// A connection outside the pools, without the usual timeouts: reading a large table takes time.
    pub(crate) async fn backup_connection(&self) -> Result<PgConnection, sqlx::Error> {
        let mut connection = Session::connect(self.readers.options(), "backup").await?.connection;
        connection.execute("SET statement_timeout = 0; SET idle_in_transaction_session_timeout = '5min'").await?;
        Ok(connection)
    }

    fn with_pools(config: PostgresConfig, options: &Hosts) -> Self {
        let (outage, witness) = (Arc::default(), Arc::<Witness>::default());
        let pool = |name, max: usize, times, writes: bool| {
            Pool::new(name, options.clone(), max.max(1), times, &outage, writes.then(|| witness.clone()))
        };
        let lane = |_| pool("lanes", 1, (Duration::ZERO, TRUSTED_IDLE), true);
        let lanes = (0..config.lanes.max(1)).map(lane).collect();
        let readers = pool("readers", config.readers, (RETRY_CONNECT, TRUSTED_IDLE), false);
        let writers = pool("writers", config.writers, (RETRY_CONNECT, Duration::ZERO), true);
        Self { lanes, readers, writers, pages: Arc::default(), refused: Arc::default(), witness }
    }
}

/// Connects, and checks that the server is suitable for a store.
async fn connect(url: &PostgresUrl, options: &Hosts) -> Result<Session, StoreError> {
    let mut session = Session::connect(options, "opening").await.map_err(|error| open_failed(url, &error))?;
    check(&mut session.connection, url).await?;
    Ok(session)
}

async fn upgrade_with(url: &PostgresUrl, options: &Hosts) -> Result<(), StoreError> {
    let mut session = connect(url, options).await?;
    // Boxed, since everything that opens a store would otherwise carry this large future.
    Box::pin(migrate(&mut session.connection, url, MIGRATIONS)).await?;
    // An error while closing is harmless.
    let _ = session.connection.close().await;
    Ok(())
}

async fn check(connection: &mut PgConnection, url: &PostgresUrl) -> Result<(), StoreError> {
    let row = sqlx::query(SERVER).fetch_one(connection).await.map_err(|error| open_failed(url, &error))?;
    let (version, reads_only): (i32, bool) = (row.get(0), row.get(1));
    let (encoding, fsync): (String, String) = (row.get(2), row.get(3));
    if version < SERVER_MIN {
        let (is, min) = (version / 10_000, SERVER_MIN / 10_000);
        return Err(StoreError::Open(format!("{url} is PostgreSQL {is}: Hubbub needs {min} or later")));
    }
    if reads_only {
        return Err(StoreError::Open(read_only(url)));
    }
    if encoding != "UTF8" {
        return Err(StoreError::Open(format!(
            "{url} stores texts as {encoding}: make a database with `createdb --encoding=UTF8 --template=template0`"
        )));
    }
    if fsync != "on" {
        tracing::warn!("the server of {url} runs with fsync off: a crash of its machine loses messages");
    }
    Ok(())
}
