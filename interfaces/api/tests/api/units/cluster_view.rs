//! The cluster as reported to operators.

use hubbub_api::admin::nodes::ClusterView;
use hubbub_operations::testing::cluster_status;
use hubbub_protocol::ids::NodeId;

/// `hubbub status` showed three voters before a removed one was replaced, when no further node could be lost.
#[test]
fn removed_node_is_not_listed_as_a_voter() {
    let mut status = cluster_status();
    status.members.retain(|known| known.node != NodeId(3));
    assert_eq!(ClusterView::from_status("lab".to_owned(), &status, 1).voters, [NodeId(1), NodeId(2)]);
}
