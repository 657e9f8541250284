//! Measures the pages of a published room: how many the cache serves, and how much their readers slow down senders.
//!
//! Readers have their own thread and runtime, so that they do not disturb the senders' timing.

use std::{
    collections::BTreeSet,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use reqwest::{
    Client,
    header::{ACCEPT_ENCODING, CONTENT_ENCODING},
};
use tokio::{
    task::{JoinHandle, JoinSet},
    time::{Instant, sleep, sleep_until},
};

use crate::{
    compare::median,
    load::{self, RunReport, per},
    output,
    peer::{Kind, Peer, Spec, hubbub::HubbubPeer, launch::NodeArgs},
    processes::Usage,
    recorder::{Latency, summary},
    report::{self, Figure},
    schedule::{Arrivals, Case, Timing},
    texts::Texts,
};

/// Pages that are read in turn.
const PAGES_MAX: usize = 100;
/// Target pages per second, and the read rate while messages are being sent.
const PAGES_PER_S: u32 = 2_000;
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug, Args)]
pub(crate) struct PagesArgs {
    /// Connections that read pages
    #[arg(long, default_value_t = 32)]
    connections: usize,
    /// Seconds of each measurement
    #[arg(long, default_value_t = 10)]
    seconds: u64,
    /// Messages a second in another room, with and without readers; 0 for none
    #[arg(long, default_value_t = 200)]
    beside: u32,
    /// How often they are sent with readers, and how often without, in turns
    #[arg(long, default_value_t = 2)]
    runs: u32,
    /// Archives whose lines are the messages, as JSON lines in *.jsonl.gz [default: $HUBBUB_CORPORA, or made-up ones]
    #[arg(long, value_name = "FOLDER")]
    archives: Option<PathBuf>,
    #[command(flatten)]
    node: NodeArgs,
    /// Print JSON lines instead of a table
    #[arg(long)]
    json: bool,
}

/// Pages that were read.
#[derive(Debug)]
struct Reading {
    per_s: f64,
    latency: Latency,
}

/// Readers that run until this is dropped.
#[derive(Debug)]
struct Readers {
    reading: JoinHandle<Result<Reading>>,
    stop: StopOnDrop,
}

#[derive(Debug)]
struct StopOnDrop(Arc<AtomicBool>);

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// Runs the benchmark and prints the results.
pub(crate) async fn measure(args: PagesArgs) -> Result<()> {
    ensure!(args.connections > 0 && args.seconds > 0, "counts and durations must be above 0");
    let texts = Arc::new(Texts::read(args.archives.as_deref())?);
    let peer = Arc::new(HubbubPeer::start(&Spec::plain(Kind::Hubbub), &args.node.binary()?).await?);
    let first = peer.publish_room(&texts).await?;
    let (pages, first_bytes) = pages_from(&first).await?;
    output::note(&format!("{} pages, from {first} on", pages.len()));

    let (length, before) = (Duration::from_secs(args.seconds), Usage::of(&peer.parts())?);
    let readers = Readers::start(&pages, args.connections, None);
    sleep(length).await;
    let used = Usage::of(&peer.parts())?.cpu().saturating_sub(before.cpu());
    let read = readers.stop().await?;
    let mut figures = vec![
        Figure::new("pages", read.per_s, "a second").at_least(PAGES_PER_S.into()),
        Figure::new("p50 of a page", read.latency.p50_ms, "ms"),
        Figure::new("p99 of a page", read.latency.p99_ms, "ms"),
        Figure::new("CPU time of a page", per(used, (read.per_s * length.as_secs_f64()) as u64), "us"),
        Figure::new("the room's first page, compressed", first_bytes as f64, "bytes").at_most(14_000.0),
    ];
    if args.beside > 0 {
        figures.extend(beside(&args, &peer, &pages).await?);
    }
    peer.stop().await?;
    report::figures("pages", &figures, args.json)
}

