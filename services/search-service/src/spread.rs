//! Queries the searching nodes concurrently, and merges their results.
//!
//! # Failure
//!
//! If a node times out or lags, the partition's other holder is tried. If that fails too, the response is marked as
//! incomplete and says what is missing.

use std::{collections::BTreeMap, time::Duration};

use futures_util::future::join_all;
use hubbub_protocol::{
    error::Refusal,
    ids::NodeId,
    peer::{Class, Envelope, PeerMessage, Rejection, Stream},
    shard::ShardId,
    time::Timestamp,
};
use hubbub_search::{Found, Request, Scope, SearchError, Searcher};
use tokio::time::Instant;

use super::{
    SearchService, Spread, busy, not_ready,
    partitions::{Nodes, PARTITIONS, shards_of},
    wire::{
        FoundInPartitions, GetPartitionStatus, GetWords, PartitionStatus, SearchPartitions, SearchWithAliases,
        Words,
    },
};

/// The timeout for one node, whose own search takes at most 0.4 s.
const NODE_TIMEOUT: Duration = Duration::from_millis(500);
/// No further node is tried after this time.
const FAILOVER_TIMEOUT: Duration = Duration::from_millis(600);
/// The largest backlog of events that counts as up to date: one second's worth on a busy node.
const BEHIND_MAX: u64 = 1_000;
/// The attempts for a partition: the holder's rank, and whether a lagging result is accepted.
const TRIES: [(usize, bool); 6] = [(0, false), (1, false), (2, false), (0, true), (1, true), (2, true)];
/// A separate connection, so that room traffic never queues behind search results.
const STREAM: Stream = Class::Bulk.stream_for(0);

impl SearchService {
    /// Searches on all nodes.
    ///
    /// # Errors
    /// `busy`, `unavailable`.
    pub(super) async fn find(&self, request: Request) -> Result<Found, Refusal> {
        let spread = self.spread.read().clone();
        if spread.nodes.recent.len() < 2 {
            return self.searcher()?.search(request).await.map_err(|error| refused(&error));
        }
        let (order, limit, until) = (request.query.order(), request.limit, Instant::now() + FAILOVER_TIMEOUT);
        let (me, peers) = (self.placement.this_node(), self.placement.live_peers());
        let mut open: Vec<u32> = (0..PARTITIONS).collect();
        let mut parts = Vec::new();
        for (rank, although_behind) in TRIES {
            if open.is_empty() || Instant::now() > until {
                break;
            }
            let mut requests = BTreeMap::<NodeId, Vec<u32>>::new();
            for partition in &open {
                if let Some(node) = self.by_preference(*partition, &spread).get(rank)
                    && (*node == me || peers.contains(node))
                {
                    requests.entry(*node).or_default().push(*partition);
                }
            }
            let requests = requests.into_iter().map(|(node, partitions)| {
                let request = request.clone();
                self.query_node(node, SearchPartitions { partitions, request, although_behind })
            });
            for (partitions, found) in join_all(requests.collect::<Vec<_>>()).await {
                if let Some(found) = found {
                    open.retain(|partition| !partitions.contains(partition));
                    parts.push(found);
                }
            }
        }
        if parts.is_empty() {
            return Err(not_ready());
        }
        let mut found = Found::merge(parts, order, limit);
        found.complete &= open.is_empty();
        let bits = self.placement.shard_bits();
        let missing = open.into_iter().flat_map(|partition| shards_of(partition, bits)).map(ShardId);
        found.indexed_through.extend(missing.map(|shard| (shard, Timestamp(0))));
        Ok(found)
    }

    /// The nodes that search a partition, this one first, even if it only keeps the partition for its new holders.
    fn by_preference(&self, partition: u32, spread: &Spread) -> Vec<NodeId> {
        let me = self.placement.this_node();
        let others = spread.nodes.holders(partition).into_iter().filter(|node| *node != me);
        spread.here.contains(&partition).then_some(me).into_iter().chain(others).collect()
    }

    /// Queries a node; `None` unless it responds for all the requested partitions.
    async fn query_node(&self, node: NodeId, question: SearchPartitions) -> (Vec<u32>, Option<Found>) {
        let partitions = question.partitions.clone();
        let found = if node == self.placement.this_node() {
            self.search_partitions(question).await
        } else {
            self.query_peer(node, question).await.and_then(|answer| answer.found)
        };
        (partitions, found)
    }

    async fn query_peer(&self, node: NodeId, mut search: SearchPartitions) -> Option<FoundInPartitions> {
        let aliases = std::mem::take(&mut search.request.query.aliases);
        if aliases.is_empty() {
            return self.request(node, &search).await;
        }
        let (question, begun) = (SearchWithAliases { search, aliases }, Instant::now());
        match self.request(node, &question).await {
            // A node of an earlier release refuses that at once, and has no mentions in its index anyway.
            None if begun.elapsed() < NODE_TIMEOUT / 2 => self.request(node, &question.search).await,
            answer => answer,
        }
    }

