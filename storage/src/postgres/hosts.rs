//! The servers that a URL names, and the search for the primary among them.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use futures_util::{StreamExt as _, stream::FuturesUnordered};
use sqlx::{ConnectOptions as _, Connection as _, PgConnection, Row as _, postgres::PgConnectOptions};
use tokio::{
    sync::SetOnce,
    time::{Instant, timeout, timeout_at},
};

/// How long only the last primary is tried, and how long to wait for a newer one once a primary has responded.
const HEAD_START: Duration = Duration::from_secs(1);
/// How long to look for a primary before falling back to a standby. Shorter than the connection timeout.
const PRIMARY_TIMEOUT: Duration = Duration::from_secs(3);
/// Stands for "no server has been found yet".
const NONE: usize = usize::MAX;
/// The driver's message when a connection is closed before the server's first byte.
const CLOSED_AT_ONCE: &str = "unexpected response from SSLRequest: 0x00";

/// The timeline of a primary; 0 on a standby. `pg_control_checkpoint()` lags behind a promotion.
const TIMELINE: &str = "SELECT CASE WHEN pg_is_in_recovery() THEN 0 \
     ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint END";
const ROLE: &str = "SELECT NOT pg_is_in_recovery(), current_setting('transaction_read_only') = 'off'";

/// The error for several servers of which only standbys answer.
#[derive(Debug, thiserror::Error)]
#[error("none of the servers that answer is a primary")]
struct NoPrimary;

/// How well a server suits a store; the greatest is chosen. After a failover, an old primary that has come back has the
/// lower timeline.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_writable: bool,
    is_primary: bool,
    timeline: u32,
}

/// One or more servers with the same database. Clones share which of them answered last.
#[derive(Debug, Clone)]
pub(crate) struct Hosts {
    all: Arc<[PgConnectOptions]>,
    last: Arc<AtomicUsize>,
}

impl Hosts {
    pub(super) fn new(first: PgConnectOptions, others: Vec<PgConnectOptions>) -> Self {
        Self { all: [first].into_iter().chain(others).collect(), last: Arc::new(AtomicUsize::new(NONE)) }
    }

    pub(crate) fn all(&self) -> &[PgConnectOptions] {
        &self.all
    }

    pub(crate) fn first(&self) -> &PgConnectOptions {
        &self.all[0]
    }

    pub(super) fn without_logging(&self) -> Self {
        let all = self.all.iter().cloned().map(PgConnectOptions::disable_statement_logging).collect();
        Self { all, last: self.last.clone() }
    }

    /// Connects to the only server, or to the primary among several.
    pub(crate) async fn connect(&self) -> Result<PgConnection, sqlx::Error> {
        match self.connect_to_best().await? {
            (connection, true) => Ok(connection),
            (_, false) => Err(sqlx::Error::Io(io::Error::other(NoPrimary))),
        }
    }

    /// The same, but falls back to a standby. Also returns whether the server is the only one or a primary.
    pub(super) async fn connect_to_best(&self) -> Result<(PgConnection, bool), sqlx::Error> {
        if let [only] = &*self.all {
            return Ok((connect_to(only).await?, true));
        }
        let (begun, last) = (Instant::now(), self.last.load(Ordering::Relaxed));
        let last_has_answered = SetOnce::new_with((last == NONE).then_some(()));
        let attempt = async |(at, options)| {
            if at != last {
                let _ = timeout(HEAD_START, last_has_answered.wait()).await;
            }
            (at, ranked(options).await)
        };
        let mut answers: FuturesUnordered<_> = self.all.iter().enumerate().map(attempt).collect();
        let (mut best, mut failure, mut deadline) = (None::<(Rank, usize, PgConnection)>, None, None);
        loop {
            let answer = match deadline {
                Some(deadline) => timeout_at(deadline, answers.next()).await.unwrap_or(None),
                None => answers.next().await,
            };
            let _ = last_has_answered.set(());
            match answer {
                Some((at, Ok((rank, connection)))) => {
                    if best.as_ref().is_none_or(|(best, ..)| rank > *best) {
                        best = Some((rank, at, connection));
                        if at == last && rank.is_writable {
                            break;
                        }
                        let wait = if rank.is_primary { begun.elapsed() + HEAD_START } else { PRIMARY_TIMEOUT };
                        deadline = Some(begun + wait.min(PRIMARY_TIMEOUT));
                    }
                }
                // A refusal is more informative than a timeout.
                Some((_, Err(error))) if !matches!(failure, Some(sqlx::Error::Database(_))) => {
                    failure = Some(error);
                }
                Some(_) => {}
                None => break,
            }
        }
        let (rank, at, connection) = best.ok_or_else(|| failure.unwrap_or(sqlx::Error::PoolClosed))?;
        self.last.store(at, Ordering::Relaxed);
        Ok((connection, rank.is_primary))
    }
}

/// Reports a connection that is closed at once, as by a proxy without a server, like any other that breaks.
async fn connect_to(options: &PgConnectOptions) -> Result<PgConnection, sqlx::Error> {
    PgConnection::connect_with(options).await.map_err(|error| match error {
        sqlx::Error::Protocol(message) if message.starts_with(CLOSED_AT_ONCE) => {
            io::Error::new(io::ErrorKind::UnexpectedEof, "the connection was closed").into()
        }
        other => other,
    })
}

async fn ranked(options: &PgConnectOptions) -> Result<(Rank, PgConnection), sqlx::Error> {
    let mut connection = connect_to(options).await?;
    let role = sqlx::query(ROLE).fetch_one(&mut connection).await?;
    let timeline = timeline(&mut connection).await?;
    Ok((Rank { is_primary: role.get(0), is_writable: role.get(1), timeline }, connection))
}

/// The server's timeline; 0 on a standby, or on a managed server that hides it.
pub(super) async fn timeline(connection: &mut PgConnection) -> Result<u32, sqlx::Error> {
    match sqlx::query(TIMELINE).fetch_one(connection).await {
        Ok(row) => Ok(u32::try_from(row.get::<i64, _>(0)).unwrap_or(0)),
        // The function is forbidden, missing or unsupported.
        Err(sqlx::Error::Database(error))
            if matches!(error.code().as_deref(), Some("42501" | "42883" | "0A000")) =>
        {
            Ok(0)
        }
        Err(error) => Err(error),
    }
}
