//! The port from a replay to a node's admin API, and a replay's errors.

use std::{error::Error, fmt::Debug};

use async_trait::async_trait;
use hubbub_protocol::{error::Refusal, ids::UserId, rest::SignedIn};

use crate::import::replay_lines::{ReplayAnswer, ReplayLine, SentLine};

/// The node and community that a replay goes to. Every method fails with [`ReplayError::Node`].
#[async_trait]
pub trait ReplayNode: Send + Sync + Debug {
    /// Finds out which lines are new, and applies changes to the messages that are already stored.
    async fn look_up(&self, lines: &[ReplayLine]) -> Result<ReplayAnswer, ReplayError>;
    /// Records where lines were sent to.
    async fn report_sent(&self, lines: &[SentLine]) -> Result<(), ReplayError>;
    /// Starts a session for an author, on a device with this name.
    async fn sign_in(&self, author: UserId, device: &str) -> Result<SignedIn, ReplayError>;
}

/// Why a replay has stopped.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    /// The error of a [`ReplayNode`], passed through.
    #[error(transparent)]
    Node(Box<dyn Error + Send + Sync>),
    /// The node refused to start an author's session.
    #[error("{}", .0.message)]
    Refusal(Refusal),
    /// The node has signed an author out.
    #[error("{0}")]
    SignedOut(String),
    /// The node cannot be reached.
    #[error("{0}")]
    Unreachable(String),
    /// Anything else.
    #[error("{0}")]
    Failed(String),
}
