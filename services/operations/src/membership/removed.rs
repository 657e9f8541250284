//! The marker left when the cluster removes a node, so that every command on its directory reports the removal.

use std::path::Path;

use hubbub_base::failure::Failure;
use hubbub_cluster::runtime::StopReason;
use hubbub_protocol::ids::NodeId;

/// The marker file, beside `node.json`.
pub(crate) const NOTE: &str = "removed";

/// The failure of a command that needs the membership of the removed `node`.
pub(crate) fn over(node: NodeId) -> Failure {
    Failure::Refused(format!(
        "{}: to have a node here again, take a new token (`hubbub token create` on a member) and run `hubbub join` with an \
         empty --data-dir",
        StopReason::Removed(node)
    ))
}

/// Checks that the cluster has not removed `node`, as far as its directory knows.
pub(super) fn check(directory: &Path, node: NodeId) -> Result<(), Failure> {
    if directory.join(NOTE).exists() { Err(over(node)) } else { Ok(()) }
}
