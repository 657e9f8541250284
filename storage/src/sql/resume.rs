//! [`ResumeStore`] for the SQL databases.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hubbub_protocol::{ids::SessionId, time::Timestamp};

use super::{
    Database, rows,
    select::{among, from, selecting},
    statement::Statement,
};
use crate::{error::StoreError, metadata::ResumeState, resume::ResumeStore};

/// Rows per `INSERT`. More would not help: the SQLite driver looks up parameter names one by one.
const RESUME_ROWS: usize = 64;

fn put_resume_states(states: &[ResumeState]) -> Vec<Statement> {
    // One statement cannot upsert the same row twice.
    let newest: BTreeMap<SessionId, &ResumeState> = states.iter().map(|state| (state.session, state)).collect();
    let newest: Vec<&ResumeState> = newest.into_values().collect();
    let put = |some: &[&ResumeState]| match some.len() {
        1 | RESUME_ROWS => put_some_resume_states(some),
        // A statement for every other size would crowd out the cached ones.
        _ => put_some_resume_states(some).uncached(),
    };
    newest.chunks(RESUME_ROWS).map(put).collect()
}

fn put_some_resume_states(states: &[&ResumeState]) -> Statement {
    let row = |at: usize| format!("(${}, ${}, ${}, ${})", 4 * at + 1, 4 * at + 2, 4 * at + 3, 4 * at + 4);
    let values = (0..states.len()).map(row).collect::<Vec<_>>().join(", ");
    let sql = format!(
        "INSERT INTO resume_state (session, user_id, state, saved_at) VALUES {values} ON CONFLICT (session) \
         DO UPDATE SET user_id = excluded.user_id, state = excluded.state, saved_at = excluded.saved_at"
    );
    states.iter().fold(Statement::of(sql), |statement, state| {
        let statement = statement.bind(state.session.to_sql()).bind(state.user.to_sql());
        statement.bind(state.state.as_slice()).bind(state.saved_at.0)
    })
}

#[async_trait]
impl<D: Database> ResumeStore for D {
    async fn put_resume_states(&self, states: &[ResumeState]) -> Result<(), StoreError> {
        if states.is_empty() {
            return Ok(());
        }
        self.write("resume states", put_resume_states(states)).await.map(drop)
    }

    async fn resume_states(&self, sessions: &[SessionId]) -> Result<Vec<ResumeState>, StoreError> {
        let kept = among::<D>("resume_state WHERE session", sessions.iter().map(|session| session.to_sql()));
        let found = self.read("resume states", selecting("session, user_id, state, saved_at", kept)).await?;
        Ok(found.iter().map(rows::resume_state).collect())
    }

    async fn prune_resume_states(&self, before: Timestamp) -> Result<u64, StoreError> {
        let forget = from("DELETE FROM resume_state WHERE saved_at < $1").bind(before.0);
        Ok(self.write("resume states", vec![forget]).await?.affected)
    }
}
