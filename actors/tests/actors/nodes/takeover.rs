//! An abandoned resume that executes late must not take the session from a newer connection.

use std::sync::Arc;

use hubbub_actors::{Caller, Connection, session::SessionHandle};
use hubbub_protocol::{
    error::CloseCode,
    ids::{RoomId, Seq},
    op::Op,
    time::Timestamp,
};

use super::cluster::Nodes;
use crate::support::{Recorder, World};

/// The time of the client's latest resume.
const LAST_MS: i64 = 1_000_000;

/// Who resumes: Bob, who follows a room.
struct Stage {
    nodes: Nodes,
    ada: Caller,
    bob: Caller,
    general: RoomId,
    token: String,
}

impl Stage {
    /// Bob began his session on the first node and has lost the connection.
    async fn set() -> Self {
        let nodes = Nodes::new(3).await;
        let one = nodes.node(1);
        let (ada, bob) = (one.user("ada").await, one.user("bob").await);
        let (_, general) = one.community(ada, &[bob]).await;
        let phone = one.connect(bob).await;
        assert!(phone.follow(2, general).await["ok"].is_object());
        phone.disconnect();
        Self { ada, bob, general, token: phone.session().0, nodes }
    }

    /// Resumes Bob's session on a node, with the given request time.
    async fn resume(&self, node: usize, asked_ms: i64) -> (Arc<Recorder>, Result<SessionHandle, CloseCode>) {
        let world: &World = self.nodes.node(node);
        let recorder = world.recorder();
        let connection: Arc<dyn Connection> = recorder.clone();
        let resumed = world
            .hub
            .sessions()
            .resume(connection, Timestamp(asked_ms), 9, self.bob, &self.token, Vec::new())
            .await;
        (recorder, resumed)
    }

    /// Asserts that this connection has the session and receives events.
    async fn assert_served(&self, by: &Recorder, handle: &SessionHandle) {
        self.nodes.node(1).say(self.ada, self.general, "#0").await;
        by.until("told of it", |frame| frame["data"]["text"] == "#0").await;
        handle.request(10, Op::Read { room: self.general, seq: Seq(1) });
        by.until("answered", |frame| frame["re"] == 10).await;
        assert_eq!(by.closed(), None);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn abandoned_resume_cannot_steal_session_from_other_node() {
    let stage = Stage::set().await;
    let (phone, handle) = stage.resume(2, LAST_MS).await;
    let handle = handle.expect("the session is known");
    phone.until("resumed", |frame| frame["ev"] == "resumed").await;
    let (_, late) = stage.resume(3, LAST_MS - 4_000).await;
    assert_eq!(late.err(), Some(CloseCode::GoingAway));
    stage.assert_served(&phone, &handle).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn abandoned_resume_cannot_steal_session_on_same_node() {
    let stage = Stage::set().await;
    let (phone, handle) = stage.resume(2, LAST_MS).await;
    let handle = handle.expect("the session is known");
    phone.until("resumed", |frame| frame["ev"] == "resumed").await;
    let (late, _) = stage.resume(2, LAST_MS - 4_000).await;
    stage.nodes.node(2).until("it is sent away", || late.closed() == Some(CloseCode::GoingAway)).await;
    stage.assert_served(&phone, &handle).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn large_clock_skew_does_not_block_resume() {
    let stage = Stage::set().await;
    let (phone, handle) = stage.resume(2, LAST_MS).await;
    handle.expect("the session is known");
    let (behind, handle) = stage.resume(3, LAST_MS - 61_000).await;
    let handle = handle.expect("the session resumes");
    behind.until("resumed", |frame| frame["ev"] == "resumed").await;
    assert_eq!(phone.closed(), Some(CloseCode::TakenUp));
    stage.assert_served(&behind, &handle).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn closed_connection_does_not_block_takeover() {
    let stage = Stage::set().await;
    let (phone, handle) = stage.resume(2, LAST_MS).await;
    let handle = handle.expect("the session is known");
    phone.until("resumed", |frame| frame["ev"] == "resumed").await;
    let gone: Arc<dyn Connection> = phone.clone();
    handle.disconnected(&gone);
    let (again, handle) = stage.resume(3, LAST_MS - 2_000).await;
    let handle = handle.expect("the session resumes");
    again.until("resumed", |frame| frame["ev"] == "resumed").await;
    stage.assert_served(&again, &handle).await;
}
