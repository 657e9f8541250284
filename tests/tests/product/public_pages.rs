//! A published room on the web, read at another node than the one that changes it.

use std::time::Duration;

use hubbub_tests::{
    cluster::{community::TestCommunity, lab::Lab, members::Members},
    postgres::Server,
    program,
};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

#[tokio::test(flavor = "multi_thread")]
async fn public_page_reflects_changes_made_on_other_node() {
    let folder = TempDir::new().expect("a temporary folder");
    let nodes = Members::found(Lab::open(2, true), Server::start(), &program(), folder.path()).await;
    let nodes = nodes.expect("a cluster of two");
    let community = TestCommunity::set(&nodes.url(0), 1).await.expect("a community");
    let (owner, room) = (community.owner_at(&nodes.url(0)), community.rooms[0]);
    let address = format!("{}/c/{}/{room}", nodes.url(1), community.id);
    let page = async || {
        let response = reqwest::get(&address).await.expect("an answer");
        (response.status().as_u16(), response.text().await.expect("a text"))
    };
    assert_eq!(page().await.0, 404);

    let (messages, path) = (format!("/v1/rooms/{room}/messages"), format!("/v1/rooms/{room}"));
    owner.patch::<Value>(&path, &json!({"published": true})).await.expect("allowed for the owner");
    let posted: Value = owner.post(&messages, &json!({"text": "high water at noon"})).await.expect("a message");
    let is_shown = async {
        while !page().await.1.contains("high water at noon") {
            sleep(Duration::from_millis(20)).await;
        }
    };
    timeout(Duration::from_secs(10), is_shown).await.expect("what is new is shown soon");

    let message = format!("{messages}/{}", posted["seq"]);
    owner.patch::<Value>(&message, &json!({"text": "high water at one"})).await.expect("allowed for the author");
    let (status, text) = page().await;
    assert!(status == 200 && text.contains("at one") && !text.contains("at noon"), "{text}");
    owner.delete(&message).await.expect("allowed for the author");
    assert!(!page().await.1.contains("high water"), "it is deleted");
    owner.patch::<Value>(&path, &json!({"published": false})).await.expect("allowed for the owner");
    assert_eq!(page().await.0, 404);
}
