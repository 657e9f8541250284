//! Cluster-wide queries for hot rooms and node status.

use std::time::Duration;

use bytes::Bytes;
use hubbub_actors::hot::{HotReport, Measure};
use hubbub_protocol::ids::{NodeId, RoomId};

use super::{cluster::Nodes, talk};
use crate::support::World;

fn deliveries(report: &HotReport) -> u64 {
    report.rooms.first().map_or(0, |counted| counted.cost.deliveries)
}

/// Events of a room that were committed, on whichever node.
async fn committed(world: &World, room: RoomId) -> u64 {
    let told = world.hub.hot_rooms(Measure::Cpu).await;
    let reports = told.iter().filter_map(|(_, told)| told.as_ref());
    let of_room = reports.flat_map(|report| &report.rooms).filter(|counted| counted.room == room);
    of_room.map(|counted| counted.cost.events).sum()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_node_reports_room_cost_per_node() {
    let nodes = Nodes::new(3).await;
    let (one, two, three) = (nodes.node(1), nodes.node(2), nodes.node(3));
    let (ada, bob) = (one.user("ada").await, one.user("bob").await);
    let (_, general) = one.community(ada, &[bob]).await;
    let phones = [two.connect(bob).await, two.connect(bob).await, three.connect(bob).await];
    for phone in &phones {
        assert!(phone.follow(2, general).await["ok"].is_object());
    }
    talk(one, ada, general, 10, Duration::ZERO).await;
    // Activity within a second of the first event is reported when that second ends.
    let mut reports = Vec::new();
    for _ in 0..500 {
        let response = three.hub.hot_rooms(Measure::Deliveries).await;
        reports = response.iter().map(|(node, reports)| (node.0, reports.as_ref().map(deliveries))).collect();
        if reports == [(1, Some(0)), (2, Some(20)), (3, Some(10))] && committed(three, general).await == 10 {
            return;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    panic!("{reports:?}, and {} committed", committed(three, general).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unresponsive_node_is_reported_as_silent() {
    let nodes = Nodes::new(3).await;
    for number in 1..=3 {
        let says = Bytes::from(format!("node {number}"));
        nodes.node(number).hub.set_node_status(Box::new(move || says.clone()));
    }
    nodes.cut(1, 3, true);
    let reports = nodes.node(1).hub.node_statuses().await;
    let payload = |number: u64| Some(Bytes::from(format!("node {number}")));
    assert_eq!(reports, [(NodeId(1), payload(1)), (NodeId(2), payload(2)), (NodeId(3), None)]);
    let hot = nodes.node(1).hub.hot_rooms(Measure::Bytes).await;
    assert_eq!(hot.iter().map(|(_, reports)| reports.is_some()).collect::<Vec<_>>(), [true, true, false]);
    nodes.kill(3);
    assert_eq!(nodes.node(1).hub.node_statuses().await.len(), 2, "a member that is down is not asked");
}
