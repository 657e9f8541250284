//! Requests and responses between `hubbub drill` and a node.

use std::{fmt, time::Duration};

use hubbub_protocol::ids::{CommunityId, NodeId, RoomId, UserId};
use serde::{Deserialize, Serialize};

use crate::{doctor::Finding, drill_state::ClientListener};

/// The maximum duration of a drill. Its ledger then has about 100,000 messages, in 50 MB.
pub const DURATION_MAX: Duration = Duration::from_hours(1);

/// `POST /v1/admin/drills`.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct BeginDrill {
    /// Whether it may drain nodes and hand over the leadership.
    pub disrupt: bool,
}

/// A drill that has begun.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Drill {
    /// Its id, which is that of its community.
    pub id: CommunityId,
    /// The bearer token for its steps, on any node.
    pub key: String,
    /// The owner of the community, and the only member of the private room.
    pub owner: DrillAccount,
    /// The member that is to be removed.
    pub guest: DrillAccount,
    /// A member for each node, and at least two.
    pub talkers: Vec<DrillAccount>,
    /// The two rooms of all members.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<RoomId>))]
    pub rooms: [RoomId; 2],
    /// The private room.
    pub private_room: RoomId,
    /// Whether the responding node has search turned on.
    pub has_search: bool,
    /// All nodes, including those that are down.
    pub nodes: Vec<DrillNode>,
    /// What a sample of the existing logs has shown. Earlier releases take none.
    pub history: Option<Finding>,
    /// The same for the uploaded files.
    pub uploads: Option<Finding>,
}

impl fmt::Debug for Drill {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Drill").field("id", &self.id).finish_non_exhaustive()
    }
}

/// An account of a drill.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DrillAccount {
    /// Its id.
    pub user: UserId,
    /// Its access token.
    pub token: String,
}

impl fmt::Debug for DrillAccount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DrillAccount").field("user", &self.user).finish_non_exhaustive()
    }
}

/// A node that a drill has to talk through.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DrillNode {
    /// Its number.
    pub node: NodeId,
    /// Its name in the cluster.
    pub name: Option<String>,
    /// Whether it is the responding node.
    pub this: bool,
    /// The host at which other nodes reach it.
    pub host: Option<String>,
    /// Null if it did not respond, or runs a release without drills.
    pub listener: Option<ClientListener>,
    /// Set for a former member that has vanished: what is known about it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vanished: Option<String>,
}

/// `POST /v1/admin/drills/{id}/steps`.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(tag = "step", rename_all = "snake_case")]
pub enum DrillStep {
    /// Keeps the drill alive.
    Renew,
    /// Moves a room's shard to the next node that is up.
    Move {
        /// One of the drill's `rooms`.
        room: RoomId,
    },
    /// Drains a node.
    Drain {
        /// A node that is up.
        node: NodeId,
    },
    /// Ends that drain.
    Undrain,
    /// Makes the responding node hand over the leadership, if it has it.
    StepDown,
    /// Removes what the drill has made.
    End {
        /// Whether to record a pass.
        passed: bool,
    },
}

/// The cluster after a step; empty on a single node.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DrillCluster {
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// The voters.
    pub voters: Vec<NodeId>,
    /// The members that take shards.
    pub up: Vec<NodeId>,
}
