//! Storage usage, and removal of the oldest events.

use std::fmt::Debug;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, ShardSeq, UserId},
    shard::ShardId,
};

use crate::error::StoreError;

/// A number of messages or files, and their size.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Amount {
    pub count: u64,
    pub bytes: u64,
}

/// The sizes of all files.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FileUsage {
    /// The files in each room's messages. One that is in two messages counts twice.
    pub by_room: Vec<(RoomId, Amount)>,
    /// The files that each person has uploaded, whether or not they are in a message.
    pub by_owner: Vec<(UserId, Amount)>,
}

#[async_trait]
pub trait RetentionStore: Send + Sync + Debug {
    /// Deletes up to `limit` of the oldest events of `room`, none after `to`, with the mentions, notifications and uses
    /// of files of their messages. Later edits of these messages lose their text. Returns whether all up to `to` are gone.
    ///
    /// The room must have an event after `to`, or its seqs would be used again.
    async fn remove_events(&self, room: RoomId, to: Seq, limit: usize) -> Result<bool, StoreError>;

    /// The newest `limit` events after `to` that edit a message up to `to` or give it a thread, newest first.
    async fn texts_after_cut(&self, room: RoomId, to: Seq, limit: usize) -> Result<Vec<Seq>, StoreError>;

    /// For each room and author, the messages and the bytes of all events in a shard after `after`, up to `until`.
    async fn log_usage(
        &self,
        shard: ShardId,
        after: ShardSeq,
        until: ShardSeq,
    ) -> Result<Vec<(RoomId, UserId, Amount)>, StoreError>;

    /// The sizes of all files.
    async fn file_usage(&self) -> Result<FileUsage, StoreError>;

    /// The size of the database on its disk, with indexes and free pages.
    async fn size(&self) -> Result<u64, StoreError>;
}
