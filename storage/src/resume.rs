//! The state that lets a client session resume on any node.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{ids::SessionId, time::Timestamp};

use crate::{error::StoreError, metadata::ResumeState};

#[async_trait]
pub trait ResumeStore: Send + Sync + Debug {
    /// Stores these states, replacing earlier ones of the same sessions.
    async fn put_resume_states(&self, states: &[ResumeState]) -> Result<(), StoreError>;
    /// The stored state of a session.
    async fn resume_state(&self, session: SessionId) -> Result<Option<ResumeState>, StoreError> {
        Ok(self.resume_states(&[session]).await?.pop())
    }
    /// The stored states of `sessions`, in any order.
    async fn resume_states(&self, sessions: &[SessionId]) -> Result<Vec<ResumeState>, StoreError>;
    /// Deletes the states saved before `before`. Returns how many.
    async fn prune_resume_states(&self, before: Timestamp) -> Result<u64, StoreError>;
}
