//! `hubbub doctor`: looks at one node and its cluster, and says what is well, what is not, and what to do.
//!
//! [`collect`] collects [`Facts`], on a running node or beside a stopped one; [`checks`](checks::check) makes [`Finding`]s
//! of them and touches nothing.
//!
//! # Invariants
//!
//! * A look changes nothing: no table is made, no schema is brought up to date, no message is written.
//! * What is not well has a remedy.
//! * A look ends: each question to the store is given up after a while, and that is a finding.

pub mod checks;
mod clocks;
pub mod collect;
pub mod facts;
mod finding;
mod members;

use serde::{Deserialize, Serialize};

pub use self::finding::{Finding, State};
pub use facts::Facts;

/// What a look at a node found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[schema(as = DoctorReport)]
pub struct Report {
    /// The worst of the findings.
    pub state: State,
    /// Whether the node runs; of one that does not, less can be known.
    pub running: bool,
    /// The findings.
    pub findings: Vec<Finding>,
}

impl Report {
    /// Judges `facts`.
    #[must_use]
    pub fn of(facts: &Facts) -> Self {
        let findings = checks::check(facts);
        let state = findings.iter().map(|finding| finding.state).max().unwrap_or(State::Ok);
        Self { state, running: facts.running, findings }
    }

    /// How many findings are in `state`.
    #[must_use]
    pub fn count(&self, state: State) -> usize {
        self.findings.iter().filter(|finding| finding.state == state).count()
    }
}
