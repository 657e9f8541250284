//! A healthy cluster as seen by node 1, for tests to modify.

use std::collections::BTreeSet;

use hubbub_cluster::{
    control::{Member, MemberState, NewMember, Role},
    runtime::{ClusterStatus, MemberStatus},
    transport::{PeerStatus, Traffic},
};
use hubbub_protocol::ids::NodeId;

use crate::membership::FORMATS;

/// Three voters, `n1` to `n3`; node 2 leads.
pub fn cluster_status() -> ClusterStatus {
    let voters = 1..=3;
    ClusterStatus {
        node: NodeId(1),
        incarnation: 1,
        superseded: false,
        leader: Some(NodeId(2)),
        term: 3,
        voters: voters.clone().map(NodeId).collect(),
        voters_changing: false,
        learners: BTreeSet::new(),
        last_index: 9,
        applied_index: 9,
        last_contact: None,
        coasting: false,
        proposals: 0,
        proposals_failed: 0,
        map_version: 7,
        shards: 64,
        moving: 0,
        members: voters.clone().map(member).collect(),
        peers: voters.skip(1).map(|node| peer(node, true)).collect(),
    }
}

fn member(node: u64) -> MemberStatus {
    let about = NewMember {
        name: format!("n{node}"),
        addresses: vec![format!("10.0.0.{node}:7400")],
        zone: String::new(),
        region: String::new(),
        capacity: 1,
        role: Role::Voter,
        versions: FORMATS,
        key_sha256: [0; 32],
        data_dir: 0,
    };
    let slot = u8::try_from(node).expect("few nodes");
    let state = MemberState::Up;
    let member = Member { about, state, incarnation: 1, election_slot: slot, id_slot: slot.into(), leaving: false };
    MemberStatus { node: NodeId(node), member, shards: 21, silence: None, heartbeat: None }
}

/// A peer, linked or not.
pub fn peer(node: u64, linked: bool) -> PeerStatus {
    PeerStatus {
        node: NodeId(node),
        linked,
        waiting_bytes: 0,
        waiting_by_class: Default::default(),
        traffic: Traffic::default(),
        fault: None,
    }
}
