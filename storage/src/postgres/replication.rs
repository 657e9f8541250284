//! One server of a replicated database: what role it has, and the steps of a switch between regions.

mod progress;

use std::time::Duration;

use sqlx::{AssertSqlSafe, Executor as _, PgConnection, Row as _};
use tokio::time::{sleep, timeout};

pub use self::progress::Progress;
use super::{
    PostgresUrl,
    failure::{code, is_transient, open_failed},
    session::no_answer,
};
use crate::error::StoreError;

/// How long a statement may take, other than a promotion.
const STATEMENT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a promotion may take, as in `pg_promote`.
const PROMOTION_TIMEOUT: Duration = Duration::from_secs(60);
/// Maximum scans for sessions that predate a fence, and the pause between scans.
const SWEEPS_MAX: u32 = 50;
const SWEEP_PAUSE: Duration = Duration::from_millis(100);

const ROLE: &str = "SELECT pg_is_in_recovery(), current_setting('transaction_read_only') = 'on', \
     to_regclass('secret') IS NOT NULL";
const EVENTS: &str = "SELECT coalesce(sum(head), 0)::bigint FROM shard_fence";
const SECRET: &str = "SELECT bytes FROM secret WHERE name = $1";
const PUT_SECRET: &str =
    "INSERT INTO secret (name, bytes) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET bytes = $2";
const MAY_PROMOTE: &str = "SELECT has_function_privilege('pg_promote(boolean, integer)', 'execute')";
/// A slot that has lost its log cannot be used again.
const DROP_SLOT: &str = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots \
     WHERE slot_name = $1 AND slot_type = 'physical' AND wal_status = 'lost' AND NOT active";
const CREATE_SLOT: &str = "SELECT pg_create_physical_replication_slot($1::name) \
     WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = $1)";
/// The errors of a managed server for functions of the log: forbidden, missing, unsupported, or switched off.
const HIDDEN: [&str; 4] = ["42501", "42883", "0A000", "55000"];
const DATABASE: &str = "SELECT quote_ident(current_database())";
const NOW: &str = "SELECT clock_timestamp()::text";
/// Ends this user's other sessions that began before `$1`.
const END_OLDER: &str = "WITH older AS MATERIALIZED (SELECT pid FROM pg_stat_activity \
     WHERE datname = current_database() AND usename = current_user AND backend_type = 'client backend' \
     AND pid <> pg_backend_pid() AND backend_start < $1::timestamptz) \
     SELECT count(pg_terminate_backend(pid)) FROM older";

/// Why there is no connection to a server.
#[derive(Debug, thiserror::Error)]
#[error("{error}")]
pub struct ConnectError {
    /// What is wrong, with the remedy.
    pub error: StoreError,
    /// Whether the server is down or out of reach. Otherwise it has answered with a refusal.
    pub is_away: bool,
}

/// The role of a server, and how much of the store it has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerState {
    /// Whether it replays another server's log.
    pub is_standby: bool,
    /// Whether new sessions cannot write.
    pub is_read_only: bool,
    /// The events of all rooms.
    pub events: u64,
    /// The secrets that were asked for, in that order.
    pub secrets: Vec<Option<Vec<u8>>>,
}

/// A connection to the primary that a URL names, or else to a standby. Every method fails with
/// [`StoreError::Open`], whose sentence names the server.
#[derive(Debug)]
pub struct Server {
    url: PostgresUrl,
    connection: PgConnection,
    /// Whether it has refused to show its progress, and is not asked again.
    hides_progress: bool,
}

async fn within<T>(
    limit: Duration,
    url: &PostgresUrl,
    work: impl Future<Output = Result<T, sqlx::Error>>,
) -> Result<T, StoreError> {
    timeout(limit, work).await.unwrap_or_else(|_| Err(no_answer())).map_err(|error| open_failed(url, &error))
}

impl Server {
    /// Connects.
    ///
    /// # Errors
    /// [`ConnectError`].
    pub async fn connect(url: &PostgresUrl) -> Result<Self, ConnectError> {
        let hosts = url.options().without_logging();
        match timeout(hosts.timeout(), Box::pin(hosts.connect_to_best())).await.unwrap_or_else(|_| Err(no_answer()))
        {
            Ok((connection, _)) => Ok(Self { url: url.clone(), connection, hides_progress: false }),
            Err(error) => Err(ConnectError { error: open_failed(url, &error), is_away: is_transient(&error) }),
        }
    }

    /// Its state, with the values of `secrets`.
    ///
    /// # Errors
    /// [`StoreError::Open`].
    pub async fn state(&mut self, secrets: &[&str]) -> Result<ServerState, StoreError> {
        let connection = &mut self.connection;
        let read = async {
            let role = sqlx::query(ROLE).fetch_one(&mut *connection).await?;
            let (is_standby, is_read_only) = (role.get(0), role.get(1));
            let mut state = ServerState { is_standby, is_read_only, events: 0, secrets: vec![None; secrets.len()] };
            if role.get(2) {
                state.events =
                    sqlx::query(EVENTS).fetch_one(&mut *connection).await?.get::<i64, _>(0).cast_unsigned();
                for (name, value) in secrets.iter().zip(&mut state.secrets) {
                    *value = sqlx::query(SECRET)
                        .bind(name)
                        .fetch_optional(&mut *connection)
                        .await?
                        .map(|row| row.get(0));
                }
            }
            Ok(state)
        };
        within(STATEMENT_TIMEOUT, &self.url, read).await
    }

