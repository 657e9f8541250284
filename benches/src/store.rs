//! Measures a PostgreSQL store without a node: its maximum throughput, and its latency at a fixed rate.
//!
//! Each lane owns a share of the shards and keeps counters as an owner does. At the fixed rate, messages are due at
//! regular intervals whether or not the store keeps up, and a lane appends everything due whenever it is free, so a
//! stall is charged to every message it delayed.

mod owner;

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use hubbub_storage::{LogStore, PostgresConfig, PostgresStore};
use hubbub_tests::postgres::Server;
use serde::Serialize;
use tokio::{runtime::Builder, sync::mpsc, task::JoinSet};

use self::owner::{EVENTS_MAX, Owner};
use crate::{
    cli::StoreArgs,
    output::{self, say},
    recorder::{Latency, summary},
};

/// Queue limit per lane: two seconds at 2,000 a second over four lanes, plus headroom.
const WAITING_MAX: usize = 8_192;
/// Interval between checks for due messages.
const TICK: Duration = Duration::from_millis(1);

/// The results of one run.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct StoreReport {
    pub(crate) run: u32,
    /// Messages acknowledged per second at full speed.
    pub(crate) messages_per_s: f64,
    pub(crate) messages_per_append: f64,
    /// Time from a message being due to its append being acknowledged, at the fixed rate.
    pub(crate) answer: Latency,
    /// Whether every message that was due was acknowledged.
    pub(crate) rate_kept: bool,
}

/// Runs the benchmark and prints the results.
pub(crate) fn measure(args: &StoreArgs) -> Result<()> {
    ensure!(args.lanes > 0 && args.rate > 0 && args.seconds > 0 && args.rooms > 0, "nothing is nothing to measure");
    let own = args.url.is_none().then(Server::start);
    let url = args.url.clone().or_else(|| own.as_ref().map(|server| server.url().to_owned())).unwrap_or_default();
    let runtime =
        Builder::new_multi_thread().worker_threads(2).enable_all().build().context("starting the runtime")?;
    let reports = runtime.block_on(run(args, &url))?;
    if args.json {
        return reports.iter().try_for_each(|report| output::json("store", report));
    }
    stores(&reports)
}

async fn run(args: &StoreArgs, url: &str) -> Result<Vec<StoreReport>> {
    let url = url.parse().map_err(anyhow::Error::msg)?;
    let config = PostgresConfig { lanes: args.lanes, ..PostgresConfig::default() };
    let store = Arc::new(PostgresStore::open(&url, config).await?);
    let mut owners = Owner::all(&store, args.lanes, args.rooms).await?;
    let length = Duration::from_secs(args.seconds);
    let mut reports: Vec<StoreReport> = Vec::new();
    // Fixed-rate runs come first: after a full-speed run, the server is still writing to disk.
    for run in 1..=args.runs {
        let (answered, due);
        (owners, answered, due) = at_rate(owners, args.rate, length).await?;
        let (answer, rate_kept) = (summary(&answered)?, answered.len() as u64 == due);
        reports.push(StoreReport { run, messages_per_s: 0.0, messages_per_append: 0.0, answer, rate_kept });
    }
    for report in &mut reports {
        (owners, report.messages_per_s, report.messages_per_append) = flat_out(owners, length).await?;
    }
    store.close().await;
    Ok(reports)
}

/// Every lane appends full batches, one after the other.
async fn flat_out(owners: Vec<Owner>, length: Duration) -> Result<(Vec<Owner>, f64, f64)> {
    let begun = Instant::now();
    let mut lanes = JoinSet::new();
    for mut owner in owners {
        lanes.spawn(async move {
            let (mut messages, mut appends) = (0_u64, 0_u64);
            while begun.elapsed() < length {
                messages += owner.append(EVENTS_MAX).await?;
                appends += 1;
            }
            anyhow::Ok((owner, messages, appends))
        });
    }
    let (mut owners, mut messages, mut appends) = (Vec::new(), 0, 0);
    for lane in lanes.join_all().await {
        let (owner, some, times) = lane?;
        owners.push(owner);
        messages += some;
        appends += times;
    }
    let rate = messages as f64 / begun.elapsed().as_secs_f64();
    Ok((owners, rate, messages as f64 / appends.max(1) as f64))
}

/// Appends at a fixed rate; returns each message's acknowledgement latency, and how many were due.
async fn at_rate(owners: Vec<Owner>, rate: u64, length: Duration) -> Result<(Vec<Owner>, Vec<Duration>, u64)> {
    let mut queues = Vec::new();
    let mut lanes = JoinSet::new();
    for owner in owners {
        let (queue, waiting) = mpsc::channel(WAITING_MAX);
        queues.push(queue);
        lanes.spawn(serve(owner, waiting));
    }
    let due = rate * length.as_secs();
    let begun = Instant::now();
    let mut sent = 0;
    while sent < due {
        tokio::time::sleep(TICK).await;
        let now = u64::try_from(begun.elapsed().as_nanos()).unwrap_or(u64::MAX);
        let by_now = (now / (1_000_000_000 / rate)).min(due);
        while sent < by_now {
            let at = begun + Duration::from_nanos(sent * 1_000_000_000 / rate);
            // A full queue blocks the generator; the wait still counts towards the message's latency.
            let lane = usize::try_from(sent).unwrap_or(0) % queues.len();
            queues[lane].send(at).await.context("a lane ended early")?;
            sent += 1;
        }
    }
    drop(queues);
    let (mut owners, mut answered) = (Vec::new(), Vec::new());
    for lane in lanes.join_all().await {
        let (owner, times) = lane?;
        owners.push(owner);
        answered.extend(times);
    }
    Ok((owners, answered, due))
}

/// Appends everything queued as soon as the previous append completes.
async fn serve(mut owner: Owner, mut waiting: mpsc::Receiver<Instant>) -> Result<(Owner, Vec<Duration>)> {
    let (mut batch, mut answered) = (Vec::with_capacity(EVENTS_MAX), Vec::new());
    while waiting.recv_many(&mut batch, EVENTS_MAX).await > 0 {
        owner.append(batch.len()).await?;
        answered.extend(batch.drain(..).map(|at| at.elapsed()));
    }
    Ok((owner, answered))
}

/// Rows of the store's runs.
pub(crate) fn stores(reports: &[StoreReport]) -> Result<()> {
    say("| run | messages/s | messages/append | p50 / p99 ms at the rate | rate kept |\n|---|---|---|---|---|\n")?;
    for report in reports {
        let answer = report.answer;
        say(&format!(
            "| {} | {:.0} | {:.0} | {:.1} / {:.1} | {} |\n",
            report.run,
            report.messages_per_s,
            report.messages_per_append,
            answer.p50_ms,
            answer.p99_ms,
            report.rate_kept
        ))?;
    }
    Ok(())
}
