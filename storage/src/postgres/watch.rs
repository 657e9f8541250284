//! Distinguishes a slow server from a dead connection.
//!
//! A client cannot detect a dead connection and would wait for ever. So every [`CHECK_INTERVAL`] the server is
//! asked over another connection whether it is working on the request. Waiting requests share one check, since a
//! new connection for each would slow a busy server or node further.

use std::{
    collections::HashMap,
    fmt,
    time::{Duration, Instant},
};

use sqlx::{Connection as _, Row};
use tokio::sync::Mutex;

use super::{
    failure::WorkError,
    hosts::Hosts,
    session::{Session, no_answer},
};

/// Time between two checks; few statements take as long.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// How long one check may take.
const CHECK_TIMEOUT: Duration = Duration::from_secs(2);
/// How long the server may be unreachable, or wait for its standby: a sender gets its answer within five seconds.
const UNREACHABLE_MAX: Duration = Duration::from_secs(4);
/// The timeout for one unit of work: longer than two statement timeouts.
const WORK_MAX: Duration = Duration::from_secs(12);

/// How long other requests reuse a check. Less than [`CHECK_INTERVAL`], so that the check began after they did.
const SHARED_FOR: Duration = Duration::from_secs(1);

/// The sessions that are running a statement, or finished one within the last second, whose result may be on its way.
const SEEN: &str = "SELECT application_name, wait_event IS NOT DISTINCT FROM 'SyncRep' FROM pg_stat_activity \
     WHERE application_name LIKE 'hubbub %' \
     AND coalesce(state = 'active' OR state_change > clock_timestamp() - interval '1 second', true)";

/// Why a request is given up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LostReason {
    /// The server is reachable and never received the request.
    Connection,
    /// The server cannot be reached.
    Server,
    /// The server takes too long.
    TooSlow,
    /// The server has committed and waits for its synchronous standby.
    Standby,
}

impl LostReason {
    /// Whether other connections are probably dead, too.
    pub(super) const fn is_network(self) -> bool {
        matches!(self, Self::Connection | Self::Server)
    }
}

impl From<LostReason> for WorkError {
    fn from(lost: LostReason) -> Self {
        match lost {
            LostReason::Standby => sqlx::Error::Io(std::io::Error::other(AwaitsStandby)).into(),
            LostReason::Connection | LostReason::Server | LostReason::TooSlow => no_answer().into(),
        }
    }
}

/// The error for a server whose synchronous standby is missing.
#[derive(Debug)]
struct AwaitsStandby;

impl fmt::Display for AwaitsStandby {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the server waits for its synchronous standby")
    }
}

impl std::error::Error for AwaitsStandby {}

pub(super) fn awaits_standby(error: &std::io::Error) -> bool {
    error.get_ref().is_some_and(|inner| inner.is::<AwaitsStandby>())
}

/// For each working session, whether it waits for the standby.
type Working = HashMap<String, bool>;

/// A pool's last check, and when it asked the server.
#[derive(Debug, Default)]
pub(super) struct Watch(Mutex<Option<(Instant, Working)>>);

impl Watch {
    /// Returns once it is clear that the current request of session `name` will not be answered in time.
    pub(super) async fn wait_until_lost(&self, options: &Hosts, name: &str) -> LostReason {
        let begun = Instant::now();
        loop {
            tokio::time::sleep(CHECK_INTERVAL).await;
            // On the heap, since work rarely takes long enough to need it.
            let seen = Box::pin(tokio::time::timeout(CHECK_TIMEOUT, self.session_state(options, name))).await;
            let (lost, after) = match seen {
                // A server that is out of connections is still reachable.
                Ok(Ok(Some(false)) | Err(sqlx::Error::Database(_))) => (LostReason::TooSlow, WORK_MAX),
                Ok(Ok(Some(true))) => (LostReason::Standby, UNREACHABLE_MAX),
                Ok(Ok(None)) => (LostReason::Connection, Duration::ZERO),
                Ok(Err(_)) | Err(_) => (LostReason::Server, UNREACHABLE_MAX),
            };
            if begun.elapsed() >= after {
                return lost;
            }
        }
    }

    /// Whether the session waits for the standby; `None` when it is idle or gone.
    async fn session_state(&self, options: &Hosts, name: &str) -> Result<Option<bool>, sqlx::Error> {
        let mut last = self.0.lock().await;
        if last.as_ref().is_none_or(|(checked_at, _)| checked_at.elapsed() >= SHARED_FOR) {
            let mut session = Session::connect(options, "watch").await?;
            let checked_at = Instant::now();
            let rows = sqlx::query(SEEN).fetch_all(&mut session.connection).await?;
            *last = Some((checked_at, rows.iter().map(|row| (row.get(0), row.get(1))).collect()));
            // An error while closing is harmless.
            let _ = session.connection.close().await;
        }
        Ok(last.as_ref().and_then(|(_, working)| working.get(name).copied()))
    }
}

#[cfg(test)]
mod tests {
    use hubbub_tests::postgres::{fresh_database, sql};

    use super::*;
    use crate::postgres::PostgresUrl;

    #[tokio::test]
    async fn concurrent_liveness_checks_share_a_connection() {
        let database = fresh_database();
        let (url, watch) = (database.parse::<PostgresUrl>().expect("a URL"), Watch::default());
        let checks = (0..20).map(|_| watch.session_state(url.options(), "hubbub gone"));
        assert_eq!(futures_util::future::try_join_all(checks).await.expect("the server runs"), [None; 20]);
        let sessions = sql(&database, "SELECT sessions FROM pg_stat_database WHERE datname = current_database()");
        assert!(sessions.parse::<u32>().expect("a number") < 10, "{sessions} connections");
    }
}
