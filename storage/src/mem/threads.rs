//! [`ThreadStore`] in memory.

use std::cmp::Reverse;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, UserId},
    time::Timestamp,
};

use super::{MemStore, metadata::Metadata};
use crate::{
    ThreadStore,
    error::StoreError,
    metadata::Room,
    threads::{Follow, ThreadCursor, ThreadFilter},
};

fn page(
    metadata: &Metadata,
    predicate: impl Fn(&Room, Timestamp) -> bool,
    after: ThreadCursor,
    limit: usize,
) -> Vec<(Room, Timestamp)> {
    let all = metadata
        .rooms
        .values()
        .map(|room| (room, metadata.activity.get(&room.id).copied().unwrap_or(room.created_at)));
    let found = all.filter(|(room, at)| predicate(room, *at) && after.is_none_or(|after| (*at, room.id) < after));
    let mut found: Vec<_> = found.map(|(room, at)| (room.clone(), at)).collect();
    found.sort_by_key(|(room, at)| Reverse((*at, room.id)));
    found.truncate(limit);
    found
}

pub(super) fn followed(
    metadata: &Metadata,
    user: UserId,
    after: ThreadCursor,
    limit: usize,
) -> Vec<(Room, Timestamp)> {
    let is_match = |room: &Room, _| metadata.follows.get(&(room.id, user)).is_some_and(|follow| follow.following);
    page(metadata, is_match, after, limit)
}

pub(super) fn put(metadata: &mut Metadata, follow: Follow) {
    let stored = metadata.follows.entry((follow.thread, follow.user)).or_insert(follow);
    if follow.version >= stored.version {
        *stored = follow;
    }
}

#[async_trait]
impl ThreadStore for MemStore {
    async fn threads_by_activity(
        &self,
        parent: RoomId,
        filter: &ThreadFilter,
        after: ThreadCursor,
        limit: usize,
    ) -> Result<Vec<(Room, Timestamp)>, StoreError> {
        let is_match = |room: &Room, at: Timestamp| {
            room.parent.is_some_and(|above| above.room == parent)
                && filter.archived.is_none_or(|archived| archived == (room.archived || at < filter.idle_before))
                && filter.solved.is_none_or(|solved| solved == room.solved)
                && filter.tag.as_ref().is_none_or(|tag| room.tags.contains(tag))
        };
        Ok(page(&self.read("threads").await?.metadata, is_match, after, limit))
    }

    async fn followed_threads(
        &self,
        user: UserId,
        after: ThreadCursor,
        limit: usize,
    ) -> Result<Vec<(Room, Timestamp)>, StoreError> {
        Ok(followed(&self.read("threads").await?.metadata, user, after, limit))
    }

    async fn follows(&self, threads: &[RoomId], user: Option<UserId>) -> Result<Vec<Follow>, StoreError> {
        let all = &self.read("followers").await?.metadata.follows;
        let is_match =
            |follow: &&Follow| threads.contains(&follow.thread) && user.is_none_or(|user| user == follow.user);
        Ok(all.values().filter(is_match).copied().collect())
    }

    async fn put_follow(&self, follow: Follow) -> Result<(), StoreError> {
        put(&mut self.write("a follower").await?.metadata, follow);
        Ok(())
    }
}
