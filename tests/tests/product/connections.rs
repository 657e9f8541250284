//! The connection limit refuses excess clients, and does not apply to the admin listener.

use std::{net::TcpStream, time::Duration};

use hubbub_tests::{Node, raw::get};
use serde_json::Value;

fn gauge(node: &Node, name: &str) -> u64 {
    let (_, metrics) = get(node.admin(), "/metrics", "");
    let line = metrics.lines().find_map(|line| line.strip_prefix(&format!("{name} ")));
    line.expect(name).parse().expect("a number")
}

#[tokio::test]
async fn connection_limit_returns_503_until_slot_frees() {
    let node = Node::configured("[limits]\nconnections = 3\n");
    let address = format!("127.0.0.1:{}", node.port());
    let person = node.person("ada").await;
    let (client, updates) = person.connects().await;
    // Close the REST connections. The WebSocket keeps its slot.
    drop(person);
    let others: Vec<TcpStream> =
        (0..3).map(|_| TcpStream::connect(&address).expect("the connection is queued")).collect();
    wait_for("all places are taken", || gauge(&node, "hubbub_connections_public") == 3).await;
    let (head, body) = get(&address, "/healthz", "");
    assert!(head.starts_with("HTTP/1.1 503"), "{head}");
    assert!(head.to_lowercase().contains("retry-after: 5"), "{head}");
    let error = &serde_json::from_str::<Value>(&body).expect("JSON")["error"];
    assert_eq!((&error["code"], &error["retryable"]), (&"busy".into(), &true.into()), "{body}");
    assert!(gauge(&node, "hubbub_connections_refused_total") >= 1);
    assert_eq!(gauge(&node, "hubbub_connections_max"), 3);
    drop((client, updates, others));
    wait_for("a place is free", || get(&address, "/healthz", "").0.starts_with("HTTP/1.1 200")).await;
}

async fn wait_for(what: &str, holds: impl Fn() -> bool) {
    for _ in 0..500 {
        if holds() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    panic!("not within ten seconds: {what}");
}
