//! The type configuration for openraft.

use std::error::Error;

use openraft::AnyError;
use serde::{Deserialize, Serialize};

use super::async_runtime::Runtime;
use crate::control::{Answer, Request, wire};

/// The payload of a log entry: a batch of requests, as versioned bytes. They are decoded only when applied, so a
/// node can store and replicate entries that it does not understand, and stops only when it has to apply one.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Batch(pub(super) Vec<u8>);

impl std::fmt::Debug for Batch {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Batch({} bytes)", self.0.len())
    }
}

impl Batch {
    /// A batch of `requests`.
    ///
    /// # Errors
    /// They exceed [`wire::BATCH_BYTES_MAX`].
    pub(super) fn of(requests: &[Request]) -> Result<Self, hubbub_protocol::codec::CodecError> {
        wire::requests_to_bytes(requests).map(Self)
    }
}

/// The answers to one entry's requests, in order; none for entries of Raft itself.
pub(super) type Answers = Vec<Answer>;

/// How a node that takes part in Raft is reached: its addresses as `host:port`. The certificate behind them must name
/// the node that was dialled.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Peer {
    /// In the order to try them.
    pub addresses: Vec<String>,
}

openraft::declare_raft_types!(
    #[allow(unreachable_pub, reason = "the macro makes it pub")]
    /// Our Raft: batches of requests in, their answers out, snapshots as bytes.
    pub(super) Types:
        D = Batch,
        R = Answers,
        NodeId = u64,
        Node = Peer,
        Entry = openraft::Entry<Types>,
        SnapshotData = Vec<u8>,
        AsyncRuntime = Runtime,
);

/// An entry of the log.
pub(super) type Entry = openraft::Entry<Types>;
/// The position of an entry: term, leader and index.
pub(super) type LogId = openraft::LogId<u64>;
/// A vote, or a leader's claim.
pub(super) type Vote = openraft::Vote<u64>;
/// A failure of the log or the snapshot; it ends Raft on this node.
pub(super) type StorageError = openraft::StorageError<u64>;

/// Converts an error and its causes for openraft, without the type names that it would add.
pub(super) fn to_any_error(error: &dyn Error) -> AnyError {
    let causes = std::iter::successors(Some(error), |&error| error.source());
    AnyError::error(causes.map(ToString::to_string).collect::<Vec<_>>().join(": "))
}
