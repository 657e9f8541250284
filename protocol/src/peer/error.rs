//! Why a message did not reach another node, or a request has no reply.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::stream::Stream;
use crate::ids::NodeId;

/// Why a peer rejected a request without acting on it. Add new variants only at the end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Rejection {
    /// It is at its limit.
    #[error("the peer is busy; again after {retry_after_ms} ms")]
    Busy {
        /// When to retry, in milliseconds.
        retry_after_ms: u32,
    },
    /// It does not know this kind of message: it runs an older version.
    #[error("the peer does not know this kind of message; finish its upgrade")]
    UnknownKind,
    /// It could not read the message.
    #[error("the peer could not read the message")]
    Malformed,
    /// The deadline had passed when the request arrived.
    #[error("the request reached the peer after its deadline")]
    Late,
}

/// Why nothing was sent.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SendError {
    /// There is no link to the node now.
    #[error("no link to node {node} now")]
    Unreachable {
        /// The receiver.
        node: NodeId,
    },
    /// The stream's queue is full.
    #[error("the queue to node {node} is full; again after {} ms", retry_after.as_millis())]
    Busy {
        /// The receiver.
        node: NodeId,
        /// When to send again.
        retry_after: Duration,
    },
    /// The message is too large for a stream or a datagram.
    #[error("a message of {bytes} bytes to another node; at most {bytes_max} go")]
    TooLarge {
        /// Its size.
        bytes: usize,
        /// The bound.
        bytes_max: usize,
    },
    /// The class has no stream with this number.
    #[error("no stream {} in class {:?}", stream.number, stream.class)]
    NoStream {
        /// The stream named.
        stream: Stream,
    },
}

/// Why a request has no reply.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    /// It was not sent.
    #[error(transparent)]
    Send(#[from] SendError),
    /// The peer did not carry it out.
    #[error(transparent)]
    Rejected(#[from] Rejection),
    /// No reply in time.
    #[error("node {node} did not answer within {} ms", waited.as_millis())]
    TimedOut {
        /// The peer.
        node: NodeId,
        /// How long we waited.
        waited: Duration,
    },
    /// The link broke before the reply came.
    #[error("the link to node {node} broke before it answered")]
    Lost {
        /// The peer.
        node: NodeId,
    },
}

impl RequestError {
    /// Whether the request was certainly not carried out, so that it can be sent again, also to another node.
    #[must_use]
    pub const fn is_safe_to_retry(&self) -> bool {
        match self {
            Self::Send(_) | Self::Rejected(_) => true,
            Self::TimedOut { .. } | Self::Lost { .. } => false,
        }
    }
}
