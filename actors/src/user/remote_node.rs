//! The home's record of another node that has the user.

use hubbub_protocol::ids::Epoch;

use super::presence::{NodePresence, UserPresence};

/// A node's last report, and the presence last sent to it.
#[derive(Debug)]
pub(super) struct RemoteNode {
    pub(super) has: NodePresence,
    pub(super) told: Option<UserPresence>,
    /// Identifies the grace period that began when the node was lost.
    pub(super) absence: Option<u64>,
    /// The epoch of the home's shard, as the reporting node knew it.
    pub(super) epoch: Epoch,
}

impl RemoteNode {
    /// Whether the node is lost but still within the grace period.
    pub(super) const fn is_leaving(&self) -> bool {
        self.absence.is_some()
    }

    /// Whether the node receives presence updates.
    pub(super) const fn is_notified(&self) -> bool {
        self.has.watched || self.has.devices
    }
}
