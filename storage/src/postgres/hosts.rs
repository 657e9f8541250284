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
use parking_lot::Mutex;
use sqlx::{ConnectOptions as _, PgConnection, Row as _, postgres::PgConnectOptions};
use tokio::{
    sync::SetOnce,
    time::{Instant, timeout, timeout_at},
};

use super::endpoint::Endpoint;

/// How long only the last primary is tried, and how long to wait for a newer one once a primary has responded.
const HEAD_START: Duration = Duration::from_secs(1);
/// How long to look for a primary before falling back to a standby. A longer `connect_timeout` extends it.
const PRIMARY_TIMEOUT: Duration = Duration::from_secs(3);
/// Stands for "no server has been found yet".
const NONE: usize = usize::MAX;
/// More servers than two regions have. The oldest entry is dropped, and that server asked once more.
const WITHOUT_TIMELINE_MAX: usize = 32;

/// The timeline of a primary; 0 on a standby. `pg_control_checkpoint()` lags behind a promotion.
const TIMELINE: &str = "SELECT CASE WHEN pg_is_in_recovery() THEN 0 \
     ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint END";
/// Identifies a server until it restarts, and whose view of it this is.
const IDENTITY: &str = "SELECT concat_ws(' ', pg_postmaster_start_time(), current_database(), current_user)";
const ROLE: &str = "SELECT NOT pg_is_in_recovery(), current_setting('transaction_read_only') = 'off'";

/// The servers that have refused to tell their timeline. Each further question would put an error in their log.
static WITHOUT_TIMELINE: Mutex<Vec<String>> = Mutex::new(Vec::new());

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
    all: Arc<[Endpoint]>,
    last: Arc<AtomicUsize>,
}

impl Hosts {
    /// `all` must not be empty.
    pub(super) fn new(all: Vec<Endpoint>) -> Self {
        Self { all: all.into(), last: Arc::new(AtomicUsize::new(NONE)) }
    }

    pub(super) fn all(&self) -> &[Endpoint] {
        &self.all
    }

    pub(crate) fn first(&self) -> &PgConnectOptions {
        &self.all[0].options
    }

    /// How long connecting may take. With several servers, it must outlast the search for the primary.
    pub(super) fn timeout(&self) -> Duration {
        let search = if self.all.len() > 1 { PRIMARY_TIMEOUT + HEAD_START } else { Duration::ZERO };
        self.all[0].timeout().max(search)
    }

    /// The `application_name` that the operator has chosen.
    pub(super) fn label(&self) -> Option<&str> {
        self.all[0].parameters.get("application_name")
    }

    pub(super) fn without_logging(&self) -> Self {
        let quiet = |mut server: Endpoint| {
            server.options = server.options.disable_statement_logging();
            server
        };
        Self { all: self.all.iter().cloned().map(quiet).collect(), last: self.last.clone() }
    }

    /// Connects to the only server, or to the primary among several.
    pub(crate) async fn connect(&self) -> Result<PgConnection, sqlx::Error> {
        let silent = |_| io::Error::new(io::ErrorKind::TimedOut, "the server does not answer");
        match timeout(self.timeout(), self.connect_to_best()).await.map_err(silent)?? {
            (connection, true) => Ok(connection),
            (_, false) => Err(sqlx::Error::Io(io::Error::other(NoPrimary))),
        }
    }

    /// The same, but falls back to a standby. Also returns whether the server is the only one or a primary.
    pub(super) async fn connect_to_best(&self) -> Result<(PgConnection, bool), sqlx::Error> {
        if let [only] = &*self.all {
            return Ok((only.connect().await?, true));
        }
        let (begun, last) = (Instant::now(), self.last.load(Ordering::Relaxed));
        let last_has_answered = SetOnce::new_with((last == NONE).then_some(()));
        let attempt = async |(at, server)| {
            if at != last {
                let _ = timeout(HEAD_START, last_has_answered.wait()).await;
            }
            (at, ranked(server).await)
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
                        let limit = self.timeout().saturating_sub(HEAD_START);
                        let wait = if rank.is_primary { begun.elapsed() + HEAD_START } else { limit };
                        deadline = Some(begun + wait.min(limit));
                    }
                }
                // A refusal is more informative than a timeout.
                Some((_, Err(error))) if matches!(failure, None | Some(sqlx::Error::Io(_))) => {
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

async fn ranked(server: &Endpoint) -> Result<(Rank, PgConnection), sqlx::Error> {
    let mut connection = server.connect().await?;
    let role = sqlx::query(ROLE).fetch_one(&mut connection).await?;
    let timeline = timeline(&mut connection).await?;
    Ok((Rank { is_primary: role.get(0), is_writable: role.get(1), timeline }, connection))
}

/// The server's timeline; 0 on a standby, or on a managed server that hides it.
pub(super) async fn timeline(connection: &mut PgConnection) -> Result<u32, sqlx::Error> {
    let may_refuse = !WITHOUT_TIMELINE.lock().is_empty();
    if may_refuse {
        let server = identity(connection).await?;
        if WITHOUT_TIMELINE.lock().contains(&server) {
            return Ok(0);
        }
    }
    match sqlx::query(TIMELINE).fetch_one(&mut *connection).await {
        Ok(row) => Ok(row.get::<Option<i64>, _>(0).and_then(|timeline| u32::try_from(timeline).ok()).unwrap_or(0)),
        Err(sqlx::Error::Database(error)) if error.code().is_some_and(|code| is_lasting(&code)) => {
            let server = identity(connection).await?;
            tracing::info!(%error, "the database hides its timeline, so a failover is judged by its data alone");
            let mut known = WITHOUT_TIMELINE.lock();
            known.insert(0, server);
            known.truncate(WITHOUT_TIMELINE_MAX);
            Ok(0)
        }
        Err(error) => Err(error),
    }
}

async fn identity(connection: &mut PgConnection) -> Result<String, sqlx::Error> {
    Ok(sqlx::query(IDENTITY).fetch_one(connection).await?.get(0))
}

/// Whether an error is the server's answer to the question. Each hosted service has its own code for that, so this
/// lists the others: those about the connection, the transaction, the pooler, resources, locks and cancellation.
fn is_lasting(code: &str) -> bool {
    !["08", "25", "26", "40", "42P05", "53", "55P03", "57"].iter().any(|passing| code.starts_with(passing))
}
