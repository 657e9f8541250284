//! Logging: runtime level changes, both formats, and no user text or credentials.

use std::{
    process::{Command, Output},
    time::{Duration, Instant},
};

use hubbub_tests::{
    Node, program,
    raw::{Raw, frame, get},
    secrets,
};
use serde_json::{Value, json};

/// A marker contained in every secret of these tests.
const CANARY: &str = "canary-of-";

/// Waits until `what` occurs `times` times in the log.
async fn until_logged_again(node: &Node, what: &str, times: usize) {
    let begun = Instant::now();
    while node.log().matches(what).count() < times {
        assert!(begun.elapsed() < Duration::from_secs(20), "no {what} in {}", node.log());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Every request there is, with a secret wherever a client may put a text.
fn requests(room: &str, token: &str) -> Vec<Value> {
    let (text, key) = (format!("{CANARY}a-text"), "00000000-0000-4000-8000-000000000001");
    vec![
        json!({"op": "heartbeat"}),
        json!({"op": "reauth", "token": token}),
        json!({"op": "reauth", "token": format!("{CANARY}a-token")}),
        json!({"op": "subscribe", "room": room}),
        json!({"op": "send", "room": room, "key": key, "text": text}),
        json!({"op": "send", "room": room, "key": key, "text": text, "retry": true}),
        json!({"op": "send", "room": text, "key": text, "text": {"canary": text}}),
        json!({"op": "send", "room": room, "key": key, "text": text.repeat(600)}),
        json!({"op": "edit", "room": room, "seq": 3, "text": format!("{text}, mended")}),
        json!({"op": "edit", "room": room, "seq": 999, "text": text}),
        json!({"op": "react", "room": room, "seq": 3, "emoji": text}),
        json!({"op": "unreact", "room": room, "seq": 3, "emoji": "👍"}),
        json!({"op": "pin", "room": room, "seq": 3}),
        json!({"op": "unpin", "room": room, "seq": 3}),
        json!({"op": "history", "room": room, "around": 3}),
        json!({"op": "history", "room": room, "before": text}),
        json!({"op": "thread", "room": room, "seq": 3, "title": text}),
        json!({"op": "typing", "room": room}),
        json!({"op": "read", "room": room, "seq": 3}),
        json!({"op": "presence", "status": "dnd", "text": text}),
        json!({"op": "watch", "users": [text]}),
        json!({"op": "delete", "room": room, "seq": 3, "reason": text}),
        json!({"op": "unsubscribe", "room": room}),
        json!({"op": text, "room": room}),
    ]
}

/// Sends REST requests with secrets in paths, queries, headers and bodies.
async fn send_rest_requests(node: &Node, room: &str, token: &str) {
    let client = reqwest::Client::new();
    let (url, text) = (node.url(), format!("{CANARY}a-text"));
    let bodies = [
        ("POST", "/v1/auth/login".to_owned(), json!({"name": "ada", "password": format!("{CANARY}a-password")})),
        ("POST", "/v1/auth/register".to_owned(), json!({"name": "bob", "password": format!("{CANARY}a-password")})),
        ("POST", "/v1/auth/refresh".to_owned(), json!({"refresh_token": format!("{CANARY}a-token")})),
        ("POST", "/v1/setup".to_owned(), json!({"token": format!("{CANARY}a-token"), "password": text})),
        ("POST", format!("/v1/rooms/{room}/messages"), json!({"text": text, "key": text})),
        ("GET", format!("/v1/invites/{CANARY}an-invite"), Value::Null),
        ("POST", format!("/v1/invites/{CANARY}an-invite"), json!({})),
        ("GET", format!("/v1/{CANARY}a-path?token={CANARY}a-query"), Value::Null),
        ("PUT", "/v1/admin/log-level".to_owned(), json!({"filter": text})),
    ];
    for (method, path, body) in bodies {
        for bearer in [token, "canary-of-a-bearer"] {
            let method = reqwest::Method::from_bytes(method.as_bytes()).expect("a method");
            let request = client.request(method, format!("{url}{path}")).bearer_auth(bearer).json(&body);
            let answer = request.send().await.expect("answered");
            assert!(answer.status().as_u16() < 500, "{path}: {}", answer.status());
        }
    }
    let broken = client.post(format!("{url}/v1/auth/login")).header("content-type", "application/json");
    let answer = broken.body(format!("{{\"password\": \"{CANARY}broken")).send().await.expect("answered");
    assert_eq!(answer.status(), 400);
    let _: (String, String) =
        get(&format!("127.0.0.1:{}", node.port()), "/v1/users/me", "Cookie: hubbub_access=canary-of-a-cookie");
}

#[tokio::test]
async fn logs_contain_no_user_text_or_credentials() {
    for format in ["human", "json"] {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let file = folder.path().join("hubbub.toml");
        std::fs::write(&file, format!("log.format = \"{format}\"\n")).expect("a writable folder");
        let mut node = Node::logging(secrets::ALL_LEVELS, &["--config", &file.display().to_string()]);
        let ada = node.person("ada").await;
        let community = ada.rest.create_community("testers", true).await.expect("allowed for any user");
        let room = ada.rest.create_room(community.id, "lab", false).await.expect("allowed for the owner");
        let (room, token) = (room.id.to_string(), ada.signed.access_token.clone());
        let mut raw = Raw::greeted(&node);
        let session = raw.identify(&ada);
        for (id, mut request) in (10..).zip(requests(&room, &token)) {
            request["id"] = id.into();
            raw.send_request(&request);
            raw.answer(id);
        }
        send_rest_requests(&node, &room, &token).await;
        let mut back = Raw::greeted(&node);
        back.send_request(&json!({"id": 2, "op": "resume", "token": token, "session": session, "cursors": {}}));
        assert!(back.answer(2)["ok"].is_object());
        let mut strangers = [Raw::greeted(&node), Raw::greeted(&node)];
        strangers[0].send_request(
            &json!({"id": 1, "op": "identify", "token": "canary-of-a-token", "device": "canary-of-a-device"}),
        );
        strangers[1].send(&frame(0x81, b"canary-of-a-frame"));
        assert!(strangers.iter_mut().all(|raw| raw.code().is_some()), "both are sent away");
        // "stopped" is the last line, so the log is then complete.
        assert_eq!(node.stop(), Some(0));
        let log = node.log_with(&["stopped"]).await;
        for message in ["send", "resume", "NotFound", "client"] {
            assert!(log.contains(message), "nothing was logged of {message}: {log}");
        }
        for secret in [CANARY, &token, &ada.signed.refresh_token, &session, hubbub_tests::PASSWORD] {
            let line = log.lines().find(|line| line.contains(secret));
            assert_eq!(line, None, "a secret is in the log");
        }
        if format == "json" {
            let announcements = ["listening on", "make the owner", "this build is not optimised"];
            let lines = log.lines().filter(|line| !announcements.iter().any(|start| line.starts_with(start)));
            for line in lines {
                let line: Value = serde_json::from_str(line).unwrap_or_else(|_| panic!("no JSON: {line}"));
                assert!(line["timestamp"].is_string() && line["level"].is_string() && line["target"].is_string());
            }
        }
    }
}

fn log_level(node: &Node, arguments: &[&str]) -> (Option<i32>, String, String) {
    let folder = node.folder().display().to_string();
    let done = Command::new(program()).args(["log-level", "--data-dir", &folder]).args(arguments).output();
    let Output { status, stdout, stderr } = done.expect("the program starts");
    let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).trim().to_owned();
    (status.code(), text(stdout), text(stderr))
}

#[tokio::test]
async fn log_level_changes_at_runtime_and_rejects_typos() {
    let mut node = Node::logging("info", &[]);
    assert_eq!(log_level(&node, &[]), (Some(0), "info".to_owned(), String::new()));
    let ada = node.person("ada").await;
    drop(Raw::identified(&node, &ada));
    let (code, shown, message) = log_level(&node, &["info,hubbub=trace"]);
    assert_eq!((code, shown.as_str()), (Some(0), "info,hubbub=trace"));
    assert!(message.contains("--reset") && message.contains("started with info"), "{message}");
    node.log_with(&["the levels of the log have changed"]).await;
    drop(Raw::identified(&node, &ada));
    node.log_with(&[" TRACE "]).await;
    let (code, shown, message) = log_level(&node, &["inof"]);
    assert_eq!((code, shown.as_str()), (Some(2), ""));
    assert!(message.contains("`inof` is no level") && message.contains("info,hubbub_actors=debug"), "{message}");
    let shown: Value = serde_json::from_str(&log_level(&node, &["--json"]).1).expect("JSON");
    assert_eq!(shown, json!({"filter": "info,hubbub=trace", "configured": "info"}));
    assert_eq!(log_level(&node, &["--reset"]), (Some(0), "info".to_owned(), String::new()));
    until_logged_again(&node, "the levels of the log have changed", 2).await;
    let quiet = node.log().matches(" TRACE ").count();
    drop(Raw::identified(&node, &ada));
    assert_eq!(node.stop(), Some(0));
    node.log_with(&["stopped"]).await;
    assert_eq!(node.log().matches(" TRACE ").count(), quiet, "they are as they were");
    let (code, _, message) = log_level(&node, &[]);
    assert_eq!(code, Some(3), "{message}");
}
