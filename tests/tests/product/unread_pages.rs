//! A client that requests many history pages without reading costs the node one page of memory.

use std::time::Duration;

use hubbub_protocol::ids::RoomId;
use hubbub_tests::{
    Node, Person,
    raw::{Raw, Received, asking},
};
use serde_json::{Value, json};
use uuid::Uuid;

const HEARTBEAT_ID: u64 = 8;

async fn room_of(owner: &Person) -> RoomId {
    let community = owner.rest.create_community("c", true).await.expect("allowed for any user");
    owner.rest.rooms(community.id).await.expect("visible to the owner")[0].id
}

/// Sends a text over the socket, and returns the response.
fn send(raw: &mut Raw, room: RoomId, key: Uuid, text: &str) -> Value {
    raw.send_request(&json!({"id": 9, "op": "send", "room": room, "key": key, "text": text, "retry": true}));
    raw.answer(9)
}

fn next_response(raw: &mut Raw) -> Value {
    loop {
        match raw.hear() {
            Received::Json(value) if value["re"].is_u64() && value["re"] != HEARTBEAT_ID => return value,
            Received::Json(_) => {}
            other => panic!("no answer but {other:?}"),
        }
    }
}

#[tokio::test]
async fn heavy_unread_history_buffers_one_page() {
    let node = Node::without_search();
    let person = node.person("ada").await;
    let room = room_of(&person).await;
    let mut raw = Raw::identified(&node, &person);
    // Each of these characters has four bytes, and a page of them 3 MB.
    let text = "\u{1F600}".repeat(7_900);
    for _ in 0..100 {
        assert!(send(&mut raw, room, Uuid::now_v7(), &text)["ok"]["seq"].is_u64());
    }
    let page = |id: u64| asking(&json!({"id": id, "op": "history", "room": room, "limit": 100}));
    // Warm up first: building a page takes several times its size, and the allocator keeps that memory.
    for id in 10..18 {
        raw.send(&page(id));
        assert_eq!(next_response(&mut raw)["re"], id);
    }
    let before = node.memory_bytes();
    // The kernel buffers a few pages, which do not count as the node's memory.
    let mut lazy = Raw::identified(&node, &person);
    lazy.send(&(100..132).flat_map(page).collect::<Vec<u8>>());
    tokio::time::sleep(Duration::from_secs(3)).await;
    let grown = node.memory_bytes().saturating_sub(before);
    assert!(grown < 25 << 20, "32 pages of 3 MB are 100 MB; what waits is one of them, not {grown} bytes");
    for _ in 100..132 {
        let messages = &next_response(&mut lazy)["ok"]["messages"];
        assert_eq!(messages.as_array().map(Vec::len), Some(100), "each page comes whole once it is read");
        // On a slow machine, reading all pages takes longer than the heartbeat timeout.
        lazy.send_request(&json!({"id": HEARTBEAT_ID, "op": "heartbeat"}));
    }
}
