//! Clients that do not read, and clients that all come back at once.

use std::time::Duration;

use anyhow::Result;
use futures_util::{
    StreamExt as _, TryStreamExt as _,
    future::{join_all, try_join_all},
    stream,
};
use serde_json::json;
use tokio::time::Instant;

use super::injection::Injection;
use crate::{
    api::{Api, Community, word},
    socket::Socket,
    wait::within,
};

const SLOW_CLIENTS: usize = 20;
/// Batches of 8 messages of 32 kB: 10 MB, more than twice what the kernel and the node may hold for a connection.
const BATCHES_MAX: usize = 40;
const STORM_USERS: usize = 25;
const SESSIONS_EACH: usize = 12;
const RECONNECT_TIMEOUT: Duration = Duration::from_secs(30);

/// The node must drop what they do not read, instead of queueing it.
pub(crate) async fn never_read(at: &Injection<'_>) -> Result<String> {
    let Community { owner, path, .. } = &at.community;
    let room = owner.create(&format!("{path}/rooms"), json!({"name": word()})).await?;
    let reader = at.community.member().await?.at(at.node);
    let _sockets = try_join_all((0..SLOW_CLIENTS).map(|_| Socket::following(&reader, &room))).await?;
    let dropped = || at.metric(at.node, "hubbub_outbox_dropped_total{class=\"event\"");
    let (before, long) = (dropped().await?, "\u{1F30A}".repeat(7_900));
    for _ in 0..BATCHES_MAX {
        try_join_all((0..8).map(|_| within(30, || owner.say(&room, &long)))).await?;
        let frames = dropped().await? - before;
        if frames >= SLOW_CLIENTS as f64 {
            return Ok(format!("{frames} frames dropped"));
        }
    }
    at.expect(false, "a node queues without a bound for clients that do not read");
    Ok("10 MB were sent".to_owned())
}

/// The node dies, Redis is emptied, and its sessions return without any backoff.
pub(crate) async fn storm(at: &Injection<'_>) -> Result<String> {
    let room = &at.community.room;
    let mut users = Vec::new();
    for _ in 0..STORM_USERS {
        users.extend(std::iter::repeat_n(within(30, || at.community.member()).await?.at(at.node), SESSIONS_EACH));
    }
    let connecting = stream::iter(&users).map(|user| within(30, || Socket::following(user, room)));
    let sessions: Vec<_> = connecting.buffered(32).try_collect().await?;
    at.hold().await;
    at.members.kill(at.node);
    at.site.services()?.redis.flush();
    let (begun, others) = (Instant::now(), at.others());
    let returning =
        users.iter().zip(&sessions).zip(others.iter().cycle()).map(async |((user, (old, head)), node)| {
            let user = user.at(*node);
            let back = within(RECONNECT_TIMEOUT.as_secs(), || come_back(&user, &old.session, room, *head)).await;
            back.ok().filter(|_| begun.elapsed() < RECONNECT_TIMEOUT)
        });
    let back = join_all(returning).await.iter().flatten().count();
    let result = format!("{back} of {} sessions were back after {:.1?}", users.len(), begun.elapsed());
    at.expect(back * 100 >= users.len() * 95, format_args!("only {result}"));
    Ok(result)
}

/// Resumes, or begins anew if the session had not been stored yet.
async fn come_back(user: &Api, session: &str, room: &str, head: u64) -> Result<Socket> {
    let mut socket = Socket::connect(user).await?;
    match socket
        .request(json!({"op": "resume", "token": user.token, "session": session, "cursors": {room: head}}))
        .await
    {
        Ok(_) => Ok(socket),
        Err(_) => Ok(Socket::following(user, room).await?.0),
    }
}
