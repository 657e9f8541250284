//! Reads new events from the logs and works out how they change messages.
//!
//! A round reads in small steps spread over the time until the next round, so that the runtime and the store see a
//! trickle instead of a burst. The longer the backlog, the shorter the pauses; there are none while a search waits.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use futures_util::future::try_join_all;
use hubbub_protocol::{
    ids::{RoomId, Seq, ShardSeq, UserId},
    shard::ShardId,
};
use hubbub_storage::{
    StoreError,
    feed::{FeedPage, Watermark},
};

use super::{Shards, changes::Changed, follower::Follower, people::NAMES_BATCH};
use crate::{analysis::person_of, document::Key};

/// Maximum events read, or messages reread, in one step: about a millisecond of work for the runtime.
const STEP_MAX: usize = 250;
/// Maximum shards per step. They are read concurrently while a search waits.
const FEEDS_MAX: usize = 16;
/// Shards read concurrently while no search waits, which leaves store connections for other work.
const IDLE_FEEDS_MAX: usize = 2;
/// Maximum events per round, so that a search never waits for a long log to be read.
const ROUND_MAX: usize = 5_000;
/// The longest pause per event read.
const PAUSE_PER_EVENT_MAX: Duration = Duration::from_micros(250);
/// Shorter pauses are skipped: they are below the timer's resolution.
const PAUSE_MIN: Duration = Duration::from_millis(1);

/// Groups shards, given with their counts of new events, so that each group has at most [`STEP_MAX`] events or is a
/// single shard.
fn steps(behind: &[(u64, ShardId)]) -> Vec<Vec<ShardId>> {
    let (mut steps, mut events) = (Vec::<Vec<ShardId>>::new(), 0);
    for (new, shard) in behind {
        events += new;
        match steps.last_mut() {
            Some(step) if events <= STEP_MAX as u64 && step.len() < FEEDS_MAX => step.push(*shard),
            _ => {
                steps.push(vec![*shard]);
                events = *new;
            }
        }
    }
    steps
}

/// The pause per event that spreads `backlog` events over three quarters of `interval`.
fn pause_per_event(interval: Duration, backlog: u64) -> Duration {
    (interval * 3 / 4 / u32::try_from(backlog.max(1)).unwrap_or(u32::MAX)).min(PAUSE_PER_EVENT_MAX)
}

impl Follower {
    /// Reads what is new; returns whether there is more.
    pub(super) async fn read_logs(&self) -> Result<bool, StoreError> {
        let has_more = self.read_feeds().await?;
        let has_more = self.read_titles().await? || has_more;
        self.read_queued_names().await?;
        Ok(has_more)
    }

    /// Rereads messages whose threads were renamed or deleted; returns whether there are more.
    pub(super) async fn read_titles(&self) -> Result<bool, StoreError> {
        let renamed = Vec::from_iter(std::mem::take(&mut *self.renamed.lock()));
        if !renamed.is_empty() {
            let begun = self.beginnings(&renamed).await.inspect_err(|_| self.renamed.lock().extend(&renamed))?;
            self.stale.lock().extend(begun);
        }
        let keys: BTreeSet<Key> = {
            let (shards, stale) = (self.shards.lock(), self.stale.lock());
            let ready = stale.iter().filter(|(key, head)| shards.has_read(self.bits.shard_of(key.0), **head));
            ready.map(|(key, _)| *key).take(STEP_MAX).collect()
        };
        if keys.is_empty() || self.is_full() {
            return Ok(false);
        }
        let changes = self.reread(keys.clone()).await?;
        self.put(&self.shards.lock(), changes);
        self.stale.lock().retain(|key, _| !keys.contains(key));
        Ok(keys.len() == STEP_MAX)
    }

    /// The parent messages of those `rooms` that are threads, each with the current head of its shard.
    async fn beginnings(&self, rooms: &[RoomId]) -> Result<Vec<(Key, ShardSeq)>, StoreError> {
        let parents = self.store.rooms(rooms).await?.into_iter().filter_map(|room| room.parent);
        let keys: Vec<Key> = parents.filter(|at| at.seq > Seq(0)).map(|at| (at.room, at.seq)).collect();
        let shards: BTreeSet<ShardId> = keys.iter().map(|key| self.bits.shard_of(key.0)).collect();
        let heads = BTreeMap::from_iter(self.store.heads(&Vec::from_iter(shards)).await?);
        Ok(keys.into_iter().filter_map(|key| Some((key, *heads.get(&self.bits.shard_of(key.0))?))).collect())
    }

    async fn read_feeds(&self) -> Result<bool, StoreError> {
        let ids = self.shards.lock().ids();
        if ids.is_empty() {
            return Ok(false);
        }
        let heads = self.store.heads(&ids).await?;
        let restored = self.shards.lock().heads(&heads);
        for shard in restored {
            self.read_again(shard);
        }
        let behind = self.shards.lock().behind();
        let rest = pause_per_event(self.round_interval(), behind.iter().map(|(events, _)| events).sum());
        let mut left = ROUND_MAX;
        for shards in steps(&behind) {
            loop {
                if left == 0 || self.is_full() {
                    return Ok(true);
                }
                let (read, is_all) = self.read_shards(&shards).await?;
                left = left.saturating_sub(read.max(1));
                let rest = rest * u32::try_from(read).unwrap_or(0);
                if rest >= PAUSE_MIN {
                    let _ = tokio::time::timeout(rest, self.rounds.urgent()).await;
                }
                if is_all {
                    break;
                }
            }
        }
        Ok(false)
    }

