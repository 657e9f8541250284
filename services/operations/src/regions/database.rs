//! One listed database server: asking it, and judging its answer against the primary's.

use std::{fmt, time::Duration};

use futures_util::future::join_all;
use hubbub_base::failure::Failure;
use hubbub_storage::{PostgresUrl, StoreError, postgres::Server};
use tokio::time::{sleep, timeout};

use super::active::Observation;

/// Caps a long `connect_timeout`, or one dead server would hold up `doctor` and a switch for that long.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Why a server's state is not known. Each holds a sentence with the remedy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NoAnswer {
    /// It is down or out of reach.
    Away(String),
    /// It runs, but has refused the connection or a query.
    Refused(String),
    /// One of its records cannot be read.
    Damaged(String),
}

impl From<&NoAnswer> for Failure {
    fn from(why: &NoAnswer) -> Self {
        match why {
            NoAnswer::Away(why) | NoAnswer::Refused(why) => Self::Failed(why.clone()),
            NoAnswer::Damaged(why) => Self::Damaged(why.clone()),
        }
    }
}

/// A server, and its last answer.
#[derive(Debug, Clone)]
pub struct Database {
    /// Names this server alone.
    pub url: PostgresUrl,
    pub answer: Result<Observation, NoAnswer>,
}

pub(super) async fn connect(url: &PostgresUrl) -> Result<Server, Failure> {
    Ok(Box::pin(Server::connect(url)).await.map_err(|refusal| refusal.error)?)
}

impl Database {
    pub(super) async fn ask(url: PostgresUrl) -> Self {
        let connected = timeout(CONNECT_TIMEOUT, Box::pin(Server::connect(&url))).await;
        let Ok(connected) = connected else {
            return Self { answer: Err(NoAnswer::Away(format!("cannot reach {url}: start the server"))), url };
        };
        let answer = match connected {
            Ok(mut server) => Observation::with_progress(&mut server).await.map_err(|error| match error {
                StoreError::Damaged(damage) => NoAnswer::Damaged(format!("{url}: {damage}")),
                error => NoAnswer::Refused(error.to_string()),
            }),
            Err(away) if away.is_away => Err(NoAnswer::Away(away.to_string())),
            Err(refusal) => Err(NoAnswer::Refused(refusal.to_string())),
        };
        Self { url, answer }
    }

    /// Asks every server that `url` lists, all at once.
    pub(super) async fn ask_all(url: &PostgresUrl) -> Vec<Self> {
        join_all(url.servers().into_iter().map(Self::ask)).await
    }

    pub(super) async fn ask_again(&mut self) {
        *self = Box::pin(Self::ask(self.url.clone())).await;
    }

    /// Gives a streaming standby up to `patience` to reach the state `primary`.
    pub(super) async fn catch_up(&mut self, primary: &Observation, patience: Duration) {
        let poll = async {
            while self.seen().is_some_and(Observation::streams) && !self.follows(primary) {
                sleep(POLL_INTERVAL).await;
                self.ask_again().await;
            }
        };
        // Its last answer shows how far it got.
        let _ = timeout(patience, poll).await;
    }

    #[must_use]
    pub fn seen(&self) -> Option<&Observation> {
        self.answer.as_ref().ok()
    }

    #[must_use]
    pub fn role(&self) -> &'static str {
        match self.seen() {
            None => "unreachable",
            Some(seen) if seen.is_standby => "standby",
            Some(seen) if seen.is_read_only => "fenced",
            Some(_) => "primary",
        }
    }

    /// Whether it streams, and has all that the primary had in the state `primary`.
    #[must_use]
    pub fn follows(&self, primary: &Observation) -> bool {
        self.seen().is_some_and(|seen| seen.why_not_following(primary).is_none())
    }

    /// Why it does not follow.
    pub(super) fn trouble(&self, primary: &Observation) -> Option<String> {
        let why = match &self.answer {
            Ok(seen) => seen.why_not_following(primary)?.to_owned(),
            Err(why) => Failure::from(why).to_string(),
        };
        Some(format!("{self} does not follow: {why}"))
    }
}

impl fmt::Display for Database {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.url, f)
    }
}

/// Skips servers that have not answered, since each attempt may take seconds.
pub(super) async fn ask_again(servers: &mut [Database]) {
    join_all(servers.iter_mut().filter(|database| database.seen().is_some()).map(Database::ask_again)).await;
}

/// Those that have answered, with their answers.
pub(super) fn answered(databases: &[Database]) -> impl Iterator<Item = (&Database, &Observation)> {
    databases.iter().filter_map(|database| Some((database, database.seen()?)))
}

/// The server that has the most of the latest history: its primary, or else the standby that has received most.
#[must_use]
pub fn most_advanced(databases: &[Database]) -> Option<(&Database, &Observation)> {
    // Further in the log with fewer events: it stayed with a primary that a failover has replaced.
    let has_forked = |seen: &Observation| {
        seen.is_standby
            && answered(databases).any(|(_, other)| {
                other.era() == seen.era()
                    && other.progress.applied <= seen.progress.applied
                    && other.events > seen.events
            })
    };
    answered(databases).filter(|(_, seen)| !has_forked(seen)).max_by_key(|(_, seen)| seen.rank())
}

/// The failure for servers of which none has given the answer needed. A refusal says more than a timeout.
pub(super) fn no_answer(databases: &[Database]) -> Option<&NoAnswer> {
    let failures = databases.iter().filter_map(|database| database.answer.as_ref().err());
    failures.min_by_key(|why| matches!(why, NoAnswer::Away(_)))
}
