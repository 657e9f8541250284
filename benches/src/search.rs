//! Measures search in isolation: indexing speed, resource use, and latency while messages arrive.
//!
//! Messages are generated as they are read ([`store`]), so this measures the index and not a database. Searches are
//! scheduled at fixed intervals whether or not earlier ones have finished, and latency counts from the scheduled
//! time.

pub(crate) mod setup;
mod store;

use std::{
    fs,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use hubbub_search::{Request, Scope, Searcher, Settings};
use rand::{SeedableRng, rngs::StdRng};
use tempfile::TempDir;
use tokio::{
    task::JoinSet,
    time::{Instant, sleep, sleep_until},
};

use self::{
    setup::{MIB, SearchArgs, index, merged, request_for},
    store::{BITS, EndlessStore},
};
use crate::{
    output, procfs,
    recorder::{Latency, summary},
    report::{self, Figure},
    texts::Texts,
};

/// Seconds of warm-up searches before measuring.
const WARM_UP_S: u32 = 5;

/// Results of the fixed-rate searches.
struct Answers {
    latency: Latency,
    /// Searches that found nothing, were refused, or did not see all messages in time.
    empty: u64,
    refused: u64,
    incomplete: u64,
}

/// Peak resident memory of this program, in KiB.
#[derive(Debug, Default)]
struct MemoryPeak {
    /// Including memory-mapped index files, which the system can reclaim.
    all: AtomicU64,
    /// Without them.
    own: AtomicU64,
}

/// Runs the benchmark and prints the results.
pub(crate) async fn measure(args: SearchArgs) -> Result<()> {
    ensure!(args.queries_for > 0 && args.rate > 0 && args.messages > 0, "counts and durations must be above 0");
    let texts = Arc::new(Texts::read(args.archives.as_deref())?);
    let figures = Box::pin(index_and_search(&args, &texts)).await?;
    report::figures("search", &figures, args.json)
}

async fn index_and_search(args: &SearchArgs, texts: &Arc<Texts>) -> Result<Vec<Figure>> {
    let own = args.index.is_none().then(|| TempDir::with_prefix("hubbub-bench-")).transpose()?;
    let folder = args.index.as_deref().or(own.as_ref().map(TempDir::path)).context("the index has no folder")?;
    fs::create_dir_all(folder)?;
    // A reused index also contains the messages that arrived while it was being searched.
    let count_file = folder.join("messages");
    let kept: u64 = fs::read_to_string(&count_file).ok().and_then(|count| count.trim().parse().ok()).unwrap_or(0);
    let store = Arc::new(EndlessStore::new(texts.clone(), args.messages.max(kept)));

    let memory = MemoryPeak::watch();
    let searcher = Searcher::open(Settings::in_folder(folder.join("index")), store.clone(), BITS).await;
    let (is_new, before) = (searcher.status().documents == 0, procfs::own_cpu()?);
    let indexed = index(&searcher, &store).await?;
    let while_indexing = memory.take();
    merged(&searcher).await?;
    let cpu = procfs::own_cpu()?.saturating_sub(before);
    memory.take();
    let answers = answer_at_rate(args, texts, &searcher, &store).await?;
    let while_answering = memory.take();
    let status = searcher.status();
    searcher.close().await;
    fs::write(&count_file, store.count().to_string())?;

    let mut figures = Vec::new();
    if is_new {
        let messages = args.messages.max(kept) as f64;
        figures
            .push(Figure::new("messages indexed", messages / indexed.as_secs_f64(), "a second").at_least(20_000.0));
        figures.push(Figure::new("CPU time of each", cpu.as_secs_f64() * 1e6 / messages, "µs"));
        figures.push(Figure::new("highest memory while it indexes", while_indexing.0, "MiB").at_most(1_024.0));
        figures.push(Figure::new("of it without mapped files", while_indexing.1, "MiB"));
    }
    let searches = answers.latency.count;
    figures.extend([
        Figure::new("messages in the index", status.documents as f64, ""),
        Figure::new("size of the index", status.bytes as f64 / MIB, "MiB"),
        Figure::new("highest memory while it answers", while_answering.0, "MiB").at_most(1_024.0),
        Figure::new("of it without mapped files", while_answering.1, "MiB"),
        Figure::new(format!("p50 of {searches} searches"), answers.latency.p50_ms, "ms").at_most(10.0),
        Figure::new("p99", answers.latency.p99_ms, "ms").at_most(60.0),
        Figure::new("slowest", answers.latency.max_ms, "ms"),
        Figure::new("refused", answers.refused as f64, "").at_most(0.0),
        Figure::new("answered without having seen all messages", answers.incomplete as f64, ""),
        Figure::new("without a hit", answers.empty as f64, ""),
    ]);
    Ok(figures)
}

/// Searches at a fixed rate while messages arrive.
async fn answer_at_rate(
    args: &SearchArgs,
    texts: &Texts,
    searcher: &Searcher,
    store: &Arc<EndlessStore>,
) -> Result<Answers> {
    let scope: Scope = EndlessStore::rooms_of_reader().collect();
    let (mut rng, mut searches) = (StdRng::seed_from_u64(7), JoinSet::new());
    let warm = WARM_UP_S * args.rate;
    let begun = Instant::now();
    let talking = tokio::spawn(talk(store.clone(), args.incoming));
    for number in 0..warm + args.queries_for * args.rate {
        let (due, request) =
            (begun + Duration::from_secs(1) * number / args.rate, request(texts, &scope, &mut rng)?);
        sleep_until(due).await;
        let searcher = searcher.clone();
        searches.spawn(async move {
            let found = searcher.search(request).await;
            (number >= warm, due.elapsed(), found.map(|found| (found.complete, found.hits.is_empty())))
        });
        if number.is_multiple_of(args.rate * 10) {
            output::note(&format!("{number} searches, {} messages", store.count()));
        }
    }
    let (mut times, mut empty, mut refused, mut incomplete) = (Vec::new(), 0, 0, 0);
    for (counts, time, found) in searches.join_all().await {
        if !counts {
            continue;
        }
        times.push(time);
        match found {
            Ok((is_complete, is_empty)) => {
                incomplete += u64::from(!is_complete);
                empty += u64::from(is_empty);
            }
            Err(_) => refused += 1,
        }
    }
    talking.abort();
    Ok(Answers { latency: summary(&times)?, empty, refused, incomplete })
}

/// The next search request, over all rooms of `scope`.
fn request(texts: &Texts, scope: &Scope, rng: &mut StdRng) -> Result<Request> {
    request_for(&texts.query(rng), scope)
}

/// Adds `per_s` messages a second, forever.
async fn talk(store: Arc<EndlessStore>, per_s: u32) {
    let (begun, before) = (Instant::now(), store.count());
    loop {
        sleep(Duration::from_millis(10)).await;
        store.grow_to(before + (begun.elapsed().as_secs_f64() * f64::from(per_s)) as u64);
    }
}

impl MemoryPeak {
    /// Samples this program's memory until the returned handle is dropped.
    fn watch() -> Arc<Self> {
        let peak = Arc::<Self>::default();
        let watched = Arc::downgrade(&peak);
        tokio::spawn(async move {
            while let Some(peak) = watched.upgrade() {
                let kib = |field| procfs::status_kib(std::process::id(), field).ok().flatten().unwrap_or_default();
                peak.all.fetch_max(kib("VmRSS"), Ordering::Relaxed);
                peak.own.fetch_max(kib("RssAnon"), Ordering::Relaxed);
                drop(peak);
                sleep(Duration::from_millis(100)).await;
            }
        });
        peak
    }

    /// The peak since the last call, in MiB, with and without mapped files.
    fn take(&self) -> (f64, f64) {
        let mib = |peak: &AtomicU64| peak.swap(0, Ordering::Relaxed) as f64 / 1_024.0;
        (mib(&self.all), mib(&self.own))
    }
}
