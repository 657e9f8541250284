//! Reads the rooms' logs: each message right after its acknowledgement, and everything on every node at the end.

use std::collections::BTreeSet;

use futures_util::{StreamExt, future::join_all, stream};
use hubbub_protocol::ids::RoomId;
use reqwest::Method;
use serde::Deserialize;
use tokio::sync::mpsc;

use super::{
    endpoint::{CONNECT_TIMEOUT, Endpoint, fetch},
    error::CallError,
    ledger::Event,
    report::{Check, count},
    run::Run,
};

/// Messages that are read back at once, and as many may wait. Others are compared only at the end.
pub(super) const READ_BACK_MAX: usize = 16;
const PAGE: usize = 100;

/// A message that was just acknowledged.
#[derive(Debug, Clone, Copy)]
pub(super) struct Written {
    pub(super) room: RoomId,
    pub(super) seq: u64,
    /// The index of the node.
    pub(super) through: usize,
}

#[derive(Deserialize)]
struct Page {
    items: Vec<Event>,
}

/// Reads each message on the next node. Returns the indexes of the nodes that have acknowledged any.
pub(super) async fn read_back(run: &Run<'_>, mut written: mpsc::Receiver<Written>) -> BTreeSet<usize> {
    let read = |Written { room, seq, through }| async move {
        let node = &run.nodes[run.next_up(through + 1)];
        let request = node.request(Method::GET, &format!("/v1/rooms/{room}/events?after={}&limit=1", seq - 1));
        // The probes report unresponsive nodes.
        if let Ok(Page { items }) =
            fetch(request.bearer_auth(&run.drill.owner.token).timeout(CONNECT_TIMEOUT)).await
            && items.first().is_none_or(|event| event.seq != seq)
        {
            let found = format!("event {seq} of room {room} was acknowledged, but {node} did not have it then");
            run.findings.fail(Check::Storage, found);
        }
        through
    };
    stream::poll_fn(|context| written.poll_recv(context)).map(read).buffer_unordered(READ_BACK_MAX).collect().await
}

async fn read_log(run: &Run<'_>, node: &Endpoint, room: RoomId) -> Result<Vec<Event>, CallError> {
    // Read at most one page past the ledger: more is already a violation.
    let (mut log, pages) = (Vec::<Event>::new(), run.ledger.lock().len() / PAGE + 2);
    for _ in 0..pages {
        let path = format!("/v1/rooms/{room}/events?after={}&limit={PAGE}", log.last().map_or(0, |last| last.seq));
        let Page { items } = node.get(&run.drill.owner.token, &path).await?;
        if items.is_empty() {
            break;
        }
        log.extend(items);
    }
    Ok(log)
}

/// Compares every log on each of `nodes` with the ledger.
pub(super) async fn compare(run: &Run<'_>, nodes: &[&Endpoint]) {
    let rooms = [run.drill.rooms[0], run.drill.rooms[1], run.drill.private_room];
    let mut reported = BTreeSet::new();
    for node in nodes {
        for (room, log) in rooms.into_iter().zip(join_all(rooms.map(|room| read_log(run, node, room))).await) {
            let violations = match log {
                Ok(log) => run.ledger.lock().compare(room, &log),
                Err(error) => vec![(Check::Storage, format!("room {room} cannot be read: {error}"))],
            };
            // The nodes share a store, so each would report the same.
            for (check, found) in violations.into_iter().filter(|violation| reported.insert(violation.clone())) {
                run.findings.fail(check, format!("on {node}, {found}"));
            }
        }
    }
    let found = format!("each message is stored in order and unchanged, as read on {}", count(nodes.len(), "node"));
    run.findings.pass(Check::Storage, found);
}