/// Measures acknowledgement latency with no readers and with many.
async fn beside(args: &PagesArgs, peer: &Arc<HubbubPeer>, pages: &Arc<[String]>) -> Result<Vec<Figure>> {
    let peer: Arc<dyn Peer> = peer.clone();
    let case = Case { name: "beside", rooms: 1, members_per_room: 10, senders: 10, messages_per_s: args.beside };
    let timing = Timing {
        arrivals: Arrivals::Even,
        warm_up: Duration::from_secs(2),
        window: Duration::from_secs(args.seconds),
        drain: Duration::from_secs(10),
    };
    let (mut alone, mut among_readers) = (Vec::new(), Vec::new());
    for run in 1..=args.runs.max(1) {
        alone.push(load::run(&peer, case, timing, run).await?);
        let readers = Readers::start(pages, args.connections, Some(PAGES_PER_S));
        among_readers.push(load::run(&peer, case, timing, run).await?);
        let read = readers.stop().await?;
        output::note(&format!("{:.0} pages a second were read, p99 {:.1} ms", read.per_s, read.latency.p99_ms));
    }
    if !alone.iter().chain(&among_readers).all(RunReport::is_clean) {
        output::note("NOT clean: messages were lost, refused, unsent or out of order");
    }
    let ack =
        |runs: &[RunReport], of: fn(&Latency) -> f64| median(&runs.iter().collect::<Vec<_>>(), |run| of(&run.ack));
    let (sent, read) = (args.beside, PAGES_PER_S);
    Ok(vec![
        Figure::new(
            format!("p50 of an acknowledgement, {sent} messages a second"),
            ack(&alone, |ack| ack.p50_ms),
            "ms",
        ),
        Figure::new("p99", ack(&alone, |ack| ack.p99_ms), "ms"),
        Figure::new(
            format!("p50 while {read} pages a second are read"),
            ack(&among_readers, |ack| ack.p50_ms),
            "ms",
        ),
        Figure::new("p99", ack(&among_readers, |ack| ack.p99_ms), "ms"),
    ])
}

fn client() -> Result<Client> {
    Ok(Client::builder().no_proxy().timeout(RESPONSE_TIMEOUT).build()?)
}

/// The first page and the pages it links to, and the first page's size as sent to browsers.
async fn pages_from(first: &str) -> Result<(Arc<[String]>, usize)> {
    let client = client()?;
    let response = client.get(first).send().await?.error_for_status()?;
    let address = response.url().clone();
    let html = response.text().await?;
    let links = html.split("href='").skip(1).filter_map(|rest| rest.split(['\'', '#']).next());
    let below: BTreeSet<&str> = links.filter(|link| link.starts_with(address.path())).collect();
    let others = below.into_iter().filter(|link| *link != address.path()).take(PAGES_MAX - 1);
    let mut pages = vec![address.to_string()];
    // Render each page once before measuring.
    for link in others {
        let page = address.join(&link.replace("&amp;", "&"))?.to_string();
        match get(&client, &page).await {
            Ok(()) => pages.push(page),
            Err(error) => output::note(&format!("left out: {error:#}")),
        }
    }
    let packed = client.get(&pages[0]).header(ACCEPT_ENCODING, "gzip").send().await?;
    ensure!(packed.headers().contains_key(CONTENT_ENCODING), "{first} does not come compressed");
    let bytes = packed.bytes().await?.len();
    Ok((pages.into(), bytes))
}

async fn get(client: &Client, page: &str) -> Result<()> {
    let response = client.get(page).header(ACCEPT_ENCODING, "gzip").send().await?;
    response.error_for_status()?.bytes().await.with_context(|| page.to_owned())?;
    Ok(())
}

impl Readers {
    /// Starts reading `pages` in turn, at `per_s` or as fast as they are served.
    fn start(pages: &Arc<[String]>, connections: usize, per_s: Option<u32>) -> Self {
        let (pages, stopped) = (Arc::clone(pages), Arc::<AtomicBool>::default());
        let stop = StopOnDrop(Arc::clone(&stopped));
        let reading = move || crate::runtimes::runtime()?.block_on(read(&pages, connections, per_s, &stopped));
        Self { reading: tokio::task::spawn_blocking(reading), stop }
    }

    async fn stop(self) -> Result<Reading> {
        drop(self.stop);
        self.reading.await?
    }
}

/// Reads until stopped. At a fixed rate, a page's latency counts from its scheduled time.
async fn read(
    pages: &Arc<[String]>,
    connections: usize,
    per_s: Option<u32>,
    stopped: &Arc<AtomicBool>,
) -> Result<Reading> {
    let (begun, mut readers) = (Instant::now(), JoinSet::new());
    for reader in 0..connections {
        // A separate client gets a separate connection.
        let (client, pages, stopped) = (client()?, Arc::clone(pages), Arc::clone(stopped));
        readers.spawn(async move {
            let mut times = Vec::new();
            for number in (reader..).step_by(connections) {
                let due = per_s.map(|per_s| begun + Duration::from_secs_f64(number as f64 / f64::from(per_s)));
                if let Some(due) = due {
                    sleep_until(due).await;
                }
                let due = due.unwrap_or_else(Instant::now);
                if stopped.load(Ordering::Relaxed) {
                    break;
                }
                get(&client, &pages[number % pages.len()]).await?;
                times.push(due.elapsed());
            }
            anyhow::Ok(times)
        });
    }
    let mut times = Vec::new();
    while let Some(reader) = readers.join_next().await {
        times.extend(reader??);
    }
    Ok(Reading { per_s: times.len() as f64 / begun.elapsed().as_secs_f64(), latency: summary(&times)? })
}
