//! What a switch tells the operator.

use futures_util::future::join_all;
use hubbub_protocol::time::Timestamp;
use serde::Serialize;

use crate::regions::{
    database::{Database, ask_again},
    survey::FOLLOW_TIMEOUT,
};

/// What a switch has done.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Switched {
    #[serde(flatten)]
    pub outcome: Outcome,
    /// The server that is the primary now.
    pub primary: String,
    /// This region's servers that could not be asked.
    pub unreachable: Vec<String>,
    /// Those that have answered, but do not follow the primary.
    pub not_following: Vec<String>,
}

/// Whether a number of lost events is all of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Loss {
    /// The old primary was asked after its last write.
    Counted,
    /// Any number of further events may be lost.
    Unknown,
}

/// What a switch has cost.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
pub enum Outcome {
    /// The region was active already.
    AlreadyActive,
    /// Nothing was lost.
    Planned,
    /// The old region was out of reach, or the promoted standby was behind.
    Disaster {
        /// The events that are known to be lost.
        lost_events: u64,
        loss: Loss,
        /// What was acknowledged after this time may be lost.
        complete_until: Option<Timestamp>,
    },
}

/// Checks which of the region's `servers` follow its new primary.
pub(super) async fn report(outcome: Outcome, mut primary: Database, mut servers: Vec<Database>) -> Switched {
    servers.retain(|database| database.to_string() != primary.to_string());
    tokio::join!(primary.ask_again(), ask_again(&mut servers));
    if let Some(state) = primary.seen() {
        join_all(servers.iter_mut().map(|database| database.catch_up(state, FOLLOW_TIMEOUT))).await;
        servers.retain(|database| !database.follows(state));
    }
    let names = |has_answered: bool| -> Vec<String> {
        servers
            .iter()
            .filter(|database| database.seen().is_some() == has_answered)
            .map(ToString::to_string)
            .collect()
    };
    Switched { outcome, primary: primary.to_string(), unreachable: names(false), not_following: names(true) }
}
