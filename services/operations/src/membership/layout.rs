//! The files of a membership, and their place in the data directory.

use std::path::{Path, PathBuf};

use hubbub_cluster::control::{Role, VersionRange};
use hubbub_protocol::ids::NodeId;
use serde::{Deserialize, Serialize};

/// The inter-node format versions that this program supports.
pub const FORMATS: VersionRange = VersionRange { min: 1, max: 1 };

/// The format version of `node.json`.
pub(super) const FORM: u32 = 1;

pub(super) const NODE: &str = "node.json";

pub(super) const KEY: &str = "key.pem";

pub(super) const CERTIFICATE: &str = "certificate.pem";

pub(super) const ROOTS: &str = "roots.pem";

pub(super) const SEALING: &str = "sealing.key";

pub(super) const RAFT: &str = "raft";

pub(super) const PEM_KEY: &str = "PRIVATE KEY";

pub(super) const PEM_CERTIFICATE: &str = "CERTIFICATE";

/// The directory of the cluster's files, inside the data directory `data`.
#[must_use]
pub fn directory(data: &Path) -> PathBuf {
    data.join("cluster")
}

/// `node.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct NodeFile {
    pub(super) form: u32,
    pub(super) node: NodeId,
    pub(super) cluster: String,
    pub(super) name: String,
    pub(super) zone: String,
    pub(super) region: String,
    pub(super) capacity: u32,
    pub(super) role: Role,
    pub(super) addresses: Vec<String>,
    pub(super) election_slot: u8,
    pub(super) id_slot: u16,
    pub(super) shard_bits: u8,
    pub(super) data_dir: String,
    pub(super) inode: u64,
    pub(super) seeds: Vec<(NodeId, Vec<String>)>,
}
