//! Parameters and errors of starting a member and founding a cluster.

use std::{path::PathBuf, sync::Arc};

use hubbub_protocol::ids::NodeId;

use super::{RuntimeInbox, RuntimeTiming, propose::ProposeFailure};
use crate::{
    control::{NewMember, VersionRange, ca_facts::CaFacts},
    raft::{self, ChangeError},
    transport::Transport,
};

/// What a member needs to run. The transport was started with `inbox`.
pub struct Start {
    /// The number it was given when it joined.
    pub node: NodeId,
    /// The election slot it was given when it joined.
    pub election_slot: u8,
    /// Holds its Raft log, snapshot and start counter; used by this process only.
    pub directory: PathBuf,
    /// Where it listens for other nodes, as `host:port`.
    pub addresses: Vec<String>,
    /// The format versions it supports.
    pub versions: VersionRange,
    /// Known members and their addresses, used until it has a map. Empty for the founder.
    pub seeds: Vec<(NodeId, Vec<String>)>,
    pub raft: raft::Timing,
    pub timing: RuntimeTiming,
    /// How to reach the other nodes.
    pub transport: Arc<dyn Transport>,
    /// The inbox that `transport` was started with.
    pub inbox: Arc<RuntimeInbox>,
}

impl std::fmt::Debug for Start {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Start(node {} in {})", self.node, self.directory.display())
    }
}

/// What a new cluster begins with.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bootstrap {
    /// The cluster's number, not 0.
    pub cluster: u128,
    /// The number of shards, as a power of two.
    pub shard_bits: u8,
    /// The format version.
    pub version: u32,
    /// The certificate authority.
    pub ca: CaFacts,
    /// The first member.
    pub founder: NewMember,
}

/// Why a member does not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Raft(#[from] raft::StartError),
    #[error("the number of this start cannot be kept in {}", directory.display())]
    Incarnation { directory: PathBuf, source: std::io::Error },
}

/// Why the cluster could not be created.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BootstrapError {
    /// The directory is not pristine.
    #[error(transparent)]
    Raft(#[from] ChangeError),
    /// The command was not carried out.
    #[error(transparent)]
    Propose(#[from] ProposeFailure),
    /// The command was refused.
    #[error(transparent)]
    Refused(#[from] crate::control::Refusal),
}
