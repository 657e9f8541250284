//! A store that generates its messages on read, so that ten million of them take no space.
//!
//! # Invariants
//! - Message `n` is always the same: it is in room `n % rooms`, at position `n / rooms`.
//! - Messages are added, never removed.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering},
};

use async_trait::async_trait;
use hubbub_protocol::{
    event::{Event, EventBody, MessageContent},
    ids::{RoomId, Seq, ShardSeq, UserId},
    message::MessageState,
    room::RoomKind,
    shard::{ShardBits, ShardId},
    time::Timestamp,
};
use hubbub_search::MessageSource;
use hubbub_storage::{
    MessagePage, StoreError, StoredEvent, Window,
    feed::{FeedPage, Watermark},
    metadata::{Room, User},
};

use crate::texts::Texts;

/// The shard count of a standalone node.
pub(crate) const BITS: ShardBits = ShardBits::new(6);
/// Rooms of the server.
const ROOMS: u64 = 1_000;
/// The reader is in one room out of this many, 200 in all.
const READ_ONE_IN: usize = 5;
/// Number of authors. Coprime with the room count, so everyone writes in every room.
const PEOPLE: u64 = 4_999;
/// The time of the first message, and the interval between messages: ten million span five years.
const START_TIME: Timestamp = Timestamp(1_600_000_000_000);
const STEP_MS: u64 = 15_000;

#[derive(Debug)]
pub(crate) struct EndlessStore {
    texts: Arc<Texts>,
    /// Numbers of the rooms of each shard, in order.
    shards: Vec<Vec<u64>>,
    /// How many messages there are.
    count: AtomicU64,
}

const fn room(number: u64) -> RoomId {
    RoomId::from_raw((number + 1) << 12)
}

impl EndlessStore {
    pub(crate) fn new(texts: Arc<Texts>, messages: u64) -> Self {
        let mut shards = vec![Vec::new(); BITS.count() as usize];
        (0..ROOMS).for_each(|number| shards[BITS.shard_of(room(number)).0 as usize].push(number));
        Self { texts, shards, count: messages.into() }
    }

    pub(crate) fn count(&self) -> u64 {
        self.count.load(Ordering::Acquire)
    }

    /// Adds messages until there are `messages` in total.
    pub(crate) fn grow_to(&self, messages: u64) {
        self.count.fetch_max(messages, Ordering::AcqRel);
    }

    /// The rooms of the user who searches.
    pub(crate) fn rooms_of_reader() -> impl Iterator<Item = RoomId> {
        (0..ROOMS).step_by(READ_ONE_IN).map(room)
    }

    /// Where message `number` is, and its text.
    pub(crate) fn nth(&self, number: u64) -> (RoomId, Seq, String) {
        (room(number % ROOMS), Seq(number / ROOMS + 1), self.texts.text(number))
    }

    fn head(&self, shard: ShardId) -> ShardSeq {
        let Some(rooms) = self.shards.get(shard.0 as usize) else { return ShardSeq(0) };
        let (rounds, rest) = (self.count() / ROOMS, self.count() % ROOMS);
        ShardSeq(rooms.len() as u64 * rounds + rooms.partition_point(|room| *room < rest) as u64)
    }

    /// The event at a position that exists in the shard.
    fn event(&self, shard: ShardId, place: u64) -> StoredEvent {
        let rooms = &self.shards[shard.0 as usize];
        let (round, at) = ((place - 1) / rooms.len() as u64, (place - 1) % rooms.len() as u64);
        let number = round * ROOMS + rooms[at as usize];
        let (room, seq, text) = self.nth(number);
        let (by, ts) =
            (UserId::from_raw(1 + number % PEOPLE), START_TIME.plus_ms((number * STEP_MS).cast_signed()));
        let body = EventBody::MessageCreated(Box::new(MessageContent { text, ..MessageContent::default() }));
        let event = Event { room, seq, ts, by, key: None, body };
        let (kind, push) = (event.body.kind(), event.encode());
        StoredEvent { room, seq, shard_seq: ShardSeq(place), kind, by, ts, push }
    }

    fn feed_of(&self, shard: ShardId, after: ShardSeq, limit: usize) -> Vec<StoredEvent> {
        let last = self.head(shard).0.min(after.0 + limit as u64);
        (after.0 + 1..=last).map(|place| self.event(shard, place)).collect()
    }
}

#[async_trait]
impl MessageSource for EndlessStore {
    async fn heads(&self, shards: &[ShardId]) -> Result<Vec<(ShardId, ShardSeq)>, StoreError> {
        Ok(shards.iter().map(|shard| (*shard, self.head(*shard))).collect())
    }

    async fn feed(&self, shard: ShardId, after: Option<Watermark>, limit: usize) -> Result<FeedPage, StoreError> {
        Ok(FeedPage::Events(self.feed_of(shard, after.map_or(ShardSeq(0), |after| after.shard_seq), limit)))
    }

    async fn message(&self, _: RoomId, _: Seq) -> Result<Option<MessageState>, StoreError> {
        Err(never_reread())
    }

    async fn messages(&self, _: RoomId, _: Window, _: usize) -> Result<MessagePage, StoreError> {
        Err(never_reread())
    }

    async fn rooms(&self, ids: &[RoomId]) -> Result<Vec<Room>, StoreError> {
        Ok(ids.iter().map(|id| Room::new(*id, None, RoomKind::Text, id.to_string(), START_TIME)).collect())
    }

    async fn users(&self, _: &[UserId]) -> Result<Vec<User>, StoreError> {
        Ok(Vec::new())
    }
}

/// Search rereads only messages that have changed.
fn never_reread() -> StoreError {
    StoreError::Read { what: "messages", source: "generated messages never change".into() }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn generated_messages_are_unique_and_stable() {
        let store =
            EndlessStore::new(Arc::new(Texts::of(vec!["high tides at noon".into()]).expect("words")), 2_345);
        let feeds = |after| -> Vec<StoredEvent> {
            (0..BITS.count()).flat_map(|shard| store.feed_of(ShardId(shard), ShardSeq(after), 1_000_000)).collect()
        };
        let before = feeds(0);
        let keys: BTreeSet<_> = before.iter().map(|event| (event.room, event.seq)).collect();
        let expected: BTreeSet<_> =
            (0..2_345).map(|number| (room(number % ROOMS), Seq(number / ROOMS + 1))).collect();
        assert_eq!((before.len(), keys), (2_345, expected));
        store.grow_to(4_000);
        let after = feeds(0);
        assert!(after.len() == 4_000 && before.iter().all(|event| after.contains(event)));
        assert_eq!(EndlessStore::rooms_of_reader().count(), 200);
    }
}
