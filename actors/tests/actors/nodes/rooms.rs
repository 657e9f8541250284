//! Rooms that are made and changed through several nodes at once.

use hubbub_protocol::{error::ErrorCode, ids::RoomId, rest};

use super::cluster::Nodes;
use crate::rooms::{called, count};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn room_names_are_unique_across_nodes() {
    let nodes = Nodes::new(3).await;
    let ada = nodes.node(1).user("ada").await;
    let (community, general) = nodes.node(1).community(ada, &[]).await;
    for round in 0..12 {
        let (name, owner) = (format!("room {round}"), round % 3 + 1);
        // The community's log moves while rooms are made.
        nodes.give(RoomId::from_raw(community.raw()), owner as u64);
        let make = |node: usize| {
            let rooms = nodes.node(node).communities.room_manager();
            let name = name.clone();
            Box::pin(async move { rooms.create_room(ada, community, called(&name)).await })
        };
        let renames = nodes.node(owner).communities.room_manager();
        let rename = rest::UpdateRoom { name: Some(name.clone()), ..rest::UpdateRoom::default() };
        let made = futures_util::future::join_all([1, 2, 3, 1, 2, 3].map(make));
        let (made, renamed) = tokio::join!(made, renames.update_room(ada, general, rename));
        let refusals = made.into_iter().chain([renamed]).filter_map(Result::err);
        for refusal in refusals {
            let expected = [ErrorCode::Conflict, ErrorCode::Unavailable, ErrorCode::Busy, ErrorCode::Moving];
            assert!(expected.contains(&refusal.code), "{refusal}");
        }
        assert_eq!(count(nodes.node(1), community, &name).await, 1, "{name}");
    }
}
