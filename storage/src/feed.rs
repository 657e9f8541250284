//! Reads the feed of a shard from where a follower left off.
//!
//! A follower, such as search, stores a [`Watermark`] for each shard together with the results of its work. After a crash it
//! calls [`read`] with that watermark, so it neither misses an event nor handles one twice.
//!
//! # Failure
//!
//! A restore from a backup can shorten a feed, and new events then reuse its positions. So the last event is read again and
//! compared; if it differs, the follower gets [`FeedPage::Replaced`] and must start over.

use hubbub_protocol::{
    ids::{RoomId, Seq, ShardSeq},
    shard::ShardId,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::{
    error::StoreError,
    log::{LogStore, StoredEvent},
};

/// The last event of a shard that a follower has handled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watermark {
    /// The event's position in the shard's feed.
    pub shard_seq: ShardSeq,
    pub room: RoomId,
    /// Its position in the room.
    pub seq: Seq,
    /// When it happened.
    pub ts: Timestamp,
}

impl Watermark {
    /// The watermark of a follower whose last event is `event`.
    #[must_use]
    pub const fn of(event: &StoredEvent) -> Self {
        Self { shard_seq: event.shard_seq, room: event.room, seq: event.seq, ts: event.ts }
    }
}

/// The result of reading a feed.
#[derive(Debug, PartialEq, Eq)]
pub enum FeedPage {
    /// The events after the watermark, in order. Fewer than were asked for means that the follower has caught up.
    Events(Vec<StoredEvent>),
    /// The feed no longer holds the watermark's event.
    Replaced,
}

/// Up to `limit` events of `shard` after `after`, or from the start without a watermark.
///
/// # Errors
/// [`StoreError::Read`].
pub async fn read(
    store: &(impl LogStore + ?Sized),
    shard: ShardId,
    after: Option<Watermark>,
    limit: usize,
) -> Result<FeedPage, StoreError> {
    let Some(after) = after else { return store.feed(shard, ShardSeq(0), limit).await.map(FeedPage::Events) };
    let before = ShardSeq(after.shard_seq.0.saturating_sub(1));
    let mut events = store.feed(shard, before, limit.saturating_add(1)).await?;
    if events.first().map(Watermark::of) != Some(after) {
        return Ok(FeedPage::Replaced);
    }
    events.remove(0);
    Ok(FeedPage::Events(events))
}

/// The newest position in the feed of each shard, in one query. A follower reads only the shards in which it is behind.
///
/// # Errors
/// [`StoreError::Read`].
pub async fn heads(
    store: &(impl LogStore + ?Sized),
    shards: &[ShardId],
) -> Result<Vec<(ShardId, ShardSeq)>, StoreError> {
    let fences = store.fences(shards).await?;
    Ok(shards.iter().copied().zip(fences.into_iter().map(|(_, head)| head)).collect())
}
