//! Cluster members.

use hubbub_protocol::ids::NodeId;
use serde::{Deserialize, Serialize};

/// Maximum cluster size: as many nodes as one leader can take heartbeats from every second.
pub const MEMBERS_MAX: usize = 10_000;
/// Longest name, zone or region, in bytes.
pub const NAME_BYTES_MAX: usize = 64;
/// Maximum addresses of one node: one for each of four networks, in both IP versions.
pub const ADDRESSES_MAX: usize = 8;
/// Longest address, in bytes: a DNS name of 253, a colon and a port.
pub const ADDRESS_BYTES_MAX: usize = 260;
/// Number of election timeout windows, one per possible voter; see [`Member::election_slot`].
pub const ELECTION_SLOTS: u8 = 7;

/// Number of values of an id's node part, which has 10 bits.
pub const ID_SLOTS: u16 = 1_024;

/// Whether a node is eligible to vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Role {
    /// Serves clients and owns shards.
    Worker,
    /// A worker that is also eligible to vote.
    Voter,
}

/// The inclusive range of peer format versions that a node supports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionRange {
    pub min: u32,
    pub max: u32,
}

impl VersionRange {
    /// Whether `version` is supported.
    #[must_use]
    pub const fn holds(self, version: u32) -> bool {
        self.min <= version && version <= self.max
    }
}

/// The state of a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum MemberState {
    /// Known, but not healthy for long enough to serve.
    Joining,
    /// Serves, and may be given shards.
    Up,
    /// Serves the shards it has and gets no new ones.
    Draining,
    /// Not reachable; its shards go to others.
    Down,
}

impl MemberState {
    /// Whether the transition to `next` is allowed.
    #[must_use]
    pub const fn may_become(self, next: Self) -> bool {
        use MemberState::{Down, Draining, Joining, Up};
        matches!(
            (self, next),
            (Joining, Up | Draining | Down) | (Up, Draining | Down) | (Draining, Up | Down) | (Down, Joining)
        )
    }
}

/// How a node describes itself when it joins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewMember {
    /// Its name, unique among the members.
    pub name: String,
    /// Where it listens for other nodes, as `host:port`.
    pub addresses: Vec<String>,
    /// The failure zone; empty when there is only one.
    pub zone: String,
    /// The region; empty when there is only one.
    pub region: String,
    /// Relative weight, at least 1: twice the capacity gets twice the shards.
    pub capacity: u32,
    /// Whether it is eligible to vote.
    pub role: Role,
    /// The format versions it supports.
    pub versions: VersionRange,
    /// SHA-256 of its public key's `SubjectPublicKeyInfo`.
    pub key_sha256: [u8; 32],
    /// The number in its data directory, so that a copied directory does not join twice.
    pub data_dir: u128,
}

impl NewMember {
    /// The name of the first invalid field, for the message "its … is wrong".
    #[must_use]
    pub fn invalid_field(&self) -> Option<&'static str> {
        let label = |text: &str| text.len() <= NAME_BYTES_MAX && !text.chars().any(char::is_control);
        let address = |text: &String| !text.is_empty() && text.len() <= ADDRESS_BYTES_MAX;
        match () {
            () if self.name.is_empty() || !label(&self.name) => Some("name"),
            () if self.addresses.is_empty() || self.addresses.len() > ADDRESSES_MAX => Some("number of addresses"),
            () if !self.addresses.iter().all(address) => Some("address"),
            () if !label(&self.zone) => Some("zone"),
            () if !label(&self.region) => Some("region"),
            () if !(1..=1_000).contains(&self.capacity) => Some("capacity"),
            () if self.versions.min > self.versions.max => Some("version range"),
            () => None,
        }
    }
}

/// A node of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// How it described itself.
    pub about: NewMember,
    pub state: MemberState,
    /// Counts the starts of its process; reports about an older start are ignored.
    pub incarnation: u64,
    /// Which of the [`ELECTION_SLOTS`] windows its election timeout is drawn from. No two of the first seven members
    /// share one, so that two survivors do not stand for election at the same time for ever.
    pub election_slot: u8,
    /// The node part of the ids it makes, below [`ID_SLOTS`]. No two of the first 1,024 members share one.
    pub id_slot: u16,
    /// A drain was requested: it stays [`MemberState::Draining`] until the drain is cancelled or it restarts.
    pub leaving: bool,
}

impl Member {
    /// Whether it may be given shards.
    #[must_use]
    pub const fn accepts_shards(&self) -> bool {
        matches!(self.state, MemberState::Up)
    }
}

/// The number of the node that founds a cluster. Joined nodes have the log index of their join, which is higher: the
/// log starts with the first membership and the leader's own entry.
pub const FOUNDER: NodeId = NodeId(1);
