//! Follows the logs of the shards that this node owns.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    error::Refusal,
    ids::{ShardSeq, UserId},
    rest::NotificationSettings,
    shard::ShardId,
    time::Timestamp,
};
use hubbub_storage::feed;
use tokio::time::Instant;

use super::{batch::Batch, dependencies::Dependencies, keywords::Keywords};
use crate::{answer::OrUnavailable, env::Env};

/// Events read from one shard at a time, and about as many as are decided together.
const PAGE: usize = 500;
/// How often positions are stored when no decision is. After a crash, events that decide nothing are read again.
const SAVE_EVERY: Duration = Duration::from_secs(30);
/// Settings are read again from this long before the last read, for nodes whose clocks are behind.
const SETTINGS_OVERLAP_MS: i64 = 60_000;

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
    keywords_of: HashMap<UserId, Vec<String>>,
    keywords: Arc<Keywords>,
    keywords_read_at: Option<Timestamp>,
}

impl Follower {
    /// Finds out which shards this node owns, and which of them have events to decide.
    pub(super) async fn check_shards(&mut self, env: &Env) -> Result<(), Refusal> {
        let placement = &env.ports.placement;
        let all = (0..placement.shard_bits().count()).map(ShardId);
        let owned: Vec<ShardId> =
            all.filter(|shard| placement.ownership(*shard).owner == env.this_node()).collect();
        if !self.positions.keys().eq(&owned) {
            let stored = env.store.notification_positions().await.or_unavailable()?;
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

    async fn read_keywords(&mut self, env: &Env) -> Result<(), Refusal> {
        let (now, mut changed) = (env.now(), false);
        let since =
            self.keywords_read_at.map_or(Timestamp(i64::MIN), |at| at.min(now).plus_ms(-SETTINGS_OVERLAP_MS));
        for (user, NotificationSettings { keywords, .. }) in
            env.store.notification_settings_since(since).await.or_unavailable()?
        {
            changed |= self.keywords_of.get(&user).map_or(!keywords.is_empty(), |known| *known != keywords);
            if keywords.is_empty() {
                self.keywords_of.remove(&user)
            } else {
                self.keywords_of.insert(user, keywords)
            };
        }
        self.keywords_read_at = Some(now);
        if changed {
            let all = self.keywords_of.clone();
            let built = tokio::task::spawn_blocking(move || Keywords::new(&all)).await;
            self.keywords = Arc::new(built.or_unavailable()?);
        }
        Ok(())
    }

    /// Decides the next page of every shard that is behind.
    pub(super) async fn round(&mut self, deps: &Dependencies) -> Result<(), Refusal> {
        let mut shards = std::mem::take(&mut self.behind).into_iter().peekable();
        while shards.peek().is_some() {
            let (mut events, mut reached) = (Vec::new(), BTreeMap::new());
            while let Some(shard) = shards.next_if(|_| events.len() < PAGE) {
                let Some(position) = self.positions.get(&shard) else { continue };
                let page = deps.env.store.feed(shard, *position, PAGE).await.or_unavailable()?;
                reached.extend(page.last().map(|last| (shard, last.shard_seq)));
                self.behind.extend((page.len() == PAGE).then_some(shard));
                events.extend(page);
            }
            if events.is_empty() {
                continue;
            }
            self.read_keywords(&deps.env).await?;
            let mut batch = Batch::new(deps, &self.keywords);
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
