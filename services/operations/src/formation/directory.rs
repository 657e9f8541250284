//! The record by which nodes find their cluster.

use std::time::Duration;

use hmac::{Hmac, KeyInit as _, Mac as _};
use hubbub_base::{clock::SystemClock, store::record::Record};
use hubbub_cluster::{
    control::{TokenId, token::USES_MAX},
    join::JoinToken,
};
use hubbub_protocol::{ids::NodeId, ports::Clock as _, time::Timestamp};
use hubbub_storage::{Store, StoreError};
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use tokio::time::Instant;

use crate::{
    membership::{FirstToken, creating},
    records,
};

/// How often the leader renews the directory.
pub(super) const RENEW_INTERVAL: Duration = Duration::from_secs(1);
/// How long a cluster may be without a leader before it is replaced: several elections, and a restart of all nodes.
pub(crate) const ABANDONED_AFTER: Duration = Duration::from_secs(15);
/// The id and lifetime of the join token derived from the secret.
const TOKEN_ID: TokenId = TokenId(1);
pub(super) const TOKEN_TTL: Duration = Duration::from_hours(365 * 24);
/// How many departed members are remembered. One that was forgotten learns of its removal from its peers.
const DEPARTED_MAX: usize = 256;

/// A member, as the leader last saw it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) node: NodeId,
    pub(super) name: String,
    /// The advertised one first.
    pub(super) addresses: Vec<String>,
    pub(super) is_voter: bool,
    pub(super) is_down: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Directory {
    pub(super) cluster: u128,
    /// See [`JoinToken::pin`].
    pub(super) pin: [u8; 32],
    /// An HMAC for checking a node's secret.
    verifier: [u8; 32],
    pub(super) region: String,
    /// When it was last renewed. Strictly increasing.
    pub(crate) renewed_at: Timestamp,
    /// Whether a member has given up waiting for a leader.
    pub(super) is_abandoned: bool,
    pub(super) members: Vec<Entry>,
    /// The members that have the secret.
    pub(super) with_secret: Vec<NodeId>,
    /// Members that are being removed, or have been.
    pub(super) departed: Vec<NodeId>,
}

fn derive(secret: &str, purpose: &str, cluster: u128) -> [u8; 32] {
    let mac = Hmac::<Sha256>::new_from_slice(secret.as_bytes()).expect("an HMAC takes a key of any length");
    mac.chain_update(purpose).chain_update(cluster.to_be_bytes()).finalize().into_bytes().into()
}

impl Directory {
    pub(crate) const RECORD: Record<Self> =
        Record::new(records::DIRECTORY, "the cluster's leader writes a new one");

    /// The directory of a cluster that has listed no members yet.
    pub(super) fn new(cluster: u128, pin: [u8; 32], secret: &str, region: &str) -> Self {
        let (members, with_secret, departed) = Default::default();
        let mut directory = Self {
            cluster,
            pin,
            verifier: [0; 32],
            region: region.to_owned(),
            renewed_at: Timestamp(0),
            is_abandoned: false,
            members,
            with_secret,
            departed,
        };
        directory.set_secret(secret);
        directory.renew();
        directory
    }

    pub(super) fn set_secret(&mut self, secret: &str) {
        self.verifier = derive(secret, "hubbub verifier 1", self.cluster);
    }

    pub(super) fn has_secret(&self, secret: &str) -> bool {
        self.verifier == derive(secret, "hubbub verifier 1", self.cluster)
    }

    pub(super) fn token(&self, secret: &str) -> JoinToken {
        JoinToken::from_parts(self.pin, TOKEN_ID, derive(secret, "hubbub join 1", self.cluster))
    }

    /// The token as the cluster keeps it.
    pub(super) fn kept_token(&self, secret: &str) -> FirstToken {
        creating::for_voters(&self.token(secret), USES_MAX, TOKEN_TTL)
    }

    pub(crate) fn renew(&mut self) {
        self.renewed_at = SystemClock.now().max(self.renewed_at.plus_ms(1));
    }

