//! How nodes reach each other: [`Transport`], over QUIC ([`QuicTransport`]) or inside one process ([`MemoryNetwork`]).
//!
//! Both implement [`PeerBus`], and `tests/cluster/transport.rs` runs one suite over them. They share everything but the
//! wire: a link to a peer is a set of bounded queues, one for each stream, and a table of pending requests; `links`
//! keeps one link to each peer and tells the inbox when it goes up and down; `dispatch` hands what arrives to the inbox.
//!
//! # Invariants
//!
//! * A frame is accepted only from a connection whose certificate names its sender, and that name is what the inbox is
//!   told: a frame has no field to claim another.
//! * Every queue has a bound in [`limits`]; a sender past it gets an error, and never waits.
//! * To each peer there is at most one link (and one for bulk). `Up` of the next comes after `Down` of the last.
//! * No bytes of a peer make a node panic: it closes the link, with one sentence that says why.
//!
//! # Failure
//!
//! A link that breaks drops what was queued on it and fails its requests with [`RequestError::Lost`]. It is dialled
//! again, at once and then with growing pauses, for as long as the peer is known.
//!
//! [`RequestError::Lost`]: hubbub_protocol::peer::RequestError::Lost

mod dispatch;
mod frame;
pub mod limits;
mod link;
mod links;
mod memory;
mod pending;
#[cfg(any(test, feature = "probe"))]
pub(crate) mod probe;
mod queue;
mod quic;
mod stream_id;

use std::{net::SocketAddr, time::Duration};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::NodeId,
    peer::{Class, PeerBus},
};

pub use memory::{MemoryNetwork, MemoryTransport};
pub use quic::{HelloRefusal, PeerFault, QuicConfig, QuicTransport, TransportError};

/// A [`PeerBus`] with control over its links.
#[async_trait]
pub trait Transport: PeerBus {
    /// Keeps a link to `peer`, which listens at one of `addresses`, from now on. For a known peer: takes the new
    /// addresses.
    fn add_peer(&self, peer: NodeId, addresses: Vec<SocketAddr>);

    /// Closes the link to `peer` and does not dial it again. The peer may still dial.
    fn remove_peer(&self, peer: NodeId);

    /// Refuses `peer` for ever, and closes its links now.
    fn revoke(&self, peer: NodeId);

    /// Returns when a peer says that this node was removed from the cluster.
    async fn removed(&self);

    /// Waits until `peer` is linked; `false` when it is not within `timeout`.
    async fn wait_linked(&self, peer: NodeId, timeout: Duration) -> bool;

    /// The status of each known or linked peer, by number.
    fn peers(&self) -> Vec<PeerStatus>;

    /// How often a message was refused because its class was full, in the order of [`Class::ALL`].
    fn busy_counts(&self) -> [u64; Class::ALL.len()];

    /// Closes all links and refuses new ones. What is queued is dropped: drain first.
    async fn close(&self);
}

/// Counters of one or more links.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Traffic {
    /// Round-trip time, while there is a link that measures it.
    pub rtt: Option<Duration>,
    /// Bytes sent, headers of QUIC included.
    pub sent_bytes: u64,
    pub received_bytes: u64,
    /// Packets lost on the way to the peer, and sent again where that matters.
    pub lost_packets: u64,
}

impl Traffic {
    /// The sum of both.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        Self {
            rtt: self.rtt.or(other.rtt),
            sent_bytes: self.sent_bytes + other.sent_bytes,
            received_bytes: self.received_bytes + other.received_bytes,
            lost_packets: self.lost_packets + other.lost_packets,
        }
    }
}

/// The link to a peer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerStatus {
    pub node: NodeId,
    /// Whether there is a link.
    pub linked: bool,
    /// Bytes queued for it, over all classes.
    pub waiting_bytes: usize,
    /// Bytes queued for it, by class, in the order of [`Class::ALL`].
    pub waiting_by_class: [usize; Class::ALL.len()],
    /// Its links' traffic since this node has known it.
    pub traffic: Traffic,
    /// Why the last attempt to link it failed, as a sentence; `None` once it is linked.
    pub fault: Option<String>,
}