    /// Its place in replication.
    ///
    /// # Errors
    /// [`StoreError::Open`].
    pub async fn progress(&mut self) -> Result<Progress, StoreError> {
        let (connection, is_hidden) = (&mut self.connection, &mut self.hides_progress);
        let read = async {
            if !*is_hidden {
                match Progress::read(connection).await {
                    Err(error) if HIDDEN.contains(&code(&error)) => *is_hidden = true,
                    read => return read,
                }
            }
            Ok(Progress::default())
        };
        within(STATEMENT_TIMEOUT, &self.url, read).await
    }

    /// The id of the process that serves this connection, on the server's machine.
    ///
    /// # Errors
    /// [`StoreError::Open`].
    pub async fn process(&mut self) -> Result<i32, StoreError> {
        let read = sqlx::query("SELECT pg_backend_pid()").fetch_one(&mut self.connection);
        Ok(within(STATEMENT_TIMEOUT, &self.url, read).await?.get(0))
    }

    /// Makes sure that a standby can use the replication slot `name`. A new slot keeps no log until one does.
    ///
    /// # Errors
    /// [`StoreError::Open`].
    pub async fn renew_slot(&mut self, name: &str) -> Result<(), StoreError> {
        for statement in [DROP_SLOT, CREATE_SLOT] {
            within(STATEMENT_TIMEOUT, &self.url, sqlx::query(statement).bind(name).execute(&mut self.connection))
                .await?;
        }
        Ok(())
    }

    /// Whether this user may call [`Server::promote`].
    ///
    /// # Errors
    /// [`StoreError::Open`].
    pub async fn may_promote(&mut self) -> Result<bool, StoreError> {
        let read = sqlx::query(MAY_PROMOTE).fetch_one(&mut self.connection);
        Ok(within(STATEMENT_TIMEOUT, &self.url, read).await?.get(0))
    }

    /// Makes a standby the primary, and waits for that.
    ///
    /// # Errors
    /// [`StoreError::Open`].
    pub async fn promote(&mut self) -> Result<(), StoreError> {
        within(PROMOTION_TIMEOUT, &self.url, self.connection.execute("SELECT pg_promote()")).await.map(drop)
    }

    /// Makes the database read-only, sets a secret in the same transaction, and ends this user's earlier sessions. The
    /// setting is part of the database, so it survives restarts and failovers.
    ///
    /// # Errors
    /// [`StoreError::Open`].
    pub async fn fence(&mut self, secret: &str, value: &[u8]) -> Result<(), StoreError> {
        self.alter("SET default_transaction_read_only = on", Some((secret, value))).await?;
        let connection = &mut self.connection;
        let sweep = async {
            // A session that is starting may not be listed yet, and may have read the old setting.
            sleep(SWEEP_PAUSE).await;
            let fenced_at: String = sqlx::query(NOW).fetch_one(&mut *connection).await?.get(0);
            for _ in 0..SWEEPS_MAX {
                if sqlx::query(END_OLDER).bind(&fenced_at).fetch_one(&mut *connection).await?.get::<i64, _>(0) == 0
                {
                    return Ok(());
                }
                sleep(SWEEP_PAUSE).await;
            }
            Err(no_answer())
        };
        within(STATEMENT_TIMEOUT + SWEEP_PAUSE * SWEEPS_MAX, &self.url, sweep).await
    }

    /// Lets new sessions write again.
    ///
    /// # Errors
    /// [`StoreError::Open`].
    pub async fn lift_fence(&mut self) -> Result<(), StoreError> {
        self.alter("RESET default_transaction_read_only", None).await
    }

    async fn alter(&mut self, change: &str, secret: Option<(&str, &[u8])>) -> Result<(), StoreError> {
        let lacks_standby = self.progress().await?.lacks_standby();
        let connection = &mut self.connection;
        let alter = async {
            let database: String = sqlx::query(DATABASE).fetch_one(&mut *connection).await?.get(0);
            connection.execute("BEGIN READ WRITE").await?;
            if lacks_standby {
                // The commit would hang, and take effect whenever the standby returns.
                connection.execute("SET LOCAL synchronous_commit = local").await?;
            }
            connection.execute(AssertSqlSafe(format!("ALTER DATABASE {database} {change}"))).await?;
            if let Some((name, value)) = secret {
                sqlx::query(PUT_SECRET).bind(name).bind(value).execute(&mut *connection).await?;
            }
            connection.execute("COMMIT").await.map(drop)
        };
        within(STATEMENT_TIMEOUT, &self.url, alter).await
    }
}

#[cfg(test)]
mod tests {
    use tokio::{io::AsyncReadExt as _, net::TcpListener};

    use super::*;

    /// A proxy without a backend does this. It used to count as a refusal, which made a waiting node exit.
    #[tokio::test]
    async fn immediately_closed_connection_counts_as_unreachable() {
        let listener = TcpListener::bind(("127.0.0.1", hubbub_tests::free_port())).await.expect("a free port");
        let url = format!("postgres://ada@{}/chat?sslmode=prefer", listener.local_addr().expect("it is bound"));
        let url: PostgresUrl = url.parse().expect("a URL");
        let close =
            async { listener.accept().await.expect("a client").0.read_u64().await.expect("the request for TLS") };
        let failure = tokio::join!(Server::connect(&url), close).0.expect_err("there is no server");
        assert!(failure.is_away && failure.to_string().contains("start the server"), "{failure}");
    }
}
