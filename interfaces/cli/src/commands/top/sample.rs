//! One sample of the cluster, taken through one running node.

use hubbub_api::admin::{
    Nodes,
    hot::{HotBy, HotRooms},
    nodes::ClusterView,
};
use hubbub_base::failure::Failure;

use crate::admin_link::AdminLink;

/// Rooms requested: the maximum page size, and more than a terminal has lines.
const ROOMS: usize = 100;

/// One sample.
#[derive(Debug, Clone)]
pub(super) struct Sample {
    /// The status that each node reports.
    pub(super) nodes: Nodes,
    /// The cluster; none for a standalone node.
    pub(super) cluster: Option<ClusterView>,
    /// The rooms that cost most.
    pub(super) hot: HotRooms,
}

impl Sample {
    /// Takes a sample.
    ///
    /// # Errors
    /// Any error from the link.
    pub(super) async fn take(link: &AdminLink, by: HotBy) -> Result<Self, Failure> {
        let hot = format!("/v1/admin/rooms/hot?by={}&limit={ROOMS}", by.name());
        let (nodes, cluster, hot) =
            tokio::join!(link.get("/v1/admin/nodes"), link.get("/v1/admin/cluster"), link.get(&hot));
        let cluster = match cluster {
            Ok(cluster) => Some(cluster),
            // The node is not in a cluster.
            Err(Failure::Conflict(_)) => None,
            Err(failure) => return Err(failure),
        };
        Ok(Self { nodes: nodes?, cluster, hot: hot? })
    }
}
