//! Why an attempt failed, and whether another may succeed.

use std::panic::AssertUnwindSafe;

use futures_util::FutureExt as _;
use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::{ErrorChain, StoreError};

/// A failed attempt. Its message is stored, logged and shown to operators, so it holds no user's text and no secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", .0.message)]
pub struct JobError(Refusal);

impl JobError {
    /// A failure that another attempt may overcome.
    pub fn transient(message: impl Into<String>) -> Self {
        Self(Refusal::new(ErrorCode::Unavailable, message.into()))
    }

    /// A failure that no other attempt will overcome: the job is given up.
    pub fn permanent(message: impl Into<String>) -> Self {
        Self(Refusal::new(ErrorCode::Conflict, message.into()))
    }

    pub(crate) const fn is_permanent(&self) -> bool {
        !self.0.code.retryable()
    }
}

impl From<Refusal> for JobError {
    fn from(refusal: Refusal) -> Self {
        Self(refusal)
    }
}

impl From<JobError> for Refusal {
    fn from(error: JobError) -> Self {
        error.0
    }
}

impl From<StoreError> for JobError {
    fn from(error: StoreError) -> Self {
        Self::transient(ErrorChain(&error).to_string())
    }
}

/// Turns a panic of `work` into a failure. Its message is left to the log, since it may quote a user's text.
pub(crate) async fn catch_panic<T>(work: impl Future<Output = Result<T, JobError>>) -> Result<T, JobError> {
    let panicked = |_| Err(JobError::transient("the attempt panicked: report this bug, with the node's log"));
    AssertUnwindSafe(work).catch_unwind().await.unwrap_or_else(panicked)
}
