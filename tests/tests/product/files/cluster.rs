//! Files on two nodes.

use hubbub_tests::{
    cluster::{community::TestCommunity, lab::Lab, members::Members},
    postgres::Server,
    program,
};
use serde_json::{Value, json};
use tempfile::TempDir;

#[tokio::test(flavor = "multi_thread")]
async fn cluster_without_shared_storage_refuses_uploads() {
    let folder = TempDir::new().expect("a temporary folder");
    let nodes = Members::found(Lab::open(2, true), Server::start(), &program(), folder.path()).await;
    let nodes = nodes.expect("a cluster of two");
    let owner = TestCommunity::set(&nodes.url(0), 1).await.expect("a community").owner_at(&nodes.url(1));
    let refused = owner.post::<Value>("/v1/files", &json!({"name": "a", "size": 1})).await;
    assert!(refused.expect_err("no slot").to_string().contains("set `files.url` on all nodes"));
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_doctor_detects_unshared_file_storage() {
    let (folder, files) =
        (TempDir::new().expect("a temporary folder"), TempDir::new().expect("a temporary folder"));
    let shared = vec![("HUBBUB__FILES__URL".to_owned(), files.path().display().to_string())];
    let nodes = Members::found_with(Lab::open(2, true), Server::start(), &program(), folder.path(), shared).await;
    let nodes = nodes.expect("a cluster of two");
    let doctor_says = async |expected: &str| {
        let mut output = String::new();
        for _ in 0..60 {
            output = String::from_utf8_lossy(&nodes.run(0, &["doctor"]).await.expect("it terminates").stdout)
                .into_owned();
            if output.contains(expected) {
                return;
            }
            tokio::time::sleep(std::time::Duration::from_millis(500)).await;
        }
        panic!("{output}");
    };
    doctor_says("1 other nodes use the same storage").await;
    // This is what a folder of the same name on another machine looks like.
    std::fs::remove_dir_all(files.path().join("nodes")).expect("a writable folder");
    doctor_says("uses a different file storage").await;
}
