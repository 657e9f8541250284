//! Runs the adapter and the load generator against a fake node, with and without injected faults.

mod fake;

use std::sync::Arc;
use std::time::Duration;

use serde_json::Value;
use tempfile::TempDir;
use tokio::process::Command;

use self::fake::{FakeNode, Fault};
use super::*;
use crate::idle::{IdleConnections, gather};
use crate::load::{self, RunReport};
use crate::schedule::{Arrivals, Case, Timing};
use crate::server::Server;

const CASE: Case = Case { name: "test", rooms: 2, members_per_room: 3, senders: 4, messages_per_s: 200 };

/// A peer that connects to the fake node, and measures a sleeping process.
async fn peer_of(node: &FakeNode) -> Arc<dyn Peer> {
    let mut sleeper = Command::new("sh");
    sleeper.args(["-c", "echo 'listening on http://x' >&2; exec sleep 60"]);
    let server = Server::start("sleeper", sleeper).await.expect("it listens");
    let data = TempDir::new().expect("a folder");
    let deployment = Deployment::of_one(server, node.address(), data);
    Arc::new(HubbubPeer::over("hubbub".to_owned(), deployment, None).expect("a peer"))
}

async fn run_against(fault: Fault) -> RunReport {
    let node = FakeNode::start(fault).await;
    let peer = peer_of(&node).await;
    let timing = Timing {
        arrivals: Arrivals::Even,
        warm_up: Duration::from_millis(100),
        window: Duration::from_millis(200),
        drain: Duration::from_secs(3),
    };
    let report = load::run(&peer, CASE, timing, 1).await.expect("the run ends");
    assert_eq!(node.members(), 6, "each member registered and joined the community");
    report
}

#[tokio::test]
async fn correct_node_gives_clean_run() {
    let report = run_against(Fault::None).await;
    assert!(report.verdict.is_clean(), "{report:?}");
    assert_eq!((report.verdict.sent, report.verdict.received), (60, 180));
    assert_eq!((report.delivery.count, report.ack.count), (120, 40));
    assert_eq!(report.unsent, 0);
}

#[tokio::test]
async fn dropped_delivery_counts_as_lost() {
    let verdict = run_against(Fault::LosesOne).await.verdict;
    assert_eq!((verdict.lost, verdict.faults.doubled), (1, 0));
}

#[tokio::test]
async fn repeated_delivery_counts_as_doubled() {
    let verdict = run_against(Fault::DoublesOne).await.verdict;
    assert_eq!((verdict.lost, verdict.faults.doubled), (0, 1));
}

#[tokio::test]
async fn refused_send_does_not_count_as_lost() {
    let verdict = run_against(Fault::RefusesOne).await.verdict;
    assert_eq!((verdict.refused, verdict.lost, verdict.unanswered), (1, 0, 0));
    assert!(!verdict.is_clean());
}

#[tokio::test]
async fn closed_connection_is_counted() {
    let verdict = run_against(Fault::ClosesOne).await.verdict;
    assert_eq!(verdict.closed, 1);
    assert!(verdict.lost > 0, "it missed what came after");
}

#[tokio::test]
async fn second_run_gets_new_rooms_and_reuses_accounts() {
    let node = FakeNode::start(Fault::None).await;
    let peer = peer_of(&node).await;
    let first = peer.prepare(2, 3).await.expect("prepared");
    let second = peer.prepare(2, 5).await.expect("prepared");
    assert!(first.iter().all(|room| !second.contains(room)));
    assert_eq!(node.members(), 5);
}

#[tokio::test]
async fn idle_connections_stay_open() {
    let node = FakeNode::start(Fault::None).await;
    let idle_connections =
        IdleConnections { connections: 25, per_room: 10, at_once: 5, hold: Duration::from_millis(50) };
    let report = gather(&peer_of(&node).await, idle_connections, 1).await.expect("gathered");
    assert_eq!((report.closed, report.join.count), (0, 25));
    assert!(report.rss_start_kib > 0);
}

#[tokio::test]
async fn send_and_heartbeat_match_protocol() {
    let peer = peer_of(&FakeNode::start(Fault::None).await).await;
    let frame = peer.say(7, "0AXS751X00W7C", Uuid::nil(), &crate::scan::text_of(7, 120));
    let request: Value = serde_json::from_str(&frame).expect("JSON");
    assert_eq!((&request["op"], &request["id"]), (&json!("send"), &json!(7)));
    assert_eq!(request["text"].as_str().map(str::len), Some(120));
    let heartbeat = peer.heartbeat().expect("a node wants one");
    let heartbeat: Value = serde_json::from_str(heartbeat).expect("JSON");
    assert_eq!((&heartbeat["op"], &heartbeat["id"]), (&json!("heartbeat"), &json!(u32::MAX)));
}
