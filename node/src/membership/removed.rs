//! What stays of a membership that the cluster has ended: a note, so that every command over the directory says so.

use std::path::Path;

use hubbub_cluster::runtime::StopReason;
use hubbub_protocol::ids::NodeId;

use crate::failure::Failure;

/// The note, beside `node.json`.
pub(crate) const NOTE: &str = "removed";

/// What a command ends with that needs the membership of `node`.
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
