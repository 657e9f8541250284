//! Virus scanning with a real clamd, including outages.

use hubbub_tests::{
    Node,
    file_servers::{Clamd, until_files_below},
};
use serde_json::{Value, json};

use super::Sender;
use crate::backup::{json, text};

const MARK: &str = "this text stands for malware";

#[tokio::test(flavor = "multi_thread")]
async fn scanner_refuses_infected_and_oversized_files_and_rescans() {
    let mut clamd = Clamd::default();
    clamd.start(&[MARK]);
    let node = Node::configured(&format!("[files]\n{}scan_size_max = \"1 KiB\"\n", clamd.setting()));
    let ada = Sender::at(&node).await;
    for (bytes, sentence) in [(MARK.as_bytes(), "found Test.Mark"), (&[b'a'; 1_025], "at most 1 KiB")] {
        let refused = ada.upload("a.txt", bytes).await.expect_err("a refusal").to_string();
        assert!(refused.contains(sentence), "{refused}");
    }
    let (clean, known_later) = (ada.send("b.txt", b"harmless").await, ada.send("c.txt", b"not known so far").await);
    clamd.start(&["not known so far"]);
    let scanned = json(node.folder(), &["file", "scan", "--json"]);
    assert_eq!([&scanned["clean"], &scanned["rejected"][0]["id"]], [&json!(1), &json!(known_later)]);
    ada.until(&format!("/v1/rooms/{}/messages/2", ada.room), |message| message["files"] == json!([])).await;
    assert_eq!(ada.bytes(&clean).await, b"harmless");
    until_files_below(&node.folder().join("files"), 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_quarantine_survives_crash_until_scanner_returns() {
    let mut clamd = Clamd::default();
    let node = Node::configured(&format!("[files]\n{}", clamd.setting()));
    let ada = Sender::at(&node).await;
    let (clean, infected) = (ada.send("a.txt", b"harmless").await, ada.send("b.txt", MARK.as_bytes()).await);
    let refused = ada.fetch(&clean).await;
    assert_eq!(refused.status(), 409);
    assert!(refused.text().await.expect("a text").contains("virus scanner"));
    assert_eq!(json(node.folder(), &["file", "list", "--state", "quarantined", "--json"])[1]["id"], infected);

    let config = node.folder().with_file_name("hubbub.toml");
    let _node = node.kill_and_restart(&["--config", text(&config)]);
    clamd.start(&[MARK]);
    let has = |log: &Value, kind: &str, file: &str| {
        log["items"]
            .as_array()
            .expect("events")
            .iter()
            .any(|event| event["type"] == kind && event["data"]["file"] == file)
    };
    let events = format!("/v1/rooms/{}/events", ada.room);
    ada.until(&events, |log| has(log, "file.updated", &clean) && has(log, "file.removed", &infected)).await;
    ada.until(&format!("/v1/rooms/{}/messages/1", ada.room), |message| message["files"][0]["state"].is_null())
        .await;
    assert_eq!(ada.bytes(&clean).await, b"harmless");
    assert!(ada.fetch(&infected).await.status().is_client_error());
}
