//! Whether a started node is fully in service, so that a rolling restart can stop the next one.

use hubbub_cluster::{
    autopilot::voters_for,
    control::{MemberState, Role},
    runtime::ClusterStatus,
};

/// What this node still lacks; `None` once it has settled. `with_voters` also waits until the cluster has as many voters as
/// its size allows.
#[must_use]
pub fn pending(status: &ClusterStatus, with_voters: bool) -> Option<String> {
    if status.leader.is_none() || status.coasting {
        return Some("no leader has confirmed this node yet".to_owned());
    }
    let own = status.members.iter().find(|known| known.node == status.node);
    if own.is_none_or(|own| matches!(own.member.state, MemberState::Joining | MemberState::Down)) {
        return Some("the leader has not taken this node in yet".to_owned());
    }
    let up = || status.members.iter().filter(|known| known.is_up());
    let is_linked = |node| node == status.node || status.peers.iter().any(|peer| peer.node == node && peer.linked);
    if let Some(apart) = up().find(|known| !is_linked(known.node)) {
        return Some(format!("this node has no link to node {} `{}` yet", apart.node, apart.member.about.name));
    }
    let desired = voters_for(up().filter(|known| known.member.about.role == Role::Voter).count());
    let voters = status.voting_members().count();
    (with_voters && (voters < desired || status.voters_changing))
        .then(|| format!("the cluster is choosing its voters, and has {voters} of {desired}"))
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::NodeId;

    use super::*;
    use crate::testing::cluster_status;

    #[test]
    fn node_settles_when_up_and_linked_with_enough_voters() {
        let mut status = ClusterStatus { voters: [NodeId(2)].into(), ..cluster_status() };
        assert_eq!(pending(&status, false), None);
        assert!(pending(&status, true).is_some_and(|why| why.contains("1 of 3")));
        status.voters.extend([NodeId(1), NodeId(3)]);
        assert_eq!(pending(&status, true), None);
        status.peers[1].linked = false;
        assert!(pending(&status, false).is_some_and(|why| why.contains("no link to node 3")));
        status.members[2].member.state = MemberState::Down;
        assert_eq!(pending(&status, true), None, "a node that is down is not waited for");
        status.members[0].member.state = MemberState::Joining;
        assert!(pending(&status, false).is_some());
    }
}
