//! [`RetentionStore`] in memory.

use std::{collections::BTreeMap, ops::Bound};

use async_trait::async_trait;
use hubbub_protocol::{
    event::EventKind,
    ids::{RoomId, Seq, ShardSeq, UserId},
    shard::ShardId,
};

use super::MemStore;
use crate::{
    error::StoreError,
    retention::{Amount, FileUsage, RetentionStore},
    sql::events::body_of,
};

fn summed<K: Ord>(all: impl Iterator<Item = (K, u64, u64)>) -> Vec<(K, Amount)> {
    let mut sums = BTreeMap::<K, Amount>::new();
    for (key, count, bytes) in all {
        let sum = sums.entry(key).or_default();
        (sum.count, sum.bytes) = (sum.count + count, sum.bytes + bytes);
    }
    sums.into_iter().collect()
}

#[async_trait]
impl RetentionStore for MemStore {
    async fn remove_events(&self, room: RoomId, to: Seq, limit: usize) -> Result<bool, StoreError> {
        let state = &mut *self.write("old events").await?;
        let until = state.log.rooms.get_mut(&room).map_or(to, |log| log.remove_oldest(to, limit));
        let stays = |of: RoomId, seq: Seq| of != room || seq > until;
        let later = state.log.rooms.get(&room).map(|log| log.texts_after_cut(until)).unwrap_or_default();
        state.log.feeds.retain(|_, (of, seq)| stays(*of, *seq));
        state.metadata.files.uses.retain(|(_, of, seq), _| stays(*of, *seq));
        state.metadata.notifications.retain(|(of, seq, ..), _| stays(*of, *seq));
        state.metadata.mentions.retain(|(of, seq, _)| stays(*of, *seq) && (*of != room || !later.contains(seq)));
        state.metadata.saved.retain(|(_, of, seq), _| stays(*of, *seq));
        Ok(until == to)
    }

    async fn texts_after_cut(&self, room: RoomId, to: Seq, limit: usize) -> Result<Vec<Seq>, StoreError> {
        let log = &self.read("old events").await?.log;
        Ok(log.rooms.get(&room).into_iter().flat_map(|log| log.texts_after_cut(to)).take(limit).collect())
    }

    async fn log_usage(
        &self,
        shard: ShardId,
        after: ShardSeq,
        until: ShardSeq,
    ) -> Result<Vec<(RoomId, UserId, Amount)>, StoreError> {
        let log = &self.read("sizes").await?.log;
        let places = log.feeds.range((Bound::Excluded((shard, after)), Bound::Included((shard, until.max(after)))));
        let events = places.filter_map(|(_, (room, seq))| log.rooms.get(room)?.get(*seq));
        let sizes = events.map(|event| {
            (
                (event.room, event.by),
                u64::from(event.kind == EventKind::MessageCreated),
                body_of(&event.push).len() as u64,
            )
        });
        Ok(summed(sizes).into_iter().map(|((room, by), amount)| (room, by, amount)).collect())
    }

    async fn file_usage(&self) -> Result<FileUsage, StoreError> {
        let files = &self.read("sizes").await?.metadata.files;
        let stored = files.files.values().filter(|file| file.sha256.is_some());
        Ok(FileUsage {
            by_room: summed(files.uses.values().map(|used| (used.room, 1, used.size))),
            by_owner: summed(stored.map(|file| (file.owner, 1, file.attachment.size))),
        })
    }

    async fn size(&self) -> Result<u64, StoreError> {
        Ok(0)
    }
}
