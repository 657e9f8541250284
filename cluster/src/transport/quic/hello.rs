//! The first message on a connection, after TLS: the node, its incarnation, and the versions it can read.
//!
//! In TLS 1.3 the dialling side is connected before its own certificate was verified; the reply confirms that it was.

use hubbub_protocol::{codec, ids::NodeId, peer::PEER_VERSION};
use quinn::{RecvStream, SendStream};
use serde::{Deserialize, Serialize};

use super::{super::limits::HELLO_BYTES_MAX, PeerFault, fault::HelloRefusal};

/// The version of this message; later releases must still read it.
const HELLO_VERSION: u8 = 1;

/// What both ends send.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Hello {
    /// The cluster; the certificate says the same.
    pub(super) cluster: String,
    /// The node; the certificate says the same.
    pub(super) node: NodeId,
    /// A number that no other process of the node has.
    pub(super) incarnation: u64,
    /// Oldest and newest peer version it reads.
    pub(super) versions: (u8, u8),
}

impl Hello {
    pub(super) fn new(cluster: String, node: NodeId, incarnation: u64) -> Self {
        Self { cluster, node, incarnation, versions: (PEER_VERSION, PEER_VERSION) }
    }

    /// Checks a peer's hello against its certificate and our versions.
    pub(super) fn check(&self, theirs: &Self, certified: NodeId) -> Result<(), HelloRefusal> {
        if theirs.cluster != self.cluster {
            return Err(HelloRefusal::Cluster);
        }
        if theirs.node != certified {
            return Err(HelloRefusal::Node { claimed: theirs.node, certified });
        }
        let (oldest, newest) = (self.versions.0.max(theirs.versions.0), self.versions.1.min(theirs.versions.1));
        if oldest > newest {
            return Err(HelloRefusal::Versions { theirs: theirs.versions, ours: self.versions });
        }
        Ok(())
    }
}

/// Sends `value` and finishes the stream.
pub(super) async fn send(stream: &mut SendStream, value: &impl Serialize) -> Result<(), PeerFault> {
    let broken = |error: String| PeerFault::Broken(error);
    let bytes =
        codec::encode::<HELLO_BYTES_MAX>(HELLO_VERSION, value).map_err(|error| broken(error.to_string()))?;
    stream.write_all(&bytes).await.map_err(|error| match error {
        quinn::WriteError::ConnectionLost(error) => error.into(),
        other => broken(other.to_string()),
    })?;
    stream.finish().map_err(|error| broken(error.to_string()))
}

/// Receives one value, to the end of the stream.
pub(super) async fn receive<T: serde::de::DeserializeOwned>(stream: &mut RecvStream) -> Result<T, PeerFault> {
    let bytes = stream.read_to_end(HELLO_BYTES_MAX).await.map_err(|error| match error {
        quinn::ReadToEndError::Read(quinn::ReadError::ConnectionLost(error)) => error.into(),
        other => PeerFault::Violation(format!("the greeting cannot be read: {other}")),
    })?;
    codec::decode::<HELLO_BYTES_MAX, T>(HELLO_VERSION, &bytes)
        .map_err(|error| PeerFault::Violation(format!("the greeting cannot be read: {error}")))
}

/// Whether `bytes` parse as a hello or as the answer to one.
#[cfg(any(test, feature = "probe"))]
pub(in crate::transport) fn probe(bytes: &[u8]) -> bool {
    let hello = codec::probe::<HELLO_BYTES_MAX, Hello>(HELLO_VERSION, bytes).is_some();
    let welcome = codec::probe::<HELLO_BYTES_MAX, Result<Hello, HelloRefusal>>(HELLO_VERSION, bytes).is_some();
    hello || welcome
}

/// A hello and an answer, for [`probe`].
#[cfg(any(test, feature = "probe"))]
pub(in crate::transport) fn samples() -> Vec<Vec<u8>> {
    let hello = Hello::new("c1".into(), NodeId(2), 3);
    let refused: Result<Hello, HelloRefusal> = Err(HelloRefusal::Versions { theirs: (2, 3), ours: (1, 1) });
    let hello = codec::encode::<HELLO_BYTES_MAX>(HELLO_VERSION, &hello);
    let answer = codec::encode::<HELLO_BYTES_MAX>(HELLO_VERSION, &refused);
    [hello, answer].into_iter().map(|bytes| bytes.expect("small")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hello_matches_golden_bytes() {
        let hello = Hello::new("c1".into(), NodeId(2), 3);
        let bytes = codec::encode::<HELLO_BYTES_MAX>(HELLO_VERSION, &hello).expect("small");
        let mut golden = vec![1, 2, 0, 0, 0, 0, 0, 0, 0, b'c', b'1'];
        golden.extend([2, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 1, 1]);
        assert_eq!(bytes, golden);
        let refused: Result<Hello, HelloRefusal> = Err(HelloRefusal::DuplicateLink);
        let bytes = codec::encode::<HELLO_BYTES_MAX>(HELLO_VERSION, &refused).expect("small");
        assert_eq!(bytes, [1, 1, 0, 0, 0, 3, 0, 0, 0]);
    }

    #[test]
    fn hello_contradicting_certificate_is_refused() {
        let ours = Hello::new("c1".into(), NodeId(2), 3);
        let theirs = Hello::new("c1".into(), NodeId(5), 4);
        assert_eq!(ours.check(&theirs, NodeId(5)), Ok(()));
        let claims = HelloRefusal::Node { claimed: NodeId(5), certified: NodeId(6) };
        assert_eq!(ours.check(&theirs, NodeId(6)), Err(claims));
        let newer = Hello { versions: (2, 3), ..theirs.clone() };
        let versions = HelloRefusal::Versions { theirs: (2, 3), ours: (1, 1) };
        assert_eq!(ours.check(&newer, NodeId(5)), Err(versions));
        assert_eq!(ours.check(&Hello { cluster: "c2".into(), ..theirs }, NodeId(5)), Err(HelloRefusal::Cluster));
    }
}
