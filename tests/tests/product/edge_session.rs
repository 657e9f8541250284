//! Token renewal, resuming, and shutdown notices on a connection.

use std::time::{Duration, Instant};

use hubbub_tests::{Node, PASSWORD, raw::Raw};
use serde_json::{Value, json};

fn reauth(raw: &mut Raw, id: u64, token: &str) -> Value {
    raw.send_request(&json!({"id": id, "op": "reauth", "token": token}));
    raw.answer(id)
}

#[tokio::test]
async fn reauth_requires_token_of_same_session() {
    let node = Node::fresh(&[]);
    let (ada, bob) = (node.person("ada").await, node.person("bob").await);
    let mut raw = Raw::identified(&node, &ada);
    let elsewhere = node.rest().login("ada", PASSWORD).await.expect("her password");
    for (id, token) in [(10, &bob.signed.access_token), (11, &elsewhere.access_token)] {
        assert_eq!(reauth(&mut raw, id, token)["error"]["code"], "unauthorized");
    }
    let fresh = node.rest().refresh(&ada.signed.refresh_token).await.expect("her token");
    assert!(reauth(&mut raw, 12, &fresh.access_token)["ok"].is_object());
}

#[tokio::test]
async fn shutdown_notifies_all_connections() {
    let mut node = Node::fresh(&[]);
    let ada = node.person("ada").await;
    let mut identified = Raw::identified(&node, &ada);
    let mut greeted = Raw::greeted(&node);
    let begun = Instant::now();
    assert_eq!(node.stop(), Some(0));
    let took = begun.elapsed();
    assert!(took < Duration::from_secs(5), "took {took:?}");
    for raw in [&mut identified, &mut greeted] {
        let after_ms = raw.push("reconnect")["after_ms"].as_u64().expect("a time");
        assert!((500..=2_000).contains(&after_ms), "{after_ms}");
        assert_eq!(raw.code(), Some(4012));
    }
}

#[tokio::test]
async fn abandoned_resume_does_not_take_over_session() {
    let node = Node::fresh(&[]);
    let ada = node.person("ada").await;
    let mut newer = Raw::greeted(&node);
    let session = newer.identify(&ada);
    let mut given_up = Raw::greeted(&node);
    node.paused(|| {
        let token = &ada.signed.access_token;
        given_up.send_request(&json!({"id": 1, "op": "resume", "token": token, "session": session, "cursors": {}}));
        drop(given_up);
    });
    // Allow ample time for the node to read the buffered resume.
    for id in 10..30 {
        newer.send_request(&json!({"id": id, "op": "heartbeat"}));
        assert!(newer.answer(id)["ok"].is_object());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}
