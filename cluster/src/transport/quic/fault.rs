//! Why there is no link to a peer: one sentence for the operator, including the remedy.

use std::{io, net::SocketAddr};

use hubbub_protocol::ids::NodeId;
use quinn::{ConnectionError, VarInt};
use serde::{Deserialize, Serialize};

use super::super::dispatch::Violation;

/// Close codes between nodes. The first four mean: the node is stopping; another link is kept; the peer violated
/// the protocol; the peer is refused.
pub(super) const CLOSE_LEAVING: u32 = 1;
pub(super) const CLOSE_DUPLICATE: u32 = 2;
pub(super) const CLOSE_VIOLATION: u32 = 3;
pub(super) const CLOSE_NOT_WELCOME: u32 = 4;
/// The link has ended for any other reason.
pub(super) const CLOSE_OVER: u32 = 5;

/// TLS alerts, RFC 8446 section 6.2; QUIC adds 0x100 (RFC 9001 section 4.8).
const ALERT_BAD_CERTIFICATE: u64 = 0x100 + 42;
const ALERT_REVOKED: u64 = 0x100 + 44;
const ALERT_EXPIRED: u64 = 0x100 + 45;
const ALERT_UNKNOWN_CA: u64 = 0x100 + 48;
const ALERT_CERTIFICATE_REQUIRED: u64 = 0x100 + 116;
const ALERT_NO_PROTOCOL: u64 = 0x100 + 120;

/// Why the transport cannot start.
#[derive(Debug, thiserror::Error)]
pub enum TransportError {
    /// The port is in use, or we may not bind it.
    #[error("cannot listen on {listen} (UDP): is another node running there?")]
    Listen {
        listen: SocketAddr,
        /// The operating system's error.
        #[source]
        source: io::Error,
    },
    /// The certificate belongs to another cluster or, on renewal, to another node.
    #[error("the certificate does not name this node of this cluster")]
    NotOurCertificate,
    /// The key does not match the certificate.
    #[error("the key and the certificate cannot be used")]
    Tls(#[source] rustls::Error),
    /// The crypto provider lacks what QUIC needs.
    #[error("the crypto provider has no cipher that QUIC begins with")]
    NoCipher,
}

/// Why a peer is not linked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PeerFault {
    /// No address is known.
    #[error("no address of it is known")]
    NoAddress,
    /// Nothing answered.
    #[error("nothing answers at its address: is it running, and is UDP let through?")]
    Silent,
    /// One side's certificate comes from another authority.
    #[error("{} shows a certificate of another cluster", side(*.ours))]
    OtherCluster {
        /// Whether the peer reported this about our certificate.
        ours: bool,
    },
    /// Another node answers at the address, or the certificate names none.
    #[error("{} shows a certificate for another name: is the address that of another node?", side(*.ours))]
    OtherNode {
        /// Whether the peer reported this about our certificate.
        ours: bool,
    },
    /// Removed from the cluster.
    #[error("{} was removed from the cluster: join it anew, with an empty data directory", side(*.ours))]
    Revoked {
        /// Whether the peer reported this about our node.
        ours: bool,
    },
    /// A certificate has expired, or a clock is wrong.
    #[error("{} shows a certificate that is out of date: compare the clocks, then renew it", side(*.ours))]
    Expired {
        /// Whether the peer reported this about our certificate.
        ours: bool,
    },
    /// No certificate at all.
    #[error("{} shows no certificate", side(*.ours))]
    NoCertificate {
        /// Whether the peer reported this about our node.
        ours: bool,
    },
    /// The peer uses a different protocol.
    #[error("it does not speak the protocol of this version: finish the upgrade of both nodes")]
    OtherProtocol,
    /// It declined the hello.
    #[error(transparent)]
    NotWelcome(#[from] HelloRefusal),
    /// The peer violated the protocol.
    #[error("{0}")]
    Violation(String),
    /// Anything else.
    #[error("the link broke: {0}")]
    Broken(String),
}

impl PeerFault {
    /// Whether the peer says that this node was removed.
    pub(super) const fn says_removed(&self) -> bool {
        matches!(self, Self::Revoked { ours: true } | Self::NotWelcome(HelloRefusal::Revoked))
    }
}

const fn side(ours: bool) -> &'static str {
    if ours { "this node" } else { "it" }
}

impl From<Violation> for PeerFault {
    fn from(violation: Violation) -> Self {
        Self::Violation(violation.to_string())
    }
}

impl From<ConnectionError> for PeerFault {
    fn from(error: ConnectionError) -> Self {
        match error {
            ConnectionError::TimedOut => Self::Silent,
            ConnectionError::VersionMismatch => Self::OtherProtocol,
            // An error that we detected is the peer's fault; one that the peer closed with is ours.
            ConnectionError::TransportError(found) => {
                alert(found.code.into(), false).unwrap_or_else(|| Self::Broken(found.to_string()))
            }
            ConnectionError::ConnectionClosed(close) => {
                alert(close.error_code.into(), true).unwrap_or_else(|| Self::Broken(close.to_string()))
            }
            ConnectionError::ApplicationClosed(close) if close.error_code == VarInt::from_u32(CLOSE_VIOLATION) => {
                Self::Violation(String::from_utf8_lossy(&close.reason).into_owned())
            }
            other => Self::Broken(other.to_string()),
        }
    }
}

fn alert(code: u64, ours: bool) -> Option<PeerFault> {
    Some(match code {
        ALERT_UNKNOWN_CA => PeerFault::OtherCluster { ours },
        ALERT_BAD_CERTIFICATE => PeerFault::OtherNode { ours },
        ALERT_REVOKED => PeerFault::Revoked { ours },
        ALERT_EXPIRED => PeerFault::Expired { ours },
        ALERT_CERTIFICATE_REQUIRED => PeerFault::NoCertificate { ours },
        ALERT_NO_PROTOCOL => PeerFault::OtherProtocol,
        _ => return None,
    })
}

/// Why a node refuses the connection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum HelloRefusal {
    /// The cluster in the hello does not match the certificate.
    #[error("the greeting names a cluster other than the certificate's")]
    Cluster,
    /// The node in the hello does not match the certificate.
    #[error("the greeting claims to be node {claimed}, and the certificate names node {certified}")]
    Node {
        /// The node in the hello.
        claimed: NodeId,
        /// The node in the certificate.
        certified: NodeId,
    },
    /// No version in common.
    #[error("versions {} to {} meet {} to {}: finish the upgrade of the older node", theirs.0, theirs.1, ours.0, ours.1)]
    Versions {
        /// The dialler's versions.
        theirs: (u8, u8),
        /// The dialled node's versions.
        ours: (u8, u8),
    },
    /// Another link between the two is kept.
    #[error("another link between the two nodes is kept")]
    DuplicateLink,
    /// Removed from the cluster.
    #[error("this node was removed from the cluster: join it anew, with an empty data directory")]
    Revoked,
}
