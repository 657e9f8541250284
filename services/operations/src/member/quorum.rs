//! Describes which nodes a cluster needs for a quorum, for status responses and logs.

use hubbub_cluster::runtime::ClusterStatus;
use hubbub_protocol::ids::NodeId;

/// Maximum nodes listed, equal to the maximum number of voters.
const NAMED_MAX: usize = 7;

/// Why the cluster cannot make decisions, as this node sees it, and which nodes would help; `None` while there is a
/// leader.
#[must_use]
pub fn problem(status: &ClusterStatus) -> Option<String> {
    if status.leader.is_some() && !status.coasting {
        return None;
    }
    if let Some(missing_voters) = missing_voters(status) {
        return Some(missing_voters);
    }
    match status.leader {
        None if status.voters.is_empty() => Some("no member that this node reaches knows a leader yet".to_owned()),
        None => Some("a majority of the voters is there, and chooses a leader".to_owned()),
        Some(leader) if leader == status.node => None,
        Some(leader) => Some(format!("node {leader}, which leads, has not confirmed this node yet")),
    }
}

/// Describes the missing voters, if too few are reachable for a quorum.
#[must_use]
pub fn missing_voters(status: &ClusterStatus) -> Option<String> {
    if status.leader.is_some() && !status.coasting {
        return None;
    }
    let linked =
        |node: NodeId| node == status.node || status.peers.iter().any(|peer| peer.node == node && peer.linked);
    let (reachable, away): (Vec<NodeId>, Vec<NodeId>) = status.voters.iter().partition(|node| linked(**node));
    let (all, needed) = (status.voters.len(), status.voters.len() / 2 + 1);
    if all == 0 {
        let others: Vec<NodeId> = status.peers.iter().map(|peer| peer.node).collect();
        let alone = !others.iter().any(|node| linked(*node));
        return alone.then(|| format!("no other member is reached: {}", remedy(status, &others)));
    }
    let reached = reachable.len();
    (reached < needed).then(|| {
        // A removed node cannot return.
        let members: Vec<NodeId> = status.voting_members().filter(|node| away.contains(node)).collect();
        let remedy = remedy(status, if members.is_empty() { &away } else { &members });
        format!("a majority of the voters is missing ({reached} of {all} reached, {needed} needed): {remedy}")
    })
}

fn remedy(status: &ClusterStatus, problem: &[NodeId]) -> String {
    if problem.is_empty() {
        return "start the others".to_owned();
    }
    let named: Vec<String> = problem.iter().take(NAMED_MAX).map(|node| named(status, *node)).collect();
    format!("start {}, or repair the network to them", named.join(" or "))
}

/// Formats a node's number, name and address.
fn named(status: &ClusterStatus, node: NodeId) -> String {
    let known = status.members.iter().find(|known| known.node == node).map(|known| &known.member.about);
    match known.map(|about| (&about.name, about.addresses.first())) {
        Some((name, Some(address))) => format!("node {node} `{name}` ({address})"),
        Some((name, None)) => format!("node {node} `{name}`"),
        None => format!("node {node}"),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::testing::{cluster_status, peer};

    /// The problem that node 1 of three voters reports with these links.
    fn said(links: [bool; 2], leader: Option<u64>) -> Option<String> {
        problem(&ClusterStatus {
            leader: leader.map(NodeId),
            coasting: true,
            peers: vec![peer(2, links[0]), peer(3, links[1])],
            ..cluster_status()
        })
    }

    #[test]
    fn lost_quorum_lists_missing_names_and_addresses() {
        assert_eq!(
            said([false, false], None).as_deref(),
            Some(
                "a majority of the voters is missing (1 of 3 reached, 2 needed): start node 2 `n2` (10.0.0.2:7400) or \
                 node 3 `n3` (10.0.0.3:7400), or repair the network to them"
            )
        );
        // An isolated leader still reports itself as the leader.
        assert_eq!(said([false, false], Some(1)), said([false, false], None));
    }

    #[test]
    fn removed_voter_is_not_listed_as_missing() {
        let mut status = ClusterStatus { leader: None, peers: vec![peer(2, false)], ..cluster_status() };
        status.members.retain(|known| known.node != NodeId(3));
        let message = missing_voters(&status).expect("one of three");
        assert!(message.contains("start node 2 `n2` (10.0.0.2:7400), or repair"), "{message}");
    }

    #[test]
    fn no_voter_is_awaited_with_quorum() {
        assert!(said([true, false], None).expect("no leader").contains("chooses a leader"));
        assert!(said([true, false], Some(2)).expect("no word from it").contains("node 2, which leads"));
        assert_eq!(problem(&cluster_status()), None);
    }

    #[test]
    fn unknown_voters_fall_back_to_known_nodes() {
        let status = |linked| ClusterStatus {
            leader: None,
            voters: BTreeSet::new(),
            members: Vec::new(),
            peers: vec![peer(2, linked)],
            ..cluster_status()
        };
        assert!(problem(&status(false)).expect("nobody leads").contains("start node 2, or repair"));
        assert!(problem(&status(true)).expect("nobody leads").contains("knows a leader"));
    }
}
