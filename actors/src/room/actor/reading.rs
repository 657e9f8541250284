//! Reads that a post's decision depends on. The author's later posts wait, to keep their order.

use std::collections::VecDeque;

use hubbub_protocol::{
    error::Refusal,
    ids::{MessageKey, UserId},
    time::Timestamp,
};
use hubbub_storage::{ErrorChain, RecentKey, StoreError};

use super::{QueuedRequest, RoomMessage, RoomState};
use crate::{answer::unavailable, metadata_cache::Access};

impl RoomState {
    /// Searches the log for a post's key.
    pub(super) fn search_key(&mut self, author: UserId, key: MessageKey, since: Timestamp, post: QueuedRequest) {
        self.waiting_posts.entry(author).or_default().push_front(post);
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        tokio::spawn(async move {
            let found = deps.env.store.find_key(room, author, key, since).await;
            let _ = me.cast(RoomMessage::KeySearched { author, found });
        });
    }

    pub(super) fn key_searched(&mut self, author: UserId, found: Result<Option<RecentKey>, StoreError>) {
        let Some((post, later)) = self.take_oldest(author) else { return };
        match found {
            Ok(Some(known)) => self.answer_repeat(known.seq, known.ts, post.1.answer),
            Ok(None) => self.post(post, true),
            Err(error) => {
                tracing::warn!(room.id = %self.room, error = %ErrorChain(&error), "message key lookup failed");
                post.1.refuse(unavailable());
            }
        }
        self.decide_later_posts(author, later);
    }

    /// Reads the author's permissions, which are no longer in memory.
    pub(super) fn read_access(&mut self, author: UserId, post: QueuedRequest, key_searched: bool) {
        self.waiting_posts.entry(author).or_default().push_front(post);
        let (deps, room, me) = (self.deps.clone(), self.room, self.me.clone());
        tokio::spawn(async move {
            let access = Box::new(deps.metadata_cache.access(author, room).await);
            let _ = me.cast(RoomMessage::AccessRead { author, key_searched, access });
        });
    }

    pub(super) fn access_read(&mut self, author: UserId, key_searched: bool, access: Result<Access, Refusal>) {
        let Some((mut post, later)) = self.take_oldest(author) else { return };
        match access {
            Ok(access) => {
                post.1.access = Some(access);
                self.post(post, key_searched);
            }
            Err(refusal) => post.1.refuse(refusal),
        }
        self.decide_later_posts(author, later);
    }

    /// Takes the author's oldest waiting post and those queued behind it.
    fn take_oldest(&mut self, author: UserId) -> Option<(QueuedRequest, VecDeque<QueuedRequest>)> {
        let mut queue = self.waiting_posts.remove(&author)?;
        queue.pop_front().map(|oldest| (oldest, queue))
    }

    /// Decides about an author's posts that waited, until one has to wait again.
    fn decide_later_posts(&mut self, author: UserId, mut later: VecDeque<QueuedRequest>) {
        loop {
            if let Some(waiting) = self.waiting_posts.get_mut(&author) {
                waiting.append(&mut later);
            }
            let Some(next) = later.pop_front() else { return };
            self.post(next, false);
        }
    }
}
