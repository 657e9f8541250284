//! Keeps the index of a node up to date while the node serves.
//!
//! # Order of effects
//!
//! open → follow the partitions that are this node's → search. A partition that becomes another node's is searched here until
//! all who take it over have its messages. When the node stops, what was read is put on disk, and then the store may close.

use std::{collections::BTreeSet, path::PathBuf, sync::Arc, time::Duration};

use hubbub_base::datadir::make_private;
use hubbub_jobs::{JobError, Runner};
use hubbub_protocol::{ids::NodeId, shard::ShardId};
use hubbub_search::{Searcher, Settings, StoreSource, remove_index};
use parking_lot::Mutex;
use tokio::{sync::OnceCell, time::Instant};

use super::{
    SearchService, Spread,
    partitions::{PARTITIONS, RecentNodes, holders, shards_of},
};

/// How often the node looks which others there are.
const LOOK_EVERY: Duration = Duration::from_secs(2);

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
            // It holds what people write. Where its mode cannot be changed it is used as it is.
            let _ = make_private(&folder);
            let source = Arc::new(StoreSource(search.hub.store().clone()));
            Searcher::open(Settings::in_folder(folder), source, search.placement.shard_bits()).await
        };
        let searcher = self.searcher.get_or_init(open).await;
        let live = search.placement.live_peers();
        let nodes = live.iter().copied().chain([search.placement.this_node()]);
        let nodes = self.recent.lock().update(nodes, Instant::now());
        search.place(searcher, nodes).await;
        // Set once; from now on it is searched.
        let _ = search.searcher.set(searcher.clone());
        let status = search.status();
        search.hub.jobs().meter(KIND).set_lag(status.behind, search.hub.now());
        status.failure.map_or(Ok(LOOK_EVERY), |failure| Err(JobError::transient(failure)))
    }

    /// Puts what was read on disk.
    pub async fn close(&self) {
        if let Some(searcher) = self.searcher.get() {
            searcher.close().await;
        }
    }
}

impl SearchService {
    /// Has `searcher` follow what this node is to search, now that these nodes are there.
    async fn place(&self, searcher: &Searcher, nodes: Vec<NodeId>) {
        let (me, bits) = (self.placement.this_node(), self.placement.shard_bits());
        let mine = |partition: &u32| holders(*partition, &nodes).contains(&me);
        let mut here: BTreeSet<u32> = (0..PARTITIONS).filter(mine).collect();
        let given_up: Vec<u32> = self.spread.read().here.difference(&here).copied().collect();
        for partition in given_up {
            if !self.is_searched_by_all(partition, &nodes).await {
                here.insert(partition);
            }
        }
        // What is given up is no longer promised to others before it is gone.
        self.spread.write().here.retain(|partition| here.contains(partition));
        searcher.follow(here.iter().flat_map(|partition| shards_of(*partition, bits)).map(ShardId));
        *self.spread.write() = Spread { nodes, here };
    }
}