    pub(super) fn add_departed(&mut self, node: NodeId) {
        if !self.departed.contains(&node) {
            self.departed.push(node);
            self.departed.drain(..self.departed.len().saturating_sub(DEPARTED_MAX));
        }
    }

    /// Whether `node` of `cluster` is still a member.
    pub(super) fn keeps(&self, cluster: u128, node: NodeId) -> bool {
        self.cluster == cluster && !self.is_abandoned && !self.departed.contains(&node)
    }

    /// Whether all voters would join a successor by themselves.
    pub(super) fn may_be_replaced(&self) -> bool {
        self.members.iter().all(|entry| !entry.is_voter || self.with_secret.contains(&entry.node))
    }
}

/// The directory as read, with its bytes for a compare-and-swap.
#[derive(Debug)]
pub(crate) struct Stored {
    bytes: Option<Vec<u8>>,
    pub(crate) directory: Option<Directory>,
}

impl Stored {
    pub(crate) async fn read(store: &dyn Store) -> Result<Self, StoreError> {
        let bytes = store.secret(records::DIRECTORY).await?;
        Ok(Self { directory: Directory::RECORD.decode(bytes.as_deref())?, bytes })
    }

    /// Writes `next`, unless another node has changed the directory. Returns whether it did.
    pub(crate) async fn replace(&self, store: &dyn Store, next: &Directory) -> Result<bool, StoreError> {
        store.swap_secret(records::DIRECTORY, self.bytes.as_deref(), &Directory::RECORD.encode(next)).await
    }
}

/// Measures how long a directory has not been renewed, by this process's clock.
#[derive(Debug, Default)]
pub(super) struct Renewals {
    last: Option<(Timestamp, Instant)>,
    has_seen_one: bool,
}

impl Renewals {
    pub(super) fn observe(&mut self, directory: &Directory) {
        if self.last.is_none_or(|(renewed_at, _)| renewed_at != directory.renewed_at) {
            self.has_seen_one = self.last.is_some();
            self.last = Some((directory.renewed_at, Instant::now()));
        }
    }

    /// Whether a leader has just renewed it.
    pub(super) fn is_current(&self) -> bool {
        self.has_seen_one && self.last.is_some_and(|(_, seen)| seen.elapsed() < 2 * RENEW_INTERVAL)
    }

    pub(super) fn is_abandoned(&self) -> bool {
        self.last.is_some_and(|(_, seen)| seen.elapsed() >= ABANDONED_AFTER)
    }
}

#[cfg(test)]
mod tests {
    use hubbub_storage::MemStore;

    use super::*;

    #[test]
    fn directory_verifies_secret_without_storing_it() {
        let directory = Directory::new(u128::MAX, [1; 32], "open sesame", "");
        let bytes = Directory::RECORD.encode(&directory);
        assert_eq!(Directory::RECORD.decode(Some(&bytes)).expect("valid"), Some(directory.clone()));
        assert!(directory.has_secret("open sesame") && !directory.has_secret("open sesame "));
        assert_ne!(directory.token("open sesame"), JoinToken::from_parts([1; 32], TOKEN_ID, directory.verifier));
        assert!(!String::from_utf8_lossy(&bytes).contains("sesame"));
    }

    #[test]
    fn voter_without_secret_prevents_cluster_replacement() {
        let mut directory = Directory::new(1, [1; 32], "s", "");
        let entry =
            |node, is_voter| Entry { node, name: String::new(), addresses: vec![], is_voter, is_down: true };
        directory.members = vec![entry(NodeId(1), true), entry(NodeId(5), false)];
        assert!(!directory.may_be_replaced());
        directory.with_secret.push(NodeId(1));
        assert!(directory.may_be_replaced());
    }

    /// Regression: it was read as absent, which let departed members keep their places.
    #[tokio::test]
    async fn damaged_directory_is_an_error() {
        let store: &dyn Store = &MemStore::new();
        store.put_secret("cluster-directory", b"{").await.expect("a write");
        assert!(matches!(Stored::read(store).await, Err(StoreError::Damaged(_))));
    }
}
