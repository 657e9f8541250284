//! Measures the costs that may grow with the size of a community.
//!
//! The actors run in this process, on SQLite, with connections that only count what they are given: sockets would
//! add the same cost to both sizes, and 100,000 of them do not fit beside their clients on a small machine.

pub(crate) mod world;

use std::{
    sync::atomic::Ordering,
    time::{Duration, Instant},
};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use hubbub_actors::room::NewPost;
use hubbub_protocol::{
    error::ErrorCode,
    ids::MessageKey,
    op::{Mode, Op, WatchTarget},
    push::Status,
};
use uuid::Uuid;

use self::world::{Person, World, name_of};
use crate::{
    load::per,
    output,
    procfs::{own_cpu, status_kib},
    report::{self, Figure},
};

/// Rounds of sending; the two communities alternate.
const ROUNDS: usize = 5;
/// People whose presence a watcher follows: about what a member list shows.
const WATCHED: usize = 100;
/// Longer than a node batches presence changes.
const SETTLE: Duration = Duration::from_millis(2_500);

#[derive(Debug, Args)]
pub(crate) struct CommunityArgs {
    /// Members of the large community; the small one has a hundredth
    #[arg(long, default_value_t = 1_000_000)]
    members: usize,
    /// People who follow the room in each of them
    #[arg(long, default_value_t = 5_000)]
    viewers: usize,
    /// People who are online in the large community; the small one has a hundredth
    #[arg(long, default_value_t = 100_000)]
    online: usize,
    /// Messages of a round, at 100 a second, and prefixes that are looked up in it
    #[arg(long, default_value_t = 300)]
    messages: usize,
    /// Print JSON lines instead of a table
    #[arg(long)]
    json: bool,
}

/// Runs the benchmark and prints the results.
pub(crate) async fn measure(args: CommunityArgs) -> Result<()> {
    let CommunityArgs { members, viewers, online, messages, json } = args;
    ensure!(
        viewers <= members / 100 && (100..=members).contains(&online) && messages > 0,
        "the small community needs `--viewers` members and one who is online"
    );
    let worlds = [World::with(members / 100).await?, World::with(members).await?];
    output::note("both communities are filled");
    let mut figures = reading_names(&worlds[1]).await?;
    figures.extend(sending(&worlds, viewers, messages).await?);
    figures.extend(lookups(&worlds[1], messages * ROUNDS).await?);
    for (world, online) in worlds.iter().zip([online / 100, online]) {
        figures.extend(presence(world, online).await?);
    }
    report::figures("community", &figures, json)
}

/// The value below which this share of `values` lies.
pub(crate) fn quantile(mut values: Vec<f64>, share: f64) -> f64 {
    values.sort_by(f64::total_cmp);
    values[((values.len() - 1) as f64 * share).round() as usize]
}

/// Bytes that this process has passed to `write`.
fn written() -> Result<f64> {
    let io = std::fs::read_to_string("/proc/self/io")?;
    Ok(io.lines().find_map(|line| line.strip_prefix("wchar: ")).context("no `wchar` in /proc/self/io")?.parse()?)
}

/// Every tenth message mentions everyone, and every tenth one person.
async fn sending(worlds: &[World; 2], viewers: usize, messages: usize) -> Result<Vec<Figure>> {
    let mut audiences = Vec::new();
    for world in worlds {
        let people = world.connect(viewers).await?;
        for person in &people {
            person.request(Op::Subscribe { room: world.room, after: None, mode: Mode::Live }).await;
        }
        audiences.push(people);
    }
    tokio::time::sleep(SETTLE).await;
    let (mut cpu, mut bytes) = ([Vec::new(), Vec::new()], [Vec::new(), Vec::new()]);
    for _ in 0..ROUNDS {
        for (at, world) in worlds.iter().enumerate() {
            let (before, mut pace) = ((own_cpu()?, written()?), tokio::time::interval(Duration::from_millis(10)));
            for number in 0..messages {
                pace.tick().await;
                let text = match number % 10 {
                    0 => "@everyone high tide".to_owned(),
                    5 => format!("<@{}> high tide", World::user(number % viewers.max(1))),
                    _ => "high tide is at noon".to_owned(),
                };
                world
                    .hub
                    .rooms()
                    .post(world.owner, world.room, NewPost::of(MessageKey(Uuid::now_v7()), text))
                    .await?;
            }
            world.notifications.catch_up().await?;
            cpu[at].push(per(own_cpu()? - before.0, messages as u64));
            bytes[at].push((written()? - before.1) / messages as f64);
        }
    }
    tokio::time::sleep(SETTLE).await;
    let has_all = |person: &Person| person.counts.events.load(Ordering::Relaxed) == (ROUNDS * messages) as u64;
    ensure!(audiences.iter().flatten().all(has_all), "a viewer has missed messages");
    let mut figures = Vec::new();
    for (what, unit, samples) in [("CPU time", "us", cpu), ("bytes written", "bytes", bytes)] {
        let [small, large] = samples.map(|samples| quantile(samples, 0.5));
        figures.push(Figure::new(format!("{what} for a message, {} members", worlds[0].members), small, unit));
        figures.push(
            Figure::new(format!("the same, {} members", worlds[1].members), large, unit).at_most(small * 1.2),
        );
    }
    Ok(figures)
}

