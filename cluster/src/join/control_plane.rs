//! The control plane as the join service uses it.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::ids::NodeId;

use crate::control::{Answer, Command, Control};

/// Access to the replicated state, for the join service.
#[async_trait]
pub trait ControlPlane: Send + Sync + Debug {
    /// Who leads, as far as this node knows.
    fn leader(&self) -> Option<NodeId>;

    /// Returns `true` once [`read`](Self::read) shows all that was committed before the call; `false` where this node does
    /// not lead.
    async fn confirm(&self) -> bool;

    /// Reads this node's copy of the state, which is empty where it takes no part in Raft.
    fn read(&self, read: &mut dyn FnMut(&Control));

    /// The trusted root certificates, in DER. Available on every node.
    fn roots(&self) -> Vec<Vec<u8>>;

    /// The version of this node's map, for outgoing envelopes.
    fn map_version(&self) -> u64;

    /// Proposes `command`, here or at the leader.
    ///
    /// # Errors
    /// A message, if the proposal timed out.
    async fn propose(&self, command: Command) -> Result<Answer, String>;
}
