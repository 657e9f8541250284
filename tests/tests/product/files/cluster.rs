//! Files on two nodes.

use hubbub_tests::{
    chaos::{community::TestCommunity, lab::Lab, members::Members},
    postgres::Server,
    program,
};
use serde_json::{Value, json};
use tempfile::TempDir;

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_without_a_shared_storage_refuses_uploads_and_names_the_setting() {
    let folder = TempDir::new().expect("a temporary folder");
    let nodes = Members::found(Lab::open(2, true), Server::start(), &program(), folder.path()).await;
    let nodes = nodes.expect("a cluster of two");
    let owner = TestCommunity::set(&nodes.url(0), 1).await.expect("a community").owner_at(&nodes.url(1));
    let refused = owner.post::<Value>("/v1/files", &json!({"name": "a", "size": 1})).await;
    assert!(refused.expect_err("no slot").to_string().contains("set `files.url` on all nodes"));
}
