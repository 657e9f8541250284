//! Checks on every node that a private room stays closed, and that a removal holds from its acknowledgement.

use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::Instant;

use super::{
    endpoint::{Endpoint, send},
    error::{CallError, with_retries},
    report::Check,
    run::{Run, send_request},
    socket::Socket,
};

/// How long the removed member listens, while the others talk.
const LISTEN_FOR: Duration = Duration::from_secs(1);

/// Only a denial passes: any other failure leaves open what the node would have decided.
fn expect_denial(run: &Run<'_>, node: &Endpoint, what: &str, outcome: Result<Value, CallError>) {
    match outcome {
        Err(error) if error.is_denial() => {}
        Err(error) => {
            run.findings.fail(Check::Privacy, format!("it is unknown whether {node} lets {what}: {error}"))
        }
        Ok(_) => run.findings.fail(Check::Privacy, format!("{node} lets {what}")),
    }
}

/// Connects the guest and has it send, which also fills the caches that the removal must clear.
async fn enter(run: &Run<'_>, node: &Endpoint) -> Result<Socket, CallError> {
    let (guest, room) = (&run.drill.guest, run.drill.rooms[0]);
    let mut socket = node.socket().await?;
    socket.identify(&guest.token).await?;
    socket.request(json!({"op": "subscribe", "room": room}), |_| {}).await?;
    let message = run.draft(guest, room, "drill guest".to_owned());
    run.acknowledged(&message, &socket.request(send_request(&message, false), |_| {}).await?)?;
    let subscribed = socket.request(json!({"op": "subscribe", "room": run.drill.private_room}), |_| {}).await;
    expect_denial(run, node, "an outsider follow a private room", subscribed);
    Ok(socket)
}

/// `first_hidden` is a seq that was committed after the removal.
async fn try_after_removal(
    run: &Run<'_>,
    node: &Endpoint,
    mut socket: Socket,
    first_hidden: u64,
) -> Result<(), CallError> {
    let room = run.drill.rooms[0];
    let look = |frame: &Value| {
        if frame["ev"] == "room" && frame["seq"].as_u64() >= Some(first_hidden) {
            run.findings.fail(Check::Privacy, format!("{node} keeps sending events to a removed member"));
        }
    };
    let message = run.draft(&run.drill.guest, room, "drill removed".to_owned());
    expect_denial(run, node, "a removed member send", socket.request(send_request(&message, false), look).await);
    let until = Instant::now() + LISTEN_FOR;
    while let Some(frame) = socket.next(until).await? {
        look(&frame);
    }
    Ok(())
}

/// Removes the guest while it is connected to each of `nodes`.
pub(super) async fn remove_guest(run: &Run<'_>, nodes: &[&Endpoint]) -> Result<(), CallError> {
    let sockets = try_join_all(nodes.iter().map(|node| with_retries(|| enter(run, node)))).await?;
    let (drill, first) = (&run.drill, &run.nodes[run.next_up(0)]);
    let path = format!("/v1/communities/{}/members/{}", drill.id, drill.guest.user);
    with_retries(|| send(first.request(Method::DELETE, &path).bearer_auth(&drill.owner.token))).await?;
    let seq = run.post(first, drill.rooms[0], "drill removal", &[]).await?;
    let tries = nodes.iter().zip(sockets).map(|(node, socket)| try_after_removal(run, node, socket, seq));
    try_join_all(tries).await.map(drop)
}

async fn try_reading_on(run: &Run<'_>, node: &Endpoint) {
    let drill = &run.drill;
    for (reader, room, what) in [
        (&drill.talkers[0], drill.private_room, "an outsider read a private room"),
        (&drill.guest, drill.rooms[0], "a removed member read"),
    ] {
        expect_denial(run, node, what, node.get(&reader.token, &format!("/v1/rooms/{room}/messages")).await);
    }
}

/// Attempts forbidden reads after the guest is removed.
pub(super) async fn try_reading(run: &Run<'_>, nodes: &[&Endpoint]) {
    join_all(nodes.iter().map(|node| try_reading_on(run, node))).await;
}
