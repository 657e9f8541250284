//! Heartbeats, detection of a silent node, and token renewal.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
    time::Instant,
};

use async_trait::async_trait;
use hubbub_client::{Client, Config, RequestError, TokenSource, Update};
use hubbub_protocol::{
    frame::Format,
    ids::{MessageKey, RoomId, Seq},
    op::Mode,
};
use uuid::Uuid;

use crate::node::{Faults, Node, TIMEOUT, assert_whole, next, read_to};

const ROOM: RoomId = RoomId::from_raw(1);

#[tokio::test]
async fn silent_node_triggers_reconnect_without_loss() {
    let node = Node::start(Faults { heartbeat_ms: 100, ..Faults::default() }).await;
    let (client, mut updates) = node.client(Format::Json).await;
    client.subscribe(ROOM, Some(Seq(0)), Mode::Live).await.expect("a room");
    node.state().faults.mute = true;
    node.state().post(ROOM, MessageKey(Uuid::now_v7()), "kept back");
    next(&mut updates, "the loss", |update| (update == Update::Disconnected).then_some(())).await;
    node.state().faults.mute = false;
    let heads = node.state().heads();
    let silent = read_to(&mut updates, &heads);
    // The connection made meanwhile may have been muted as well; it is given up after 10 s.
    assert_whole(&silent.await, &node);
}

/// Waits until so many requests of a kind have come over one connection. With heartbeats this short, a machine that is busy
/// for a moment ends one now and then.
async fn over_one_connection(node: &Node, op: &str, times: usize) {
    let until = Instant::now() + TIMEOUT;
    loop {
        let connections = node.state().connections;
        let before = node.state().count(op);
        node.until(op, |state| state.count(op) >= before + times).await;
        if node.state().connections == connections {
            return;
        }
        assert!(Instant::now() < until, "it never stays connected");
    }
}

#[tokio::test]
async fn idle_client_sends_heartbeats_and_stays_connected() {
    let node = Node::start(Faults { heartbeat_ms: 60, ..Faults::default() }).await;
    let (_client, _updates) = node.client(Format::MessagePack).await;
    over_one_connection(&node, "heartbeat", 5).await;
}

/// Returns a new token each time.
#[derive(Debug, Default)]
struct Counting(AtomicU32);

#[async_trait]
impl TokenSource for Counting {
    async fn token(&self) -> Result<String, RequestError> {
        Ok(format!("token {}", self.0.fetch_add(1, Ordering::Relaxed)))
    }
}

#[tokio::test]
async fn token_is_refreshed_before_expiry() {
    let node = Node::start(Faults { heartbeat_ms: 60, ..Faults::default() }).await;
    let config = Config { token: Arc::new(Counting::default()), ..node.config(Format::Json) };
    let (_client, _updates) = Client::connect(config).await.expect("the node is there");
    over_one_connection(&node, "reauth", 2).await;
}

#[tokio::test]
async fn unavailable_token_is_requested_again() {
    /// Fails to provide a token at first.
    #[derive(Debug, Default)]
    struct Slow(AtomicU32);

    #[async_trait]
    impl TokenSource for Slow {
        async fn token(&self) -> Result<String, RequestError> {
            match self.0.fetch_add(1, Ordering::Relaxed) {
                0..3 => Err(RequestError::NoToken("not yet".into())),
                _ => Ok("token".into()),
            }
        }
    }

    let node = Node::start(Faults::default()).await;
    let config = Config { token: Arc::new(Slow::default()), ..node.config(Format::Json) };
    let connected = tokio::time::timeout(TIMEOUT, Client::connect(config)).await;
    assert!(connected.expect("in time").is_ok());
}
