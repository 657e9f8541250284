//! The final checks of a round: every node serves every room, clients have all events, and all nodes return the same
//! log.

use std::{collections::BTreeMap, time::Duration};

use anyhow::Context as _;
use hubbub_client::rest::Rest;
use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{MessageKey, RoomId, Seq},
};
use hubbub_tests::{
    cluster::{community::TestCommunity, members::Members},
    history::{Op, Record},
};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::{people::Person, recorder::record, shared::Shared};

/// Time limit for recovery after the last fault: a node rejoins, and its shards move at most 5 s later.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);
/// Time limit for clients to receive the last event.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
const PAGE: usize = 100;

/// Sends one message to every room through every node.
///
/// # Errors
/// If a node keeps refusing a room.
pub(crate) async fn every_node_serves_every_room(
    members: &Members,
    test_community: &TestCommunity,
    shared: &Shared,
) -> anyhow::Result<()> {
    for node in 0..members.len() {
        let rest = test_community.owner_at(&members.url(node));
        for room in &test_community.rooms {
            let (key, until) = (MessageKey(Uuid::now_v7()), Instant::now() + RECOVERY_TIMEOUT);
            shared
                .recorder
                .note(&Record { key: Some(key.to_string()), ..record("owner", Op::Send, &room.to_string()) });
            while let Err(error) = rest.send_message(*room, key, "all is well").await {
                if Instant::now() >= until {
                    return Err(error).with_context(|| format!("n{node} does not serve {room} again"));
                }
                sleep(RETRY_INTERVAL).await;
            }
        }
    }
    Ok(())
}

/// Reads every room's log from every node into the history; returns the heads.
///
/// # Errors
/// If a node cannot return a log.
pub(crate) async fn read_logs(
    urls: &[String],
    test_community: &TestCommunity,
    shared: &Shared,
) -> anyhow::Result<BTreeMap<RoomId, Seq>> {
    let mut heads = BTreeMap::new();
    for room in &test_community.rooms {
        let mut first: Option<Vec<Record>> = None;
        for (node, url) in urls.iter().enumerate() {
            let log = log(&test_community.owner_at(url), node, *room).await?;
            log.iter().for_each(|line| shared.recorder.note(line));
            let keys = |log: &[Record]| log.iter().map(|line| (line.seq, line.key.clone())).collect::<Vec<_>>();
            match &first {
                None => first = Some(log),
                Some(first) if keys(first) == keys(&log) => {}
                Some(first) => shared.trouble(format!(
                    "the logs of {room} differ: n{node} has {} events, and n0 has {}",
                    log.len(),
                    first.len()
                )),
            }
        }
        heads.insert(*room, Seq(first.and_then(|log| log.last()?.seq).unwrap_or(0)));
    }
    Ok(heads)
}

async fn log(rest: &Rest, node: usize, room: RoomId) -> anyhow::Result<Vec<Record>> {
    let (mut lines, mut after) = (Vec::new(), Seq(0));
    loop {
        let page = rest.events(room, after, PAGE).await;
        let (pushes, next) = page.with_context(|| format!("n{node} does not return the log of {room}"))?;
        for push in &pushes {
            let event = Event::decode(push).with_context(|| format!("an event of {room} after {after}"))?;
            let key = event.key.filter(|_| matches!(event.body, EventBody::MessageCreated(_)));
            let line = record(&format!("log of n{node}"), Op::Log, &room.to_string());
            lines.push(Record { seq: Some(event.seq.0), key: key.map(|key| key.to_string()), ..line });
        }
        match next {
            Some(next) => after = next,
            None => return Ok(lines),
        }
    }
}

/// Waits until every client has received all events. After a timeout, the history checker reports what is missing.
pub(crate) async fn settle(people: &[Person], heads: &BTreeMap<RoomId, Seq>) {
    let until = Instant::now() + DELIVERY_TIMEOUT;
    while Instant::now() < until && !people.iter().all(|person| person.has_seen(heads)) {
        sleep(RETRY_INTERVAL).await;
    }
}
