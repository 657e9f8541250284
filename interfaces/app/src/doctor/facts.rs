//! The plain values that `doctor` collects about a node before evaluating them.

use std::time::Duration;

use hubbub_backup::status::BackupStatus;
use hubbub_base::{config::values::Connections, net::proxies::SharedAddress};
use hubbub_cluster::control::{MemberState, VersionRange};
use hubbub_jobs::KindStatus;
use hubbub_operations::{continuity::Rollback, regions::Survey};
use hubbub_protocol::{ids::NodeId, time::Timestamp};
use hubbub_search_service::SearchStatus;
use hubbub_storage::StoreInfo;

/// All facts about a node.
#[derive(Debug, Clone)]
pub struct Facts {
    /// Whether the node runs.
    pub running: bool,
    /// What it waits for before it serves.
    pub waits_for: Option<String>,
    /// The data directory, as given.
    pub data_dir: String,
    /// Why the data directory, or a membership file in it, cannot be used.
    pub data_fault: Option<String>,
    /// This machine's time.
    pub now: Timestamp,
    /// The disk of the data directory; `None` if no information is available.
    pub disk: Option<DiskFacts>,
    pub files: FileFacts,
    /// Socket buffers; `None` if the node is not a cluster member or the system does not report them.
    pub sockets: Option<SocketFacts>,
    /// The address behind which clients cannot be told apart, if there is one.
    pub shared_address: Option<SharedAddress>,
    pub store: StoreFacts,
    /// The last time that the store went back in time, for a running node.
    pub rollback: Option<Rollback>,
    /// The database servers of both regions, if there are two.
    pub region: Option<Survey>,
    /// The cache; `None` if none is configured.
    pub cache: Option<CacheFacts>,
    /// The backup status, for a running node.
    pub backups: Option<BackupStatus>,
    /// The storage of uploaded files, for a running node.
    pub uploads: Option<UploadFacts>,
    /// The kinds of background work, or why they cannot be read, for a running node.
    pub jobs: Option<Result<Vec<KindStatus>, String>>,
    /// The search index, for a running node.
    pub search: Option<SearchStatus>,
    /// Certificates, for a cluster member.
    pub identity: Option<IdentityFacts>,
    /// The cluster, for a running member.
    pub cluster: Option<ClusterFacts>,
}

/// The disk of the data directory.
#[derive(Debug, Clone, Copy)]
pub struct DiskFacts {
    /// Bytes that this user may still write.
    pub free_bytes: u64,
    /// `store.space_min`.
    pub space_min_bytes: u64,
}

#[derive(Debug, Clone, Copy)]
pub struct FileFacts {
    /// The open-file limit; `None` if unlimited.
    pub may_open: Option<u64>,
    /// `limits.connections`.
    pub wanted: Connections,
}

/// The kernel's limits on UDP socket buffers.
#[derive(Debug, Clone, Copy)]
pub struct SocketFacts {
    /// `net.core.rmem_max`, in bytes.
    pub receive_bytes_max: u64,
    /// `net.core.wmem_max`, in bytes.
    pub send_bytes_max: u64,
    /// The buffer size that a link between nodes requests.
    pub wanted_bytes: u64,
}

#[derive(Debug, Clone)]
pub enum StoreFacts {
    /// It was never opened, because the node has not served yet.
    Absent,
    /// It does not respond; holds the reason.
    Unreachable(String),
    /// It answers.
    Reached(Box<ReachedStore>),
}

/// A store that answers.
#[derive(Debug, Clone)]
pub struct ReachedStore {
    /// How long a read took; unknown if a connection had to be opened first.
    pub read: Option<Duration>,
    /// How long a write took, or why it failed; only a running node writes.
    pub write: Option<Result<Duration, String>>,
    /// What the store reports about itself.
    pub info: StoreInfo,
    /// How far its clock is ahead of this machine's; `None` when it has no clock of its own.
    pub ahead: Option<ClockFacts>,
}

/// The offset between two clocks.
#[derive(Debug, Clone, Copy)]
pub struct ClockFacts {
    /// How far the other one is ahead, in milliseconds.
    pub ahead_ms: i64,
    /// The margin of error: half the round-trip time.
    pub unsure_ms: u64,
}

#[derive(Debug, Clone)]
pub struct CacheFacts {
    /// Where it is, without a password.
    pub url: String,
    /// The response time, or why there was no response.
    pub answer: Result<Duration, String>,
}

#[derive(Debug, Clone)]
pub struct IdentityFacts {
    /// The node's certificate on disk; `None` if it cannot be read.
    pub certificate: Option<ValidityFacts>,
    /// The roots that can be read.
    pub roots: Vec<ValidityFacts>,
}

/// A certificate's validity period.
#[derive(Debug, Clone, Copy)]
pub struct ValidityFacts {
    /// From when.
    pub begin: Timestamp,
    /// Until when.
    pub end: Timestamp,
}

/// The cluster, as this node knows it.
#[derive(Debug, Clone)]
pub struct ClusterFacts {
    /// This node.
    pub me: NodeId,
    /// The node does not serve yet.
    pub starting: bool,
    /// The cluster has permanently removed it.
    pub removed: bool,
    /// It was removed, or another process runs under its number.
    pub superseded: bool,
    /// Why the cluster cannot make decisions, and which nodes would help.
    pub problem: Option<String>,
    pub leader: Option<NodeId>,
    /// No leader has confirmed this node for longer than its lease.
    pub coasting: bool,
    /// A leader has confirmed it since it started.
    pub confirmed: bool,
    /// The voters are being replaced, or a removed one is about to be.
    pub voters_changing: bool,
    /// The format that every node may use.
    pub active_version: u32,
    /// The members, this one among them.
    pub members: Vec<MemberFacts>,
    /// The number and description of each former member that has vanished, or why they are not known.
    pub vanished: Result<Vec<(NodeId, String)>, String>,
    /// How many shards there are.
    pub shards: usize,
    /// How many have an owner that is down, still joining, or not a member.
    pub orphans: usize,
    /// How many have an owner that should serve and that this node has no link to.
    pub unreached: usize,
    /// How many have been moving for longer than a move should take.
    pub hanging: usize,
}

#[derive(Debug, Clone)]
pub struct MemberFacts {
    /// Its number.
    pub node: NodeId,
    pub name: String,
    pub state: MemberState,
    /// Whether it has been asked to hand everything over.
    pub leaving: bool,
    /// Whether it votes.
    pub votes: bool,
    /// Whether it may become a voter.
    pub may_vote: bool,
    /// Its advertised address.
    pub address: String,
    /// Whether this node has a link to it.
    pub linked: bool,
    /// The last known reason why there is no link.
    pub fault: Option<String>,
    /// Whether its store accepted writes at its last report; only the leader knows.
    pub storage_ok: Option<bool>,
    /// The formats it supports.
    pub versions: VersionRange,
    /// How far its reported clock is ahead of this machine's.
    pub clock: Option<ClockFacts>,
}

/// Whether uploaded files can be stored and scanned.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UploadFacts {
    /// `files.url`; empty for the node's own folder.
    pub url: String,
    /// What reading from the storage has found, or why it cannot be read.
    pub health: Result<hubbub_media::files::health::StorageHealth, String>,
    /// Why writes to the storage fail.
    pub failure: Option<String>,
    /// The scanner's address, and why it does not answer.
    pub scanner: Option<(String, Option<String>)>,
}
