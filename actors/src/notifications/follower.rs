//! Follows the logs of the shards that this node owns.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use hubbub_protocol::{error::Refusal, ids::ShardSeq, shard::ShardId};
use hubbub_storage::feed;
use tokio::time::Instant;

use super::{batch::Batch, dependencies::Dependencies};
use crate::answer::{OrUnavailable, busy};

/// Events read from one shard at a time, and about as many as are decided together.
const PAGE: usize = 500;
/// How often positions are stored when no decision is. After a crash, events that decide nothing are read again.
const SAVE_EVERY: Duration = Duration::from_secs(30);

/// What is remembered between rounds.
#[derive(Debug, Default)]
pub(super) struct Follower {
    /// How far each of the shards that this node owns is decided.
    pub(super) positions: BTreeMap<ShardId, ShardSeq>,
    /// Those that are ahead of the store.
    unsaved: BTreeMap<ShardId, ShardSeq>,
    saved_at: Option<Instant>,
    /// The shards to read next.
    pub(super) behind: BTreeSet<ShardId>,
}

impl Follower {
    /// Finds out which shards this node owns, and which of them have events to decide.
    pub(super) async fn check_shards(&mut self, deps: &Dependencies) -> Result<(), Refusal> {
        let (env, placement) = (&deps.env, &deps.env.ports.placement);
        let all = (0..placement.shard_bits().count()).map(ShardId);
        let owned: Vec<ShardId> =
            all.filter(|shard| placement.ownership(*shard).owner == env.this_node()).collect();
        if !self.positions.keys().eq(&owned) {
            let stored = env.store.notification_positions().await.or_unavailable()?;
            // Read second, so that it has every event that the positions have passed.
            let mut deferred = env.store.deferred_events().await.or_unavailable()?;
            let is_owned = |room| owned.binary_search(&env.shard_of(room)).is_ok();
            deferred
                .retain(|event| is_owned(event.room) && !self.positions.contains_key(&env.shard_of(event.room)));
            deps.backlog.retain_rooms(is_owned);
            deps.backlog.extend(deferred);
            let position =
                |shard: &ShardId| stored.get(shard).max(self.positions.get(shard)).copied().unwrap_or_default();
            self.positions = owned.iter().map(|shard| (*shard, position(shard))).collect();
        }
        let heads = feed::heads(&*env.store, &owned).await.or_unavailable()?;
        self.behind = heads
            .into_iter()
            .filter(|(shard, head)| self.positions.get(shard) < Some(head))
            .map(|(shard, _)| shard)
            .collect();
        Ok(())
    }

    /// Decides the next page of every shard that is behind.
    pub(super) async fn round(&mut self, deps: &Dependencies) -> Result<(), Refusal> {
        if deps.backlog.is_full() {
            return Err(busy());
        }
        let mut shards = std::mem::take(&mut self.behind).into_iter().peekable();
        while shards.peek().is_some() {
            let (mut events, mut reached) = (Vec::new(), BTreeMap::new());
            while let Some(shard) = shards.next_if(|_| events.len() < PAGE) {
                let Some(position) = self.positions.get(&shard) else { continue };
                let page = match deps.recent.take(shard, *position) {
                    Some(events) => events,
                    None => deps.env.store.feed(shard, *position, PAGE).await.or_unavailable()?,
                };
                reached.extend(page.last().map(|last| (shard, last.shard_seq)));
                self.behind.extend((page.len() == PAGE).then_some(shard));
                events.extend(page);
            }
            if events.is_empty() {
                continue;
            }
            let keywords = deps.keywords.lock().await.current(&deps.env).await?;
            let mut batch = Batch::new(deps, &keywords);
            batch.decide(&events).await?;
            let unsaved = self.unsaved.iter().chain(&reached).map(|(shard, seq)| (*shard, *seq)).collect();
            let is_due = self.saved_at.get_or_insert_with(Instant::now).elapsed() >= SAVE_EVERY;
            if batch.has_stored || is_due || !batch.is_empty() {
                batch.store(unsaved).await?;
                (self.unsaved, self.saved_at) = (BTreeMap::new(), Some(Instant::now()));
            } else {
                self.unsaved = unsaved;
            }
            self.positions.extend(reached);
        }
        Ok(())
    }
}
