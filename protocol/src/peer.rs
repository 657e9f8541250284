//! Communication between the nodes of a cluster: they send through [`PeerBus`] and receive through [`PeerInbox`].
//!
//! An [`Envelope`] holds a message's kind, its bytes, and the version of the shard map its sender acted on.
//! [`PeerMessage`] ties a type to its kind. An envelope is sent as a message or a request on a [`Stream`], whose
//! [`Class`] sets its priority, or as a datagram outside any stream.
//!
//! # Invariants
//!
//! * A stream preserves order; different streams do not wait for each other.
//! * Nothing is delivered twice. While a link is up, nothing is dropped. When it breaks, data in flight is lost and
//!   the inbox receives [`LinkState::Down`]; components that need more (relays, the router) read the log.
//! * An envelope is delivered with the node named in its sender's certificate.
//! * A datagram may be lost or reordered; nothing may depend on it.
//!
//! # Failure
//!
//! Sending never waits: past a limit it returns [`SendError::Busy`]. [`RequestError::is_safe_to_retry`] says
//! whether a request without a reply may have been carried out.

mod error;
mod no_peers;
mod stream;

use std::{fmt::Debug, future::Future, pin::Pin, time::Duration};

use bytes::Bytes;
use serde::{Serialize, de::DeserializeOwned};

use crate::{
    codec::{self, CodecError},
    ids::NodeId,
};

pub use self::stream::{Class, Stream};
pub use error::{Rejection, RequestError, SendError};
pub use no_peers::NoPeers;

/// The version of the protocol between nodes. A receiver accepts no other.
pub const PEER_VERSION: u8 = 1;

/// Largest message between nodes, packed: 1 MiB, the most that one group commit carries.
pub const PEER_MESSAGE_BYTES_MAX: usize = 1 << 20;

/// A future that a port returns.
pub type BoxFuture<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// A type that nodes send each other.
pub trait PeerMessage: Serialize + DeserializeOwned {
    /// Its number on the wire, which never changes.
    const KIND: u16;
}

/// A message between nodes, packed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Envelope {
    /// Which [`PeerMessage`] the body is.
    pub kind: u16,
    /// The version of the shard map that the sender acted on; a receiver with an older map refreshes it first.
    pub map_version: u64,
    /// The message, encoded. Shared, not copied, between the nodes it goes to.
    pub body: Bytes,
}

impl Envelope {
    /// Packs `message`.
    ///
    /// # Errors
    /// [`CodecError::Encode`] beyond [`PEER_MESSAGE_BYTES_MAX`].
    pub fn pack<M: PeerMessage>(map_version: u64, message: &M) -> Result<Self, CodecError> {
        Ok(Self {
            kind: M::KIND,
            map_version,
            body: codec::encode::<PEER_MESSAGE_BYTES_MAX>(PEER_VERSION, message)?.into(),
        })
    }

    /// Decodes it as an `M`.
    ///
    /// # Errors
    /// [`Rejection::UnknownKind`] if it is of another kind, [`Rejection::Malformed`] if it cannot be decoded.
    pub fn open<M: PeerMessage>(&self) -> Result<M, Rejection> {
        if self.kind != M::KIND {
            return Err(Rejection::UnknownKind);
        }
        codec::decode::<PEER_MESSAGE_BYTES_MAX, M>(PEER_VERSION, &self.body).map_err(|_| Rejection::Malformed)
    }

    /// Whether it is a well-formed `M`; if so, it is also round-tripped. See [`codec::probe`].
    ///
    /// # Panics
    /// As [`codec::probe`].
    #[must_use]
    pub fn probe<M: PeerMessage>(&self) -> bool {
        self.kind == M::KIND && codec::probe::<PEER_MESSAGE_BYTES_MAX, M>(PEER_VERSION, &self.body).is_some()
    }
}

/// Whether there is a link to a peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkState {
    /// There is a new link: subscribe again, ask for what was missed.
    Up,
    /// The link is down, and anything in flight on it is lost.
    Down,
}

/// Sends to other nodes.
pub trait PeerBus: Send + Sync + Debug {
    /// The id of this node.
    fn this_node(&self) -> NodeId;

    /// Queues `envelope` for `to` on `stream`. Neither waits nor confirms delivery.
    ///
    /// # Errors
    /// [`SendError`]; nothing was queued.
    fn send(&self, to: NodeId, stream: Stream, envelope: Envelope) -> Result<(), SendError>;

    /// Queues `envelope` before it returns, in order with the stream's other messages; the future is the reply.
    /// Dropping the future does not cancel the request.
    ///
    /// # Errors
    /// [`RequestError`]; [`is_safe_to_retry`](RequestError::is_safe_to_retry) says whether the peer may have acted.
    fn request(
        &self,
        to: NodeId,
        stream: Stream,
        envelope: Envelope,
        timeout: Duration,
    ) -> BoxFuture<Result<Envelope, RequestError>>;

    /// Sends `envelope` as a datagram, for presence and typing. It may be lost, and is dropped rather than queued for
    /// long.
    ///
    /// # Errors
    /// [`SendError::Unreachable`], or [`SendError::TooLarge`] beyond what one packet holds (about 1,100 bytes).
    fn send_datagram(&self, to: NodeId, envelope: Envelope) -> Result<(), SendError>;
}

/// Receives what other nodes send. Called in the order of a stream, and concurrently for different streams.
pub trait PeerInbox: Send + Sync + Debug {
    /// Handles a message. The stream's next message waits until the future completes, which provides backpressure.
    fn handle_message(&self, from: NodeId, stream: Stream, envelope: Envelope) -> BoxFuture<()>;

    /// Handles a request. Work starts before this returns, in stream order. The future yields the reply, so replies
    /// may be out of order; it is dropped once the requester's deadline has passed.
    fn handle_request(
        &self,
        from: NodeId,
        stream: Stream,
        envelope: Envelope,
    ) -> BoxFuture<Result<Envelope, Rejection>>;

    /// Handles a datagram. Must not block.
    fn handle_datagram(&self, from: NodeId, envelope: Envelope);

    /// The link to `node` came up or went down. `Up` comes before the link's first envelope, `Down` after its last.
    fn link_changed(&self, node: NodeId, state: LinkState);
}
