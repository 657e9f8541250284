//! [`ResumeStore`] in memory.

use async_trait::async_trait;
use hubbub_protocol::{ids::SessionId, time::Timestamp};

use super::{MemStore, metadata::distinct};
use crate::{error::StoreError, metadata::ResumeState, resume::ResumeStore};

#[async_trait]
impl ResumeStore for MemStore {
    async fn put_resume_states(&self, states: &[ResumeState]) -> Result<(), StoreError> {
        let kept = &mut self.write("resume states").await?.metadata.resume_states;
        kept.extend(states.iter().map(|state| (state.session, state.clone())));
        Ok(())
    }

    async fn resume_states(&self, sessions: &[SessionId]) -> Result<Vec<ResumeState>, StoreError> {
        let metadata = &self.read("resume states").await?.metadata;
        Ok(distinct(sessions).filter_map(|session| metadata.resume_states.get(session)).cloned().collect())
    }

    async fn prune_resume_states(&self, before: Timestamp) -> Result<u64, StoreError> {
        let kept = &mut self.write("resume states").await?.metadata.resume_states;
        let known = kept.len();
        kept.retain(|_, state| state.saved_at >= before);
        Ok((known - kept.len()) as u64)
    }
}
