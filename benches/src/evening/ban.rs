//! Times a ban that removes the member's messages, in communities that differ only in their number of threads.

use std::{
    rc::Rc,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{
    args::Target,
    audience::Audience,
    http::{RESPONSE_TIMEOUT, text},
    member::Member,
    plan::Size,
    store,
};
use crate::{community::quantile, output, report::Figure};

/// Messages of a banned member in each of two rooms and one thread.
const MESSAGES: usize = 5;
const POLL_INTERVAL: Duration = Duration::from_millis(20);

pub(crate) async fn measure(target: &Target, threads: &[u32], bans: usize) -> Result<Vec<Figure>> {
    let (mut figures, mut first) = (Vec::new(), None);
    for count in threads {
        let ms = median_ms(target, *count, bans).await?;
        let figure = Figure::new(format!("{}: a ban with removal, {count} threads", target.name()), ms, "ms");
        figures.push(match first {
            Some(first) => figure.at_most(2.0 * first),
            None => figure,
        });
        first.get_or_insert(ms);
    }
    Ok(figures)
}

async fn median_ms(target: &Target, threads: u32, bans: usize) -> Result<f64> {
    let mut audience = Audience::prepare(target, Size { members: bans, rooms: 10, threads: 1 }, false).await?;
    let shared = Rc::clone(&audience.shared);
    let (node, community) = (&shared.nodes[0], &shared.community);
    let path = format!("/rooms/{}/threads", community.rooms[0]);
    let listed = &node.json(("GET", &path), &community.owner, Value::Null).await?["items"][0];
    let thread = text(&listed["room"], "id")?;
    if threads > 1 {
        add_threads(&audience, threads - 1).await?;
    }
    audience.make_accounts().await?;
    audience.join(1).await?;
    let mut times = Vec::new();
    for member in &audience.members {
        times.push(ban(member, [&community.rooms[0], &community.rooms[1], &thread]).await?.as_secs_f64() * 1e3);
    }
    audience.stop().await?;
    Ok(quantile(times, 0.5))
}

async fn add_threads(audience: &Audience, count: u32) -> Result<()> {
    let deployment = audience.servers.hubbub().context("only Hubbub bans")?;
    for (number, node) in audience.shared.nodes.iter().enumerate() {
        node.close_idle();
        deployment.kill(number).await?;
    }
    store::copy_thread(&audience.servers, count).await?;
    for number in 0..deployment.nodes() {
        deployment.start_again(number).await?;
    }
    match deployment.members() {
        Some(members) => members.settled(Duration::ZERO).await,
        None => Ok(()),
    }
}

/// The time until the ban is answered and the member's last message in each room is gone.
async fn ban(member: &Member, rooms: [&String; 3]) -> Result<Duration> {
    let (node, community) = (&member.shared.nodes[0], &member.shared.community);
    let mut last = Vec::new();
    for room in rooms {
        let (path, mut sent) = (format!("/rooms/{room}/messages"), Value::Null);
        for _ in 0..MESSAGES {
            sent = member.node().json(("POST", &path), &member.token(), json!({"text": "spam"})).await?;
        }
        last.push(format!("{path}/{}", sent["seq"]));
    }
    let path = format!("/communities/{}/bans/{}", community.id, member.account.borrow().id);
    let began = Instant::now();
    let answer = node.once(("PUT", &path), &community.owner, &json!({"purge_s": 3_600})).await?;
    if !answer.is_ok {
        // A removal may outlast its request.
        output::note(&format!("the ban was answered with {}", String::from_utf8_lossy(&answer.body)));
    }
    let mut done = began.elapsed();
    for message in last {
        while node.json(("GET", &message), &community.owner, Value::Null).await?["deleted"] != true {
            ensure!(began.elapsed() < RESPONSE_TIMEOUT, "{message} was not removed");
            sleep(POLL_INTERVAL).await;
            done = began.elapsed();
        }
    }
    Ok(done)
}