/// The first look-up, which reads the names of all members into memory.
async fn reading_names(world: &World) -> Result<Vec<Figure>> {
    let memory = || -> Result<u64> { status_kib(std::process::id(), "RssAnon")?.context("no `RssAnon`") };
    let (before, began) = (memory()?, Instant::now());
    while let Err(refusal) = world.communities.members().suggest_mentions(world.owner, world.room, "b").await {
        ensure!(refusal.code == ErrorCode::Busy, "{refusal}");
    }
    let bytes = memory()?.saturating_sub(before) as f64 * 1024.0;
    Ok(vec![
        Figure::new("first suggestions for a mention", began.elapsed().as_secs_f64() * 1e3, "ms"),
        Figure::new("memory that they add for each member", bytes / world.members as f64, "bytes"),
    ])
}

/// Prefixes have one to six letters of some member's name.
async fn lookups(world: &World, count: usize) -> Result<Vec<Figure>> {
    let (communities, mut times) = (world.communities.clone(), [Vec::new(), Vec::new(), Vec::new()]);
    let ms = |began: Instant| began.elapsed().as_secs_f64() * 1e3;
    let began = Instant::now();
    let total = communities.members().member_window(world.owner, world.room, 0..100).await?.total;
    let first = ms(began);
    ensure!(total == world.members as u64 + 1, "the member list has {total} people");
    for at in 0..count {
        let name = name_of(at * 7_919 % world.members);
        let (prefix, began) = (&name[..=at % 6], Instant::now());
        ensure!(
            !communities.members().suggest_mentions(world.owner, world.room, prefix).await?.users.is_empty(),
            "nobody is suggested for `{prefix}`"
        );
        times[0].push(ms(began));
        let began = Instant::now();
        communities.members().room_members(world.owner, world.room, None, 51, Some(prefix)).await?;
        times[1].push(ms(began));
        let (from, began) = ((at * 7_919 % world.members) as u64, Instant::now());
        communities.members().member_window(world.owner, world.room, from..from + 100).await?;
        times[2].push(ms(began));
    }
    let [suggesting, listing, windows] = times.map(|times| quantile(times, 0.99));
    Ok(vec![
        Figure::new("p99 of suggestions for a mention", suggesting, "ms").at_most(20.0),
        Figure::new("p99 of a page of members by prefix", listing, "ms"),
        Figure::new("first window of the member list", first, "ms"),
        Figure::new("p99 of later windows", windows, "ms"),
    ])
}

/// Everybody changes their status once, while some look at a part of the member list.
async fn presence(world: &World, online: usize) -> Result<Vec<Figure>> {
    let people = world.connect(online).await?;
    let (watchers, others) = people.split_at(online.div_ceil(2).min(500));
    for (at, watcher) in watchers.iter().enumerate() {
        let users = (0..WATCHED).map(|row| World::user((at * WATCHED + row) % online)).collect();
        watcher.request(Op::Watch(WatchTarget::Users(users))).await;
    }
    tokio::time::sleep(SETTLE).await;
    let take = |people: &[Person]| {
        people.iter().map(|person| person.counts.ephemeral_bytes.swap(0, Ordering::Relaxed)).sum::<u64>() as f64
            / people.len().max(1) as f64
    };
    take(&people);
    for person in &people {
        person.request(Op::Presence { status: Status::Idle, text: None, emoji: None }).await;
    }
    tokio::time::sleep(SETTLE).await;
    Ok(vec![
        Figure::new(format!("presence sent to a watcher, {online} online"), take(watchers), "bytes"),
        Figure::new("to anyone else", take(others), "bytes").at_most(0.0),
    ])
}
