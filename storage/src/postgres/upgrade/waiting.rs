//! Waits for other sessions without queueing for their locks, and logs who they are.
//!
//! PostgreSQL grants locks in order: while a request for an exclusive lock waits for a long reader, every later query
//! waits behind it. So an upgrade watches `pg_locks` until the long holders are gone, and only then asks, briefly.

use std::{convert::Infallible, time::Duration};

use sqlx::{PgConnection, Row, postgres::PgRow};
use tokio::time::{Instant, sleep};

use crate::postgres::{PostgresUrl, session::Session};

/// Longest wait for other sessions: enough for the dump of a large database. The next start continues the upgrade.
pub(super) const WAIT_MAX: Duration = Duration::from_hours(1);
/// How often locks are polled. A transaction seen by two consecutive polls counts as long.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Shorter waits are not logged.
const NOTICE_AFTER: Duration = Duration::from_secs(1);
/// How often a long wait is logged again.
const NOTICE_INTERVAL: Duration = Duration::from_secs(30);
/// Maximum sessions per log line.
const NAMED_MAX: usize = 5;

/// Transactions that hold a lock on one of the tables `$1`; readers count only if `$2`.
const HOLDERS: &str = "SELECT DISTINCT l.pid, a.application_name, a.usename::text, l.virtualtransaction \
     FROM pg_locks l LEFT JOIN pg_stat_activity a ON a.pid = l.pid \
     WHERE l.granted AND l.pid IS DISTINCT FROM pg_backend_pid() \
     AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database()) \
     AND l.relation IN (SELECT to_regclass(name)::oid FROM unnest($1::text[]) AS name) \
     AND ($2 OR l.mode NOT IN ('AccessShareLock', 'RowShareLock'))";
/// Sessions that the session `$1` waits for.
const BLOCKERS: &str =
    "SELECT pid, application_name, usename::text FROM pg_stat_activity WHERE pid = ANY(pg_blocking_pids($1))";

/// Whom a lock conflicts with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Conflicts {
    Writers,
    ReadersAndWriters,
}

/// One wait: its deadline, and when it is logged next.
#[derive(Debug)]
pub(super) struct Wait {
    deadline: Instant,
    next_notice: Instant,
}

impl Wait {
    pub(super) fn begin() -> Self {
        let now = Instant::now();
        Self { deadline: now + WAIT_MAX, next_notice: now + NOTICE_AFTER }
    }

    /// Sleeps until the next poll, and periodically logs that the upgrade waits for `whom`.
    ///
    /// # Errors
    /// The deadline has passed.
    pub(super) async fn pause(&mut self, whom: &str) -> Result<(), sqlx::Error> {
        if Instant::now() >= self.deadline {
            let minutes = WAIT_MAX.as_secs() / 60;
            return Err(sqlx::Error::InvalidArgument(format!(
                "the upgrade has waited {minutes} minutes for {whom}: end that, or let it finish, and start again"
            )));
        }
        self.notice(whom);
        sleep(POLL_INTERVAL).await;
        Ok(())
    }

    fn notice(&mut self, whom: &str) {
        if Instant::now() >= self.next_notice {
            self.next_notice = Instant::now() + NOTICE_INTERVAL;
            tracing::warn!("the upgrade of the store waits for {whom}; others can read and write meanwhile");
        }
    }

    /// Returns when no long transaction holds a conflicting lock on one of `tables`.
    pub(super) async fn for_long_holders(
        &mut self,
        connection: &mut PgConnection,
        tables: &[String],
        conflicts: Conflicts,
    ) -> Result<(), sqlx::Error> {
        let mut seen: Option<Vec<String>> = None;
        loop {
            let holders = sqlx::query(HOLDERS).bind(tables).bind(conflicts == Conflicts::ReadersAndWriters);
            let mut holders = holders.fetch_all(&mut *connection).await?;
            let transactions = holders.iter().map(|row| row.get::<String, _>(3)).collect();
            if let Some(before) = seen.replace(transactions) {
                holders.retain(|row| before.contains(&row.get::<String, _>(3)));
            }
            if holders.is_empty() {
                return Ok(());
            }
            self.pause(&describe(&holders)).await?;
        }
    }
}

/// Logs the sessions that block `pid`, using a separate connection, until it is dropped.
pub(super) async fn report_blockers(url: &PostgresUrl, pid: i32) -> Infallible {
    let mut wait = Wait::begin();
    sleep(NOTICE_AFTER).await;
    // The upgrade does not depend on this connection.
    if let Ok(mut session) = Session::connect(url.options(), "upgrading").await {
        while let Ok(blockers) = sqlx::query(BLOCKERS).bind(pid).fetch_all(&mut session.connection).await {
            if !blockers.is_empty() {
                wait.notice(&describe(&blockers));
            }
            sleep(POLL_INTERVAL).await;
        }
    }
    std::future::pending().await
}

/// Names sessions, given as process id, application and user, so that an operator finds them in `pg_stat_activity`.
fn describe(sessions: &[PgRow]) -> String {
    let name = |row: &PgRow| {
        let Some(pid) = row.get::<Option<i32>, _>(0) else { return "a prepared transaction".to_owned() };
        let application = row.get::<Option<String>, _>(1).filter(|name| !name.is_empty());
        let user = row.get::<Option<String>, _>(2).map(|user| format!(", user {user}")).unwrap_or_default();
        format!("{} (pid {pid}{user})", application.as_deref().unwrap_or("a session"))
    };
    let mut names: Vec<String> = sessions.iter().take(NAMED_MAX).map(name).collect();
    if sessions.len() > NAMED_MAX {
        names.push(format!("{} more", sessions.len() - NAMED_MAX));
    }
    names.join(", ")
}
