//! After a restore, users stay signed in and clients learn that the log has changed.

use std::path::{Path, PathBuf};

use hubbub_protocol::{rest::SignedIn, time::Timestamp};
use hubbub_tests::{
    Node, free_port,
    postgres::fresh_database,
    raw::{Raw, Received},
};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::backup::{json, text};

fn back_up(node: &Node, folder: &Path) -> PathBuf {
    let made = json(node.folder(), &["backup", "create", text(folder), "--json"]);
    made["file"].as_str().expect("a file").into()
}

fn restored(file: &Path, data: &Path, flags: &[&str]) -> Node {
    json(data, &[&["backup", "restore", text(file), "--json"], flags].concat());
    Node::over(data, free_port(), flags)
}

async fn refreshed(node: &Node, signed: &SignedIn, times: usize) -> SignedIn {
    let mut signed = signed.clone();
    for _ in 0..times {
        signed = node.rest().refresh(&signed.refresh_token).await.expect("the session is valid");
    }
    signed
}

async fn is_refused(node: &Node, signed: &SignedIn) -> bool {
    let refused = node.rest().refresh(&signed.refresh_token).await.err();
    refused.is_some_and(|error| error.to_string().contains("the session is over"))
}

fn restored_at(node: &Node) -> Option<Timestamp> {
    let Received::Json(hello) = Raw::connect(node, "hubbub.v1.json").hear() else { panic!("no hello") };
    hello.get("restored_at").map(|time| Timestamp::parse(time.as_str().expect("a text")).expect("a time"))
}

#[tokio::test(flavor = "multi_thread")]
async fn restore_keeps_sessions_and_refuses_used_tokens() {
    let folder = TempDir::new().expect("a temporary folder");
    let node = Node::fresh(&[]);
    let idle = node.person("ada").await.signed;
    let mut sessions = Vec::new();
    for _ in 0..5 {
        sessions.push(node.signs_in("ada").await);
    }
    let [busy, two_tabs, robbed_before, robbed_after, signed_out] = &sessions[..] else { panic!("five") };
    let robbed_before_backup = refreshed(&node, &robbed_before.signed, 3).await;
    let signed_out_last = refreshed(&node, &signed_out.signed, 1).await;
    signed_out.rest.logout().await.expect("the session is valid");
    let file = back_up(&node, folder.path());

    let busy = refreshed(&node, &busy.signed, 40).await;
    let two_tabs = refreshed(&node, &two_tabs.signed, 1).await;
    let stolen = refreshed(&node, &robbed_after.signed, 1).await;
    let robbed_after = refreshed(&node, &stolen, 3).await;
    let later = node.signs_in("ada").await.signed;
    drop(node);

    let node = restored(&file, &folder.path().join("data"), &[]);
    refreshed(&node, &idle, 2).await;
    let busy = refreshed(&node, &busy, 2).await;
    node.rest().with_token(&busy.access_token).get::<Value>("/v1/users/@me").await.expect("signed in");
    let (one, other) = tokio::join!(refreshed(&node, &two_tabs, 1), refreshed(&node, &two_tabs, 1));
    assert_eq!(one.refresh_token, other.refresh_token);

    assert!(is_refused(&node, &robbed_before.signed).await, "it was used before the backup");
    assert!(is_refused(&node, &robbed_before_backup).await, "and its reuse has ended the session");
    let robbed_after = refreshed(&node, &robbed_after, 1).await;
    assert!(is_refused(&node, &stolen).await, "it was used after the backup");
    assert!(is_refused(&node, &robbed_after).await, "and its reuse has ended the session");
    assert!(is_refused(&node, &signed_out_last).await, "the backup knows that it ended");
    assert!(is_refused(&node, &later).await, "the backup does not know it");
}

#[tokio::test(flavor = "multi_thread")]
async fn restore_is_announced_and_refuses_older_resumes() {
    let folder = TempDir::new().expect("a temporary folder");
    let at = |name: &str| folder.path().join(name);
    let node = Node::fresh(&[]);
    let ada = node.person("ada").await;
    let resume = |node: &Node, session: &str| {
        let mut raw = Raw::greeted(node);
        let token = &ada.signed.access_token;
        raw.send_request(&json!({"id": 1, "op": "resume", "token": token, "session": session, "cursors": {}}));
        raw
    };
    let before = Raw::greeted(&node).identify(&ada);
    assert_eq!(restored_at(&node), None);
    let file = back_up(&node, &at("backups"));
    let signed = refreshed(&node, &ada.signed, 2).await;
    drop(node);

    let node = restored(&file, &at("second"), &[]);
    let first = restored_at(&node).expect("it was restored");
    assert_eq!(resume(&node, &before).code(), Some(4007));
    let after = Raw::greeted(&node).identify(&ada);
    let node = node.kill_and_restart(&[]);
    assert_eq!(restored_at(&node), Some(first), "a restart is no restore");
    assert!(resume(&node, &after).answer(1)["ok"].is_object());
    let file = back_up(&node, &at("backups"));
    drop(node);

    std::fs::write(at("hubbub.toml"), format!("[store]\nurl = \"{}\"\n", fresh_database()))
        .expect("a writable folder");
    let node = restored(&file, &at("third"), &["--config", text(&at("hubbub.toml"))]);
    assert!(restored_at(&node) > Some(first));
    assert_eq!(resume(&node, &after).code(), Some(4007));
    refreshed(&node, &signed, 2).await;
}
