//! The options of the search benchmark, and the index and requests that it measures.

use std::{path::PathBuf, time::Duration};

use anyhow::{Context, Result, bail};
use clap::Args;
use hubbub_protocol::{shard::ShardId, time::Timestamp};
use hubbub_search::{
    Request, Scope, Searcher,
    query::{self, Names, Zone},
};
use tokio::time::{Instant, sleep};

use super::store::{BITS, EndlessStore};
use crate::{output, procfs};

/// Hits per response, as a client requests them.
const HITS: usize = 25;

/// How often progress is reported.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

/// Longest wait for index merges to finish.
const MERGE_TIMEOUT: Duration = Duration::from_secs(300);

pub(super) const MIB: f64 = 1_048_576.0;

#[derive(Debug, Args)]
pub(crate) struct SearchArgs {
    /// Messages that are indexed
    #[arg(long, default_value_t = 10_000_000)]
    pub(super) messages: u64,
    /// Seconds for which is searched
    #[arg(long, default_value_t = 30)]
    pub(super) queries_for: u32,
    /// Searches a second
    #[arg(long, default_value_t = 50)]
    pub(super) rate: u32,
    /// Messages a second that come in meanwhile
    #[arg(long, default_value_t = 1_000)]
    pub(super) incoming: u32,
    /// Archives whose lines are the messages, as JSON lines in *.jsonl.gz [default: $HUBBUB_CORPORA, or made-up ones]
    #[arg(long, value_name = "FOLDER")]
    pub(super) archives: Option<PathBuf>,
    /// Keep the index in this folder, and go on with the one that is there
    #[arg(long, value_name = "FOLDER")]
    pub(super) index: Option<PathBuf>,
    /// Print JSON lines instead of a table
    #[arg(long)]
    pub(super) json: bool,
}

/// Indexes all of `store`; returns how long it took until everything was searchable.
pub(super) async fn index(searcher: &Searcher, store: &EndlessStore) -> Result<Duration> {
    let (begun, mut reported) = (Instant::now(), Instant::now());
    searcher.follow((0..BITS.count()).map(ShardId));
    loop {
        // Polling the status costs the index some work.
        sleep(Duration::from_millis(200)).await;
        let status = searcher.status();
        if let Some(failure) = status.failure {
            bail!("{failure}");
        }
        if status.documents > 0 && status.behind == 0 {
            output::note(&format!("{} messages are indexed after {:.1?}", status.documents, begun.elapsed()));
            return Ok(begun.elapsed());
        }
        if reported.elapsed() >= PROGRESS_INTERVAL {
            reported = Instant::now();
            let per_s = status.documents as f64 / begun.elapsed().as_secs_f64();
            let (documents, mib) = (status.documents, status.bytes as f64 / MIB);
            output::note(&format!("{documents} of {} messages, {per_s:.0} a second, {mib:.0} MiB", store.count()));
        }
    }
}

/// Waits until this program is idle: after many commits, index segments are still being merged.
pub(super) async fn merged(searcher: &Searcher) -> Result<()> {
    let begun = Instant::now();
    output::note(&format!("waiting for index merges, {MERGE_TIMEOUT:?} at most"));
    // After a search the last messages are committed within this time.
    searcher.search(request_for("rest", &EndlessStore::rooms_of_reader().collect())?).await?;
    sleep(Duration::from_secs(3)).await;
    while begun.elapsed() < MERGE_TIMEOUT {
        let before = procfs::own_cpu()?;
        sleep(Duration::from_secs(1)).await;
        if procfs::own_cpu()?.saturating_sub(before) < Duration::from_millis(100) {
            output::note(&format!("merged after {:.0?}", begun.elapsed()));
            return Ok(());
        }
    }
    output::note("index segments are still merging; searching anyway");
    Ok(())
}

pub(super) fn request_for(text: &str, scope: &Scope) -> Result<Request> {
    let parsed = query::parse(text, &Zone::utc(Timestamp(1_800_000_000_000)));
    let query = parsed.and_then(|parsed| parsed.resolve(&Names::default()));
    Ok(Request::new(query.with_context(|| format!("searching for `{text}`"))?, scope.clone(), HITS))
}