    async fn request<A: PeerMessage>(&self, node: NodeId, question: &impl PeerMessage) -> Option<A> {
        let envelope = Envelope::pack(self.placement.map_version(), question);
        let envelope =
            envelope.inspect_err(|error| tracing::warn!(%error, "a search is too large to be sent")).ok()?;
        match self.bus.request(node, STREAM, envelope, NODE_TIMEOUT).await {
            Ok(answer) => answer.open::<A>().ok(),
            Err(error) => {
                tracing::debug!(node.id = %node, %error, "a node did not answer a search");
                None
            }
        }
    }

    /// Completions of a prefix, from all nodes.
    pub(super) async fn words(&self, beginning: &str, scope: Scope, limit: usize) -> Result<Vec<String>, Refusal> {
        let mut words =
            self.searcher()?.completions(beginning, scope.clone(), limit).await.map_err(|e| refused(&e))?;
        let peers = self.placement.live_peers();
        let limit_there = u32::try_from(limit).unwrap_or(u32::MAX);
        let question = GetWords { beginning: beginning.to_owned(), scope, limit: limit_there };
        let requests: Vec<_> = peers.iter().map(|node| self.request::<Words>(*node, &question)).collect();
        for more in join_all(requests).await.into_iter().flatten() {
            let new: Vec<String> = more.words.into_iter().filter(|word| !words.contains(word)).collect();
            words.extend(new);
        }
        words.truncate(limit);
        Ok(words)
    }

    /// Whether all holders of a partition have fully indexed it.
    pub(super) async fn is_searched_by_all(&self, partition: u32, nodes: &Nodes) -> bool {
        let requests = nodes.holders(partition).into_iter().map(|node| async move {
            let status = self.request::<PartitionStatus>(node, &GetPartitionStatus { partition }).await;
            status.is_some_and(|status| status.searched)
        });
        join_all(requests.collect::<Vec<_>>()).await.into_iter().all(|searched| searched)
    }

    /// Searches local partitions; `None` if one is missing, or if the index lags and the request does not allow that.
    async fn search_partitions(&self, question: SearchPartitions) -> Option<Found> {
        let SearchPartitions { partitions, request, although_behind } = question;
        let searcher = self.searcher.get()?;
        let is_here = partitions.iter().all(|partition| self.spread.read().here.contains(partition));
        if !is_here || !(although_behind || is_up_to_date(searcher)) {
            return None;
        }
        let bits = self.placement.shard_bits();
        let shards = partitions.into_iter().map(|partition| shards_of(partition, bits)).collect();
        let found = searcher.search(Request { shards, ..request }).await;
        found.inspect_err(|error| tracing::debug!(%error, "a local search failed")).ok()
    }

    /// Handles a request from another node.
    pub async fn take_request(&self, envelope: &Envelope) -> Result<Envelope, Rejection> {
        let version = self.placement.map_version();
        let packed = match envelope.kind {
            SearchPartitions::KIND => {
                let found = self.search_partitions(envelope.open()?).await;
                Envelope::pack(version, &FoundInPartitions { found })
            }
            SearchWithAliases::KIND => {
                let SearchWithAliases { mut search, aliases } = envelope.open()?;
                search.request.query.aliases = aliases;
                let found = self.search_partitions(search).await;
                Envelope::pack(version, &FoundInPartitions { found })
            }
            GetWords::KIND => {
                let GetWords { beginning, scope, limit } = envelope.open()?;
                let searcher = self.searcher.get().ok_or(Rejection::Busy { retry_after_ms: 1_000 })?;
                let limit = usize::try_from(limit).unwrap_or(usize::MAX);
                let words = searcher.completions(&beginning, scope, limit).await.unwrap_or_default();
                Envelope::pack(version, &Words { words })
            }
            GetPartitionStatus::KIND => {
                let GetPartitionStatus { partition } = envelope.open()?;
                let is_here = self.spread.read().here.contains(&partition);
                let searched = is_here && self.searcher.get().is_some_and(is_up_to_date);
                Envelope::pack(version, &PartitionStatus { searched })
            }
            _ => return Err(Rejection::UnknownKind),
        };
        packed.map_err(|_| Rejection::Malformed)
    }
}

fn is_up_to_date(searcher: &Searcher) -> bool {
    searcher.status().behind <= BEHIND_MAX
}

fn refused(error: &SearchError) -> Refusal {
    match error {
        SearchError::Busy => busy(),
        SearchError::Unavailable(why) => {
            tracing::warn!(error = why, "a search failed");
            not_ready()
        }
    }
}
