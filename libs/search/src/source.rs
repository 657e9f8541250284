//! The reads that search needs from a store.

use std::{fmt::Debug, sync::Arc};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, ShardSeq, UserId},
    message::MessageState,
    shard::ShardId,
};
use hubbub_storage::{
    MessagePage, Store, StoreError, Window,
    feed::{self, FeedPage, Watermark},
    metadata::{Room, User},
};

/// Supplies the messages to index.
#[async_trait]
pub trait MessageSource: Send + Sync + Debug {
    /// The newest position in the feed of each shard.
    async fn heads(&self, shards: &[ShardId]) -> Result<Vec<(ShardId, ShardSeq)>, StoreError>;

    /// Up to `limit` events of `shard` after `after`; see [`feed::read`].
    async fn feed(&self, shard: ShardId, after: Option<Watermark>, limit: usize) -> Result<FeedPage, StoreError>;

    /// The current state of one message.
    async fn message(&self, room: RoomId, seq: Seq) -> Result<Option<MessageState>, StoreError>;

    /// A page of messages in their current state.
    async fn messages(&self, room: RoomId, window: Window, limit: usize) -> Result<MessagePage, StoreError>;

    /// The rooms among `ids` that exist, in any order.
    async fn rooms(&self, ids: &[RoomId]) -> Result<Vec<Room>, StoreError>;

    /// The accounts among `ids` that exist, in any order.
    async fn users(&self, ids: &[UserId]) -> Result<Vec<User>, StoreError>;
}

/// A node's store as a [`MessageSource`].
#[derive(Debug)]
pub struct StoreSource(pub Arc<dyn Store>);

#[async_trait]
impl MessageSource for StoreSource {
    async fn heads(&self, shards: &[ShardId]) -> Result<Vec<(ShardId, ShardSeq)>, StoreError> {
        feed::heads(&*self.0, shards).await
    }

    async fn feed(&self, shard: ShardId, after: Option<Watermark>, limit: usize) -> Result<FeedPage, StoreError> {
        feed::read(&*self.0, shard, after, limit).await
    }

    async fn message(&self, room: RoomId, seq: Seq) -> Result<Option<MessageState>, StoreError> {
        self.0.message(room, seq).await
    }

    async fn messages(&self, room: RoomId, window: Window, limit: usize) -> Result<MessagePage, StoreError> {
        self.0.messages(room, window, limit).await
    }

    async fn rooms(&self, ids: &[RoomId]) -> Result<Vec<Room>, StoreError> {
        self.0.rooms(ids).await
    }

    async fn users(&self, ids: &[UserId]) -> Result<Vec<User>, StoreError> {
        self.0.users(ids).await
    }
}
