//! The Rust client reconnects to a restored node whose log has grown past the client's cursor.

use std::time::Duration;

use hubbub_client::{Client, Config, RequestError, Update};
use hubbub_protocol::{error::ErrorCode, event::EventBody, op::Mode};
use hubbub_tests::{Node, free_port};
use tempfile::TempDir;

use crate::backup::{json, text};

/// Long enough for a restore and two starts.
const TIMEOUT: Duration = Duration::from_secs(120);

#[tokio::test(flavor = "multi_thread")]
async fn client_rewinds_after_restore_and_drops_stale_delete() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let mut node = Node::over(&at("first"), free_port(), &[]);
    let ada = node.person("ada").await;
    let community = ada.rest.create_community("c", true).await.expect("allowed for any user");
    let room = ada.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
    let mut config = Config::new(&node.url(), &ada.signed.access_token);
    config.answer_within = TIMEOUT;
    let (client, mut updates) = Client::connect(config).await.expect("its own token");
    client.subscribe(room, None, Mode::Live).await.expect("allowed for a member");
    let kept = client.send(room, "kept", None).await.expect("allowed for a member");
    let made = json(&at("first"), &["backup", "create", text(&at("backups")), "--json"]);
    let lost = client.send(room, "lost", None).await.expect("allowed for a member");
    while !matches!(updates.next().await.expect("an update"), Update::Event(event, _) if event.seq == lost.seq) {}
    node.kill();
    while updates.next().await.expect("an update") != Update::Disconnected {}
    let waiting = client.clone();
    let deleting = tokio::spawn(async move { waiting.delete(room, lost.seq, None).await });

    json(&at("second"), &["backup", "restore", made["file"].as_str().expect("a file"), "--json"]);
    let mut elsewhere = Node::over(&at("second"), free_port(), &[]);
    let (other, _) = elsewhere.signs_in("ada").await.connects().await;
    for words in ["new", "newer"] {
        other.send(room, words, None).await.expect("allowed for a member");
    }
    elsewhere.kill();
    let _node = Node::over(&at("second"), node.port(), &[]);

    let mut received = Vec::new();
    while received.last().is_none_or(|last| last != "newer") {
        match tokio::time::timeout(TIMEOUT, updates.next())
            .await
            .expect("an update before the timeout")
            .expect("an update")
        {
            Update::Rewound { head, .. } => received.push(format!("back to {head}")),
            Update::Event(event, _) => {
                if let EventBody::MessageCreated(created) = event.body {
                    received.push(created.text);
                }
            }
            _ => {}
        }
    }
    assert_eq!(received, [format!("back to {}", kept.seq).as_str(), "new", "newer"]);
    let deleted = deleting.await.expect("no panic");
    assert!(matches!(&deleted, Err(RequestError::Refused(no)) if no.code == ErrorCode::Conflict), "{deleted:?}");
}
