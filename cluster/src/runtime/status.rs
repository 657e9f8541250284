//! This node's view of the cluster, for `hubbub status` and the metrics.

use std::{collections::BTreeSet, sync::atomic::Ordering, time::Duration};

use hubbub_protocol::ids::NodeId;
use tokio::time::Instant;

use super::{core::Core, wire::Load};
use crate::{
    control::{Member, MemberState},
    transport::PeerStatus,
};

/// The cluster and this node in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClusterStatus {
    /// This node.
    pub node: NodeId,
    /// Its registered incarnation.
    pub incarnation: u64,
    /// Another process runs under its number, or it was removed.
    pub superseded: bool,
    /// Who leads, as far as this node knows.
    pub leader: Option<NodeId>,
    /// The leader's term.
    pub term: u64,
    /// Who votes; empty while unknown. A removed node stays among them until it is replaced.
    pub voters: BTreeSet<NodeId>,
    /// Whether the voters are being replaced, as the log here says: until that is over a majority of the old ones is
    /// needed too.
    pub voters_changing: bool,
    /// Who follows without a vote.
    pub learners: BTreeSet<NodeId>,
    /// The last local log entry; 0 if this node takes no part in Raft.
    pub last_index: u64,
    /// The last entry applied locally; 0 if this node takes no part in Raft.
    pub applied_index: u64,
    /// How long ago the last heartbeat was sent that the leader confirmed.
    pub last_contact: Option<Duration>,
    /// Whether the lease has expired: the cluster may consider this node down.
    pub coasting: bool,
    /// Commands that this node has proposed since it started.
    pub proposals: u64,
    /// Proposals that were not confirmed in time.
    pub proposals_failed: u64,
    /// The version of the map here.
    pub map_version: u64,
    /// How many shards there are.
    pub shards: usize,
    /// How many of them are being handed over.
    pub moving: usize,
    pub members: Vec<MemberStatus>,
    /// The status of each link.
    pub peers: Vec<PeerStatus>,
}

impl ClusterStatus {
    /// The voters that are still members, and can therefore vote.
    pub fn voting_members(&self) -> impl Iterator<Item = NodeId> {
        self.members.iter().map(|known| known.node).filter(|node| self.voters.contains(node))
    }
}

/// One member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberStatus {
    pub node: NodeId,
    /// What all nodes know of it.
    pub member: Member,
    /// How many shards it orders.
    pub shards: usize,
    /// How long this node has not heard it; `None` for itself, and for nodes that are down.
    pub silence: Option<Duration>,
    /// Its last heartbeat; available only on the leader.
    pub heartbeat: Option<HeartbeatStatus>,
}

/// A member's last heartbeat.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeartbeatStatus {
    /// How long ago it came.
    pub age: Duration,
    /// Whether its stores took writes.
    pub storage_ok: bool,
    /// The peers it could not reach.
    pub unreachable: Vec<NodeId>,
    /// How busy it was.
    pub load: Load,
}

impl MemberStatus {
    /// Whether it serves.
    #[must_use]
    pub fn is_up(&self) -> bool {
        self.member.state == MemberState::Up
    }
}

impl Core {
    pub(super) fn status(&self) -> ClusterStatus {
        let (map, raft_status, group, leader_info) =
            (self.shared_map.current(), self.raft.status(), self.group(), self.leader_info());
        let (now, leading, liveness) = (Instant::now(), self.is_leader(), self.liveness.lock());
        let heartbeat = |node: NodeId| {
            let (_, heartbeat, at) = liveness.heartbeats().find(|(of, ..)| *of == node).filter(|_| leading)?;
            Some(HeartbeatStatus {
                age: now.saturating_duration_since(at),
                storage_ok: heartbeat.storage_ok,
                unreachable: heartbeat.unreachable.clone(),
                load: heartbeat.load,
            })
        };
        let members = map.members.iter().map(|(node, member)| MemberStatus {
            node: *node,
            member: member.clone(),
            shards: map.shards_of(*node),
            silence: self.reachability.silence(*node),
            heartbeat: heartbeat(*node),
        });
        ClusterStatus {
            node: self.me,
            incarnation: self.incarnation(),
            superseded: self.superseded.load(Ordering::Relaxed),
            leader: leader_info.leader,
            term: leader_info.term,
            voters: group.voters,
            voters_changing: raft_status.next_voters.is_some(),
            learners: group.learners,
            last_index: raft_status.last_index,
            applied_index: raft_status.applied_index,
            last_contact: self.lease.last_contact(),
            coasting: self.lease.has_expired(),
            proposals: self.request_ids.proposals.load(Ordering::Relaxed),
            proposals_failed: self.request_ids.failed.load(Ordering::Relaxed),
            map_version: map.version,
            shards: map.shards.len(),
            moving: map.each_shard().filter(|(_, place)| super::map::ownership(place).moving).count(),
            members: members.collect(),
            peers: self.transport.peers(),
        }
    }
}
