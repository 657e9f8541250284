//! Messages between the runtimes of two nodes: kinds 1 to 99 of [`Envelope`](hubbub_protocol::peer::Envelope).
//!
//! Enums and structs grow at their end only; `wire_tests.rs` pins their bytes.

use std::collections::BTreeSet;

use hubbub_protocol::{ids::NodeId, peer::PeerMessage, shard::ShardId};
use serde::{Deserialize, Serialize};

use super::map::{Cursor, MapDelta};
use crate::control::{Answer, Request};
pub(super) use crate::raft::LeaderInfo;

/// Kinds below this are the runtime's.
pub const RUNTIME_KINDS_END: u16 = 100;

/// A request of Raft's, as its bytes.
pub(super) const RAFT_CALL: u16 = 1;
/// Raft's reply, as its bytes.
pub(super) const RAFT_REPLY: u16 = 2;

macro_rules! kinds {
    ($($name:ident = $kind:literal;)*) => {
        $(impl PeerMessage for $name { const KIND: u16 = $kind; })*

        /// Whether it is a well-formed message of the runtime's.
        #[cfg(any(test, feature = "probe"))]
        pub(crate) fn probe(envelope: &hubbub_protocol::peer::Envelope) -> bool {
            match envelope.kind {
                RAFT_CALL | RAFT_REPLY => crate::raft::probe(&envelope.body),
                $($kind => envelope.probe::<$name>(),)*
                _ => false,
            }
        }
    };
}

kinds! {
    Propose = 3;
    ProposeReply = 4;
    Heartbeat = 5;
    HeartbeatReply = 6;
    Ping = 7;
    MapDelta = 8;
    MapRequest = 9;
    ShardCosts = 10;
}

/// Asks the leader to propose a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Propose {
    pub(super) request: Request,
}

/// The outcome of a proposal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ProposeReply {
    Answered(Answer),
    NotLeader(LeaderInfo),
    /// It may still be applied.
    Unknown,
    Busy,
    TooLarge,
    Stopped,
}

/// How busy a node is, by its own measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Load {
    /// Sessions it holds.
    pub sessions: u32,
    /// Messages it stores in a second.
    pub appends_per_s: u32,
    /// Messages it hands to sessions in a second.
    pub deliveries_per_s: u32,
}

/// A node's report to the leader. Names at most 128 peers: a node that cannot reach more is itself cut off.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Heartbeat {
    pub(super) incarnation: u64,
    pub(super) map_version: u64,
    pub(super) storage_ok: bool,
    pub(super) unreachable: Vec<NodeId>,
    pub(super) load: Load,
}

/// Who takes part in Raft.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct Group {
    pub(super) voters: BTreeSet<NodeId>,
    pub(super) learners: BTreeSet<NodeId>,
}

/// The leader's reply to a heartbeat.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum HeartbeatReply {
    /// After its arrival a majority confirmed that this node leads.
    Confirmed { map_version: u64, group: Group },
    /// Redirects to the leader.
    NotLeader(LeaderInfo),
    /// The cluster knows another incarnation: register this one, or stop, as another process uses your number.
    OtherIncarnation { incarnation: u64 },
    /// The sender is not a member, as far as this leader knows.
    NotAMember,
}

/// Sent to all peers: a sign of life, with who leads and the newest map version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Ping {
    pub(super) leader_info: LeaderInfo,
    pub(super) map_version: u64,
}

/// Asks for the changes after version `from`; the reply is a [`MapDelta`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct MapRequest {
    pub(super) from: u64,
    pub(super) at: Cursor,
}

/// What the sender's most expensive shards cost: see [`balance`](crate::balance).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ShardCosts {
    pub(super) costs: Vec<(ShardId, u32)>,
}

#[cfg(test)]
#[path = "wire_tests.rs"]
mod tests;