    /// Forgets a shard whose log no longer matches what was read, because it was restored from a backup.
    fn read_again(&self, shard: ShardId) {
        tracing::info!(shard = %shard, "a shard's log no longer matches the index; reindexing it");
        let mut shards = self.shards.lock();
        shards.forget(shard);
        Arc::make_mut(&mut self.view.lock().tail).forget(shard, self.bits);
    }

    /// Reads the next events of some shards; returns how many, and whether there are no more.
    async fn read_shards(&self, ids: &[ShardId]) -> Result<(usize, bool), StoreError> {
        let reads: Vec<(ShardId, Option<Watermark>)> = {
            let shards = self.shards.lock();
            ids.iter().filter_map(|id| Some((*id, shards.read(*id)?))).collect()
        };
        let mut feeds = Vec::with_capacity(reads.len());
        for some in reads.chunks(if self.rounds.is_urgent() { FEEDS_MAX } else { IDLE_FEEDS_MAX }) {
            let some = some.iter().map(|(id, read)| self.store.feed(*id, *read, STEP_MAX));
            feeds.extend(try_join_all(some).await?);
        }
        let (mut count, mut is_all, mut new, mut ends) = (0, true, Vec::new(), Vec::new());
        for ((id, read), page) in reads.into_iter().zip(feeds) {
            let FeedPage::Events(events) = page else {
                self.read_again(id);
                is_all = false;
                continue;
            };
            self.shards.lock().checked(id);
            count += events.len();
            is_all &= events.len() < STEP_MAX;
            if let Some(last) = events.last() {
                ends.push((id, read, Watermark::of(last)));
                new.extend(events);
            }
        }
        if new.is_empty() {
            return Ok((count, is_all));
        }
        let (mut changes, renamed) = self.changes(new).await?;
        renamed.into_iter().for_each(|room| self.renamed(room));
        let mut shards = self.shards.lock();
        for (id, read, end) in ends {
            // The shard may no longer be followed by now.
            if shards.read(id) == Some(read) {
                shards.advance(id, end);
            } else {
                changes.retain(|change| self.bits.shard_of(change.key.0) != id);
            }
        }
        self.put(&shards, changes);
        Ok((count, is_all))
    }

    /// Makes the current state of these messages searchable, skipping shards that this node does not follow.
    fn put(&self, shards: &Shards, changes: Vec<Changed>) {
        let tokens = changes.iter().filter_map(|change| change.document.as_ref()).flat_map(|it| &it.tokens);
        self.people.lock().mentioned(tokens.filter_map(|token| person_of(&token.word)));
        let mut view = self.view.lock();
        let tail = Arc::make_mut(&mut view.tail);
        for change in changes {
            let shard = self.bits.shard_of(change.key.0);
            if shards.read(shard).is_some() {
                tail.put(change.key, change.document, change.replaces || shards.has_dropped(shard));
            }
        }
    }
}

impl Follower {
    /// Reads the names queued for lookup.
    pub(super) async fn read_queued_names(&self) -> Result<(), StoreError> {
        let pending = Vec::from_iter(std::mem::take(&mut self.people.lock().pending));
        for people in pending.chunks(NAMES_BATCH) {
            self.read_names(people).await.inspect_err(|_| self.people.lock().pending.extend(&pending))?;
        }
        Ok(())
    }

    pub(super) async fn read_names(&self, people: &[UserId]) -> Result<(), StoreError> {
        let users = self.store.users(people).await?;
        let mut known = self.people.lock();
        users.into_iter().for_each(|user| known.put(user.id, [user.name, user.display]));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn step_has_few_events_or_one_shard() {
        let behind: Vec<(u64, ShardId)> = [1, 100, 140, 200, 9_000].into_iter().zip((0..).map(ShardId)).collect();
        assert_eq!(steps(&behind).iter().map(Vec::len).collect::<Vec<_>>(), [3, 1, 1]);
        let quiet: Vec<(u64, ShardId)> = (0..20).map(|shard| (1, ShardId(shard))).collect();
        assert_eq!(steps(&quiet).iter().map(Vec::len).collect::<Vec<_>>(), [FEEDS_MAX, 4]);
    }

    #[test]
    fn pauses_total_less_than_round_interval() {
        let interval = Duration::from_secs(2);
        for backlog in [0, 1, 8_000, 100_000, 20_000_000] {
            assert!(pause_per_event(interval, backlog.into()) * backlog < interval, "{backlog}");
        }
        assert!(pause_per_event(interval, 8_000) * 8_000 > interval / 2, "a busy node reads evenly");
    }
}
