//! `hubbub doctor`: examines one node and its cluster, and reports what is healthy, what is not, and what to do.
//!
//! [`collect`] gathers [`Facts`] about a running or stopped node; [`checks`](checks::check) turns them into
//! [`Finding`]s without side effects.
//!
//! # Invariants
//!
//! * A run changes nothing: it creates no table, upgrades no schema and writes no message.
//! * Every problem comes with a remedy.
//! * A run always ends: every store query has a timeout, and a timeout is a finding.

pub mod checks;
mod clocks;
pub mod collect;
pub mod facts;
mod finding;
mod members;
pub(crate) mod stored;
mod uploads;

use serde::{Deserialize, Serialize};

use crate::state::AppState;

pub use self::finding::{Finding, State};
pub use facts::Facts;

/// The result of examining a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = DoctorReport))]
pub struct Report {
    /// The worst of the findings.
    pub state: State,
    /// Whether the node is running; less can be checked on a stopped node.
    pub running: bool,
    pub findings: Vec<Finding>,
}

impl Report {
    /// Evaluates `facts`.
    #[must_use]
    pub fn of(facts: &Facts) -> Self {
        Self::with(facts, checks::check(facts))
    }

    /// Examines a running node, including a sample of what its store holds.
    pub async fn of_running(app: &AppState) -> Self {
        let facts = collect::running(app).await;
        let mut findings = checks::check(&facts);
        if matches!(facts.store, facts::StoreFacts::Reached(_)) {
            let (history, records) = tokio::join!(stored::history(app.store()), stored::records(app.store()));
            findings.extend(history.into_iter().chain(records));
        }
        Self::with(&facts, findings)
    }

    fn with(facts: &Facts, findings: Vec<Finding>) -> Self {
        let state = findings.iter().map(|finding| finding.state).max().unwrap_or(State::Ok);
        Self { state, running: facts.running, findings }
    }

    /// How many findings are in `state`.
    #[must_use]
    pub fn count(&self, state: State) -> usize {
        self.findings.iter().filter(|finding| finding.state == state).count()
    }
}
