//! Backups that an owner sees and asks for in the browser.

use std::time::Duration;

use axum::http::StatusCode;
use hubbub_api::testing::World;
use hubbub_backup::status::{Kind, LastBackup};
use hubbub_protocol::{ids::NodeId, ports::Clock as _};
use serde_json::{Value, json};

#[tokio::test]
async fn requested_backups_are_serialised_and_throttled() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let ada = world.register("ada").await;
    let run = async |by: &Value| world.request("POST", "/v1/admin/backups/run").by(by).send().await;
    assert_eq!(run(&ada).await.code(), "forbidden");
    let begun = run(&root).await;
    assert_eq!((begun.status, &begun.body["running"]["rows"]), (StatusCode::ACCEPTED, &json!(0)), "{begun:?}");
    assert_eq!(run(&root).await.code(), "conflict");

    let backups = &world.app.backups;
    tokio::time::timeout(Duration::from_secs(5), backups.requested()).await.expect("the node is notified");
    backups.set_progress(7, 9);
    let standing = world.request("GET", "/v1/admin/backups").by(&root).send().await;
    assert_eq!(
        (&standing.body["running"]["rows"], &standing.body["running"]["rows_total"]),
        (&json!(7), &json!(9))
    );
    let last = LastBackup { cut: world.clock.now(), file: "/b".to_owned(), bytes: 1, node: NodeId(1) };
    backups.store_last(&*world.store, Kind::Routine, last).await.expect("a store in memory");
    backups.end();
    world.clock.advance(Duration::from_secs(60));
    let refused = run(&root).await;
    assert_eq!((refused.code(), &refused.body["error"]["retry_after_ms"]), ("rate_limited", &json!(540_000)));
    world.clock.advance(Duration::from_secs(540));
    assert_eq!(run(&root).await.status, StatusCode::ACCEPTED);
}

#[tokio::test]
async fn only_owners_list_backup_files() {
    let world = World::new().await;
    let root = world.owner("root").await;
    let ada = world.register("ada").await;
    let files = async |by: &Value| world.request("GET", "/v1/admin/backups/files").by(by).send().await;
    assert_eq!(files(&ada).await.code(), "forbidden");
    let listed = files(&root).await;
    assert_eq!((listed.status, &listed.body["node"]), (StatusCode::OK, &json!(1)), "{listed:?}");
    assert!(listed.text("folder").ends_with("backups") && listed.body["items"].is_array(), "{listed:?}");
}
