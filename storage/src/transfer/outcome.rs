//! The progress, result and errors of a transfer.

use crate::error::{Cause, ErrorChain, StoreError};

/// How far a transfer has got. Each row counts twice: written, then read back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Progress {
    /// Steps done.
    pub done: u64,
    /// Total steps.
    pub total: u64,
}

/// What was transferred.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TransferSummary {
    /// Total rows in all tables.
    pub rows: u64,
    /// How many of those rows are messages or other events.
    pub events: u64,
    /// Rooms whose logs were compared.
    pub rooms: u64,
}

/// Why nothing was moved.
#[derive(Debug, thiserror::Error)]
pub enum TransferError {
    /// The target is in use.
    #[error("{0} is not empty: name an empty database, or drop this one's tables first")]
    NotEmpty(String),
    /// What was read back is not what was written.
    #[error("{0} came out different in the target: nothing was moved; check the server's disk and memory")]
    Differs(String),
    /// The source cannot be read.
    #[error("cannot read the source: {}", ErrorChain(&**.0))]
    Source(#[source] Cause),
    /// The target cannot be written.
    #[error("cannot write the target: {}", ErrorChain(&**.0))]
    Target(#[source] Cause),
    /// The source or the target cannot be opened.
    #[error(transparent)]
    Open(#[from] StoreError),
}

pub(super) fn source(error: sqlx::Error) -> TransferError {
    TransferError::Source(error.into())
}

pub(crate) fn target(error: sqlx::Error) -> TransferError {
    TransferError::Target(error.into())
}
