//! Invalid client input gets the documented error or close code, and does not affect other clients.

use std::{process::Command, time::Duration};

use hubbub_tests::{
    Node, program,
    raw::{Raw, Received, frame},
};
use serde_json::{Value, json};

#[tokio::test]
async fn malformed_frames_close_only_their_connection() {
    let node = Node::fresh(&[]);
    let person = node.person("ada").await;
    let mut bystander = Raw::identified(&node, &person);
    let cases: &[(&str, Vec<u8>, u16)] = &[
        ("no JSON", frame(0x81, b"hello"), 4001),
        ("half a frame of JSON", frame(0x81, b"{\"id\":1,"), 4001),
        ("no id", frame(0x81, b"{\"op\":\"heartbeat\"}"), 4001),
        ("an id beyond u32", frame(0x81, b"{\"id\":4294967296,\"op\":\"heartbeat\"}"), 4001),
        ("no op", frame(0x81, b"{\"id\":1}"), 4001),
        ("a list", frame(0x81, b"[1,2]"), 4001),
        ("invalid UTF-8", frame(0x81, b"{\"id\":1,\"op\":\"\xff\"}"), 4001),
        ("a lone surrogate", frame(0x81, br#"{"id":1,"op":"send","text":"\ud800"}"#), 4001),
        ("binary on JSON", frame(0x82, b"{\"id\":1,\"op\":\"heartbeat\"}"), 4001),
        ("a frame beyond 128 KiB", frame(0x81, &vec![b' '; 128 * 1024 + 1]), 4002),
        ("an op before identify", frame(0x81, b"{\"id\":1,\"op\":\"heartbeat\"}"), 4003),
        ("an unknown op before identify", frame(0x81, b"{\"id\":1,\"op\":\"dance\"}"), 4003),
        ("a forged token", frame(0x81, b"{\"id\":1,\"op\":\"identify\",\"token\":\"a.b.c\"}"), 4004),
        ("an unmasked frame", vec![0x81, 0x02, b'{', b'}'], 1002),
        ("a reserved opcode", frame(0x83, b"x"), 1002),
    ];
    for (name, bytes, code) in cases {
        let mut raw = Raw::greeted(&node);
        raw.send(bytes);
        assert_eq!(raw.code(), Some(*code), "{name}");
    }
    let session = json!({"id": 1, "op": "resume", "token": person.signed.access_token, "session": "made-up"});
    let mut raw = Raw::greeted(&node);
    raw.send_request(&session);
    assert_eq!(raw.code(), Some(4007), "a session nobody began");
    bystander.send_request(&json!({"id": 9, "op": "heartbeat"}));
    assert!(bystander.answer(9)["ok"]["time"].is_string(), "somebody else noticed");
}

/// Some JSON libraries escape an emoji as twelve characters, which makes the longest text 96 kB.
#[tokio::test]
async fn longest_text_is_accepted_with_json_escapes() {
    let node = Node::fresh(&[]);
    let person = node.person("ada").await;
    let community = person.rest.create_community("c", true).await.expect("allowed for any user");
    let room = person.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
    let mut raw = Raw::identified(&node, &person);
    let text = r"\ud83d\ude00".repeat(8_000);
    let key = "018cc251-f400-7000-8000-000000000001";
    let send = format!(r#"{{"id":2,"op":"send","room":"{room}","key":"{key}","text":"{text}"}}"#);
    raw.send(&frame(0x81, send.as_bytes()));
    assert_eq!(raw.answer(2)["ok"]["seq"], 1);
    raw.send_request(&json!({"id": 3, "op": "history", "room": room}));
    assert_eq!(raw.answer(3)["ok"]["messages"][0]["text"], "😀".repeat(8_000));
}

#[tokio::test]
async fn invalid_requests_get_documented_codes() {
    let node = Node::fresh(&[]);
    let person = node.person("ada").await;
    let community = person.rest.create_community("c", true).await.expect("allowed for any user");
    let room = person.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
    let mut raw = Raw::identified(&node, &person);
    let key = "018cc251-f400-7000-8000-000000000001";
    let send = |text: &str| json!({"op": "send", "room": room, "key": key, "text": text});
    let cases = [
        (json!({"op": "identify", "token": person.signed.access_token}), "bad_request", Some("op")),
        (json!({"op": "dance"}), "bad_request", Some("op")),
        (json!({"op": "send", "room": 7}), "bad_request", Some("room")),
        (json!({"op": "send", "room": room, "text": "x"}), "bad_request", Some("key")),
        (json!({"op": "send", "room": room, "key": "x", "text": "x"}), "bad_request", Some("key")),
        (json!({"op": "send", "room": room, "key": key, "text": {"a": 1}}), "bad_request", Some("text")),
        (send(""), "empty", None),
        (send(" \u{3000}\n"), "empty", None),
        (send(&"a".repeat(8_001)), "too_long", None),
        (send("a\0b"), "bad_request", Some("text")),
        (json!({"op": "subscribe", "room": "0000000000000"}), "not_found", None),
        (json!({"op": "subscribe", "room": "nowhere"}), "not_found", None),
        (json!({"op": "edit", "room": room, "seq": 0, "text": "x"}), "not_found", None),
        (json!({"op": "edit", "room": room, "seq": 9_223_372_036_854_775_808_u64, "text": "x"}), "not_found", None),
        (json!({"op": "react", "room": room, "seq": 1, "emoji": "no emoji"}), "bad_request", Some("emoji")),
        (json!({"op": "history", "room": room, "before": 1, "after": 1}), "bad_request", Some("before")),
        (json!({"op": "history", "room": room, "limit": 101}), "bad_request", Some("limit")),
        (json!({"op": "reauth", "token": "a.b.c"}), "unauthorized", None),
    ];
    for (id, (mut request, code, field)) in (10..).zip(cases) {
        request["id"] = id.into();
        raw.send_request(&request);
        let answer = raw.answer(id);
        assert_eq!(answer["error"]["code"], code, "{request}");
        assert!(answer["error"]["retryable"].is_boolean());
        if let Some(field) = field {
            assert_eq!(answer["error"]["field"], field, "{request}");
        }
    }
    for (id, text) in (100..).zip(["a".repeat(8_000), "\u{202e}right to left".into(), "\u{200b}zero".into()]) {
        let key = uuid::Uuid::now_v7();
        raw.send_request(&json!({"id": id, "op": "send", "room": room, "key": key, "text": text}));
        let seq = raw.answer(id)["ok"]["seq"].as_u64().expect("sent");
        raw.send_request(&json!({"id": id + 50, "op": "history", "room": room, "around": seq, "limit": 1}));
        assert_eq!(raw.answer(id + 50)["ok"]["messages"][0]["text"], text, "kept byte for byte");
    }
    raw.send_request(&json!({"id": 300, "op": "subscribe", "room": room, "after": 1_u64 << 63}));
    assert_eq!(raw.answer(300)["ok"]["gap"], true, "a cursor beyond the head");
}

#[tokio::test]
async fn silent_and_unidentified_clients_time_out() {
    let node = Node::fresh(&["--heartbeat-ms", "2000"]);
    let person = node.person("ada").await;
    let mut silent = Raw::identified(&node, &person);
    let mut late = Raw::greeted(&node);
    assert_eq!(silent.code(), Some(4009));
    assert_eq!(late.code(), Some(4003));
}

#[tokio::test]
async fn expired_token_is_distinguished_from_invalid() {
    let node = Node::fresh(&["--access-ttl", "1"]);
    let person = node.person("ada").await;
    tokio::time::sleep(Duration::from_millis(2_100)).await;
    let mut raw = Raw::greeted(&node);
    raw.send_request(&json!({"id": 1, "op": "identify", "token": person.signed.access_token}));
    assert_eq!(raw.code(), Some(4005));
}

#[tokio::test]
async fn sign_out_and_second_resume_close_older_connection() {
    let node = Node::fresh(&[]);
    let person = node.person("ada").await;
    let mut first = Raw::greeted(&node);
    first.send_request(&json!({"id": 1, "op": "identify", "token": person.signed.access_token}));
    let session = first.answer(1)["ok"]["session"].as_str().expect("a session").to_owned();
    let mut second = Raw::greeted(&node);
    let resume = json!({"id": 1, "op": "resume", "token": person.signed.access_token, "session": session});
    second.send_request(&resume);
    assert_eq!(second.answer(1)["ok"]["session"], session);
    assert_eq!(first.code(), Some(4011));
    person.rest.post::<Value>("/v1/auth/logout", &json!({})).await.expect_err("the response has no body");
    assert_eq!(second.code(), Some(4010));
    let mut third = Raw::greeted(&node);
    third.send_request(&resume);
    assert_eq!(third.code(), Some(4004), "a signed-out session's token is refused");
}

#[tokio::test]
async fn request_flood_is_answered_in_bounded_memory() {
    let node = Node::without_search();
    let person = node.person("ada").await;
    let community = person.rest.create_community("c", true).await.expect("allowed for any user");
    let room = person.rest.rooms(community.id).await.expect("visible to the owner")[0].id;
    let before = node.memory_bytes();
    let mut raw = Raw::identified(&node, &person);
    let mut burst = Vec::new();
    for id in 2..=2_001 {
        let request = json!({"id": id, "op": "history", "room": room, "limit": 1});
        burst.extend(frame(0x81, request.to_string().as_bytes()));
    }
    raw.send(&burst);
    let (mut served, mut limited) = (0, 0);
    while served + limited < 2_000 {
        match raw.hear() {
            Received::Json(value) if value["ok"].is_object() => served += 1,
            Received::Json(value) if value["error"]["code"] == "rate_limited" => {
                assert_eq!(value["error"]["retryable"], true);
                limited += 1;
            }
            Received::Json(_) => {}
            other => panic!("the connection ended: {other:?}"),
        }
    }
    assert!(limited > 0, "two thousand at once are more than 32 in flight");
    let grown = node.memory_bytes().saturating_sub(before);
    assert!(grown < 64 * 1024 * 1024, "grew by {grown} bytes");
}

#[test]
fn second_node_on_same_data_is_refused() {
    let node = Node::fresh(&[]);
    let folder = node.folder().display().to_string();
    let second = Command::new(program())
        .args(["serve", "--data-dir", &folder, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"])
        .output()
        .expect("the program starts");
    let stderr = String::from_utf8_lossy(&second.stderr);
    assert_eq!(second.status.code(), Some(6), "{stderr}");
    assert!(stderr.contains("in use by process") && stderr.contains(&node.pid().to_string()), "{stderr}");
    assert_eq!(stderr.lines().count(), 1, "{stderr}");
}
