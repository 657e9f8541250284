//! Keeps the index of a node up to date while the node serves.
//!
//! # Order of effects
//!
//! open → follow the partitions that are this node's → search. A partition that becomes another node's is searched here until
//! all who take it over have its messages. When the node stops, what was read is put on disk, and then the store may close.

use std::{collections::BTreeSet, path::PathBuf, sync::Arc, time::Duration};

use hubbub_protocol::{ids::NodeId, shard::ShardId};
use hubbub_search::{Searcher, Settings, remove_index};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::{
    SearchService, Spread,
    partitions::{PARTITIONS, RecentNodes, holders, shards_of},
};
use crate::datadir::make_private;

/// How often the node looks which others there are.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// Opens the index in `folder`, which may be missing, and keeps it up to date until `stopping`. Where search is off, it
/// only removes an index that was left there: nobody would erase deleted words from it.
pub async fn follow(search: Arc<SearchService>, folder: PathBuf, stopping: CancellationToken) {
    if !search.enabled {
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || remove_index(&folder)).await {
            tracing::warn!(%error, "search is off, but its index cannot be removed: delete `search` in the data directory");
        }
        return;
    }
    // It holds what people write. Where its rights cannot be changed it is used as it is.
    let _ = make_private(&folder);
    let (store, bits) = (search.hub.store().clone(), search.placement.shard_bits());
    let searcher = Searcher::open(Settings::in_folder(folder), store, bits).await;
    let mut recent = RecentNodes::default();
    loop {
        let live = search.placement.live_peers();
        let nodes = live.iter().copied().chain([search.placement.this_node()]);
        search.place(&searcher, recent.update(nodes, Instant::now())).await;
        // Set once; from now on it is searched.
        let _ = search.searcher.set(searcher.clone());
        tokio::select! {
            () = tokio::time::sleep(LOOK_EVERY) => {}
            () = stopping.cancelled() => break,
        }
    }
    searcher.close().await;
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
