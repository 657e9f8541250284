//! What a running node reports about itself.

use hubbub_api::testing::World;
use hubbub_app::{
    doctor::{Report, State, collect::running, facts::StoreFacts},
    node_status::NodeStatus,
};

#[tokio::test]
async fn doctor_checks_running_node() {
    let world = World::new().await;
    let facts = running(&world.app).await;
    assert!(facts.running && facts.cluster.is_none());
    assert!(matches!(&facts.store, StoreFacts::Reached(store) if matches!(store.write, Some(Ok(_)))));
    let owner = world.owner("root").await;
    let answer = world.request("GET", "/v1/admin/doctor").by(&owner).send().await;
    let report: Report = serde_json::from_value(answer.body).expect("a report");
    assert_eq!(report.state, State::Fault, "a store in memory is one");
    assert_eq!(report.count(State::Fault), 1, "{report:#?}");
    let other = world.register("ada").await;
    assert_eq!(world.request("GET", "/v1/admin/doctor").by(&other).send().await.status, 403);
}

#[tokio::test]
async fn node_reports_process_resource_usage() {
    let world = World::new().await;
    let standing = NodeStatus::of(&world.app, 7);
    assert_eq!((standing.connections, standing.shards), (7, 256));
    assert!(standing.memory_bytes > 1_000_000, "{standing:?}");
    let json = serde_json::to_vec(&standing).expect("JSON");
    assert_eq!(NodeStatus::read(&json), Some(standing));
    assert_eq!(NodeStatus::read(br#"{"shards": 3, "from a later release": 1}"#).map(|said| said.shards), Some(3));
    assert_eq!(NodeStatus::read(b""), None);
}
