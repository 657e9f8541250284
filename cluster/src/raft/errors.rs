//! Errors of Raft on a node, one enum for each operation.

use std::error::Error;

use hubbub_protocol::ids::NodeId;
use openraft::error::Fatal;

use super::{
    journal::JournalError,
    log_store::LogStoreError,
    snapshot::SnapshotError,
    types::{Peer, StorageError},
};

/// Why Raft has stopped: our own message, where there is one.
pub(super) fn describe(fault: &Fatal<u64>) -> String {
    let ours = match fault {
        Fatal::StorageError(StorageError::IO { source }) => source.source().map(ToString::to_string),
        _ => None,
    };
    ours.unwrap_or_else(|| fault.to_string())
}

/// Why Raft does not start here.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Log(#[from] LogStoreError),
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    /// The snapshot was deleted or replaced with an older one.
    #[error(
        "the Raft log starts after entry {purged}, which the snapshot does not reach: \
         remove this node and let it join again with an empty data directory"
    )]
    SnapshotMissing {
        /// The last entry that only the snapshot can have.
        purged: u64,
    },
    /// openraft failed to start.
    #[error("Raft does not start: {0}")]
    Raft(String),
}

impl StartError {
    /// Whether the node has lost a part of its log, so that it can only join anew.
    #[must_use]
    pub const fn is_damage(&self) -> bool {
        match self {
            Self::Log(LogStoreError::Journal(error)) => !matches!(error, JournalError::Io { .. }),
            Self::Snapshot(SnapshotError::Damaged { .. }) | Self::SnapshotMissing { .. } => true,
            Self::Log(_) | Self::Snapshot(_) | Self::Raft(_) => false,
        }
    }
}

/// Why a read may be stale.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// Ask the leader instead.
    #[error("this node does not lead the cluster")]
    NotLeader {
        /// The leader, as far as this node knows, and how to reach it.
        leader: Option<(NodeId, Peer)>,
    },
    /// Another leader may have been elected.
    #[error("no majority of the voters has answered in time")]
    NoQuorum,
    /// See [`ProposeError::Stopped`](super::ProposeError::Stopped).
    #[error("Raft has stopped on this node: see its log for the cause")]
    Stopped,
}

/// Why a change of voters was not made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChangeError {
    /// Only one change can run at a time.
    #[error("another change of the voters is under way")]
    InProgress,
    /// Ask the leader instead.
    #[error("this node does not lead the cluster")]
    NotLeader,
    /// The change may still take effect: check [`RaftStatus`](super::RaftStatus).
    #[error("the change of the voters was not confirmed in time")]
    Unknown,
    /// openraft's message.
    #[error("the voters cannot be changed so: {0}")]
    Refused(String),
}
