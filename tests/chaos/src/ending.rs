//! The end of a run: every node has to serve every room, the people have to be handed what there
//! is, and every node has to tell the same log.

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

/// How long the cluster may take to serve again when nothing is broken any more: a node that was away rejoins, and what
/// it owns is moved at most 5 s late.
const HEALS_WITHIN: Duration = Duration::from_secs(60);
/// How long people may take to be handed the last event.
const SEEN_WITHIN: Duration = Duration::from_secs(60);
/// Pause before a try is made again.
const AGAIN: Duration = Duration::from_millis(200);
/// Events of a page of a log.
const PAGE: usize = 100;

/// Sends one message to every room by every node.
///
/// # Errors
/// Which node refuses which room, still.
pub(crate) async fn every_node_serves_every_room(
    members: &Members,
    test_community: &TestCommunity,
    shared: &Shared,
) -> anyhow::Result<()> {
    for node in 0..members.len() {
        let rest = test_community.owner_at(&members.url(node));
        for room in &test_community.rooms {
            let (key, until) = (MessageKey(Uuid::now_v7()), Instant::now() + HEALS_WITHIN);
            shared
                .recorder
                .note(&Record { key: Some(key.to_string()), ..record("owner", Op::Send, &room.to_string()) });
            while let Err(error) = rest.send_message(*room, key, "all is well").await {
                if Instant::now() >= until {
                    return Err(error).with_context(|| format!("n{node} does not serve {room} again"));
                }
                sleep(AGAIN).await;
            }
        }
    }
    Ok(())
}

/// Reads every room's log from every node into the history; returns the heads.
///
/// # Errors
/// When a node cannot tell a log, or tells another than the node before.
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
                    "n{node} tells a log of {room} with {} events, and n0 one with {}, or other ones",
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
        let (pushes, next) = page.with_context(|| format!("n{node} does not tell the log of {room}"))?;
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

/// Waits until everybody was handed everything; who was not is found by the checker, and named here.
pub(crate) async fn settle(people: &[Person], heads: &BTreeMap<RoomId, Seq>) {
    let until = Instant::now() + SEEN_WITHIN;
    while Instant::now() < until && !people.iter().all(|person| person.has_seen(heads)) {
        sleep(AGAIN).await;
    }
}
