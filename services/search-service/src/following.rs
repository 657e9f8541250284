//! Keeps the index of a node up to date while the node serves.
//!
//! # Order of effects
//!
//! Open the index, follow this node's partitions, then serve searches. A reassigned partition is served here until all
//! its new holders have indexed it. At shutdown the index is committed before the store closes.

use std::{collections::BTreeSet, path::PathBuf, sync::Arc, time::Duration};

use hubbub_base::datadir::make_private;
use hubbub_jobs::{JobError, Runner};
use hubbub_protocol::shard::ShardId;
use hubbub_search::{Searcher, Settings, StoreSource, remove_index};
use parking_lot::Mutex;
use tokio::{sync::OnceCell, time::Instant};

use super::{
    SearchService, Spread,
    partitions::{Nodes, PARTITIONS, RecentNodes, shards_of},
};

/// How often the set of live nodes is checked.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// The kind of job that keeps the index. The index reads the logs itself, since it stores its own positions.
const KIND: &str = "search_index";

/// The index of a serving node.
#[derive(Debug)]
pub struct Indexing {
    search: Arc<SearchService>,
    folder: PathBuf,
    searcher: OnceCell<Searcher>,
    recent: Mutex<RecentNodes>,
}

impl Indexing {
    /// Registers the upkeep of the index in `folder`, which may be missing. Where search is off, it only removes an
    /// index that was left there: nobody would erase deleted words from it.
    pub fn register(search: &Arc<SearchService>, folder: PathBuf, runner: &mut Runner) -> Arc<Self> {
        let indexing =
            Arc::new(Self { search: search.clone(), folder, searcher: OnceCell::new(), recent: Mutex::default() });
        runner.repeat(KIND, &indexing, Self::round);
        indexing
    }

    pub async fn round(self: Arc<Self>) -> Result<Duration, JobError> {
        let (search, folder) = (&self.search, self.folder.clone());
        if !search.enabled {
            if let Ok(Err(error)) = tokio::task::spawn_blocking(move || remove_index(&folder)).await {
                tracing::warn!(%error, "search is off, but its index cannot be removed: delete `search` in the data directory");
            }
            return Ok(Duration::MAX);
        }
        let open = async || {
            // The index holds message content. If its mode cannot be changed, it is used anyway.
            let _ = make_private(&folder);
            let source = Arc::new(StoreSource(search.hub.store().clone()));
            Searcher::open(Settings::in_folder(folder), source, search.placement.shard_bits()).await
        };
        let searcher = self.searcher.get_or_init(open).await;
        let live = search.placement.live_peers();
        let nodes = live.iter().copied().chain([search.placement.this_node()]);
        let nodes = self.recent.lock().update(nodes, Instant::now());
        search.place(searcher, nodes).await;
        // Set once, which makes the index available to searches.
        let _ = search.searcher.set(searcher.clone());
        let status = search.status();
        search.hub.jobs().meter(KIND).set_lag(status.behind, search.hub.now());
        status.failure.map_or(Ok(POLL_INTERVAL), |failure| Err(JobError::transient(failure)))
    }

    /// Commits and closes the index.
    pub async fn close(&self) {
        if let Some(searcher) = self.searcher.get() {
            searcher.close().await;
        }
    }
}

impl SearchService {
    /// Makes `searcher` follow this node's partitions, given the current nodes.
    async fn place(&self, searcher: &Searcher, nodes: Nodes) {
        let (me, bits) = (self.placement.this_node(), self.placement.shard_bits());
        let mine = |partition: &u32| nodes.holders(*partition).contains(&me);
        let mut here: BTreeSet<u32> = (0..PARTITIONS).filter(mine).collect();
        let given_up: Vec<u32> = self.spread.read().here.difference(&here).copied().collect();
        for partition in given_up {
            if !self.is_searched_by_all(partition, &nodes).await {
                here.insert(partition);
            }
        }
        // Stop offering a partition to other nodes before dropping it.
        self.spread.write().here.retain(|partition| here.contains(partition));
        searcher.follow(here.iter().flat_map(|partition| shards_of(*partition, bits)).map(ShardId));
        *self.spread.write() = Spread { nodes, here };
    }
}
