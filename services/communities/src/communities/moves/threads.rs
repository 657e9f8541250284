//! The replies of a moved message follow it: into the thread of its copy, or into the thread that it was moved to.
//!
//! A thread never changes its room, because permissions and the search index rely on that. The old one is left archived
//! and empty, so that links to its replies still lead on.

use std::collections::HashMap;

use futures_util::{Stream, TryStreamExt as _, stream};
use hubbub_actors::{
    answer::{OrUnavailable as _, unless_refused},
    metadata_cache::Access,
    room::moving::reply_key,
};
use hubbub_protocol::{
    error::Refusal,
    event::MovedMessage,
    ids::{MessageKey, RoomId, Seq, UserId},
    limits::MOVED_REPLIES_MAX,
    message::MessageState,
    permissions::Permissions,
    rest::UpdateRoom,
    room::THREAD_NAME,
};
use hubbub_storage::{Window, inbox::Decisions, metadata::Room, threads::Follow};

use super::{MessageMoves, check_message, screen};
use crate::communities::rooms::RoomManager;

/// Replies that are read, and followers that are stored, at once.
const PAGE: usize = 200;

impl MessageMoves {
    /// Checks the threads of the messages that are to move to `target`.
    pub(super) async fn check_threads(&self, threads: &[Room], target: &Access) -> Result<(), Refusal> {
        if threads.is_empty() {
            return Ok(());
        }
        let ids: Vec<RoomId> = threads.iter().map(|thread| thread.id).collect();
        if ids.contains(&target.room.id) {
            return Err(Refusal::field("to", "a message cannot move into its own thread: leave it out"));
        }
        if target.room.parent.is_none() && !target.permissions.has(Permissions::CREATE_THREAD) {
            return Err(Refusal::forbidden("begin threads in that room"));
        }
        let counts = self.shared.env.store.counts(&ids).await.or_unavailable()?;
        if counts.iter().map(|(replies, _)| replies).sum::<u64>() > MOVED_REPLIES_MAX {
            let text = format!(
                "at most {MOVED_REPLIES_MAX} replies move at once: move fewer threads, or some of the replies first"
            );
            return Err(Refusal::field("seqs", text));
        }
        for thread in threads {
            screen(&thread.name, target)?;
            let mut pages = self.replies(thread.id);
            while let Some(page) = pages.try_next().await? {
                page.iter().filter(|reply| !reply.deleted).try_for_each(|reply| check_message(reply, target))?;
            }
        }
        Ok(())
    }

    /// Moves the replies of a message whose copy is at `copy` and has the key `key`. Every step is idempotent.
    pub(super) async fn move_thread(
        &self,
        by: UserId,
        original: (RoomId, Seq),
        copy: MovedMessage,
        key: MessageKey,
        answers: &HashMap<RoomId, Seq>,
    ) -> Result<(), Refusal> {
        let (metadata_cache, manager) = (&self.shared.metadata_cache, RoomManager::new(&self.shared));
        let Some(old) = self.thread_at(original).await? else { return Ok(()) };
        let is_merge = metadata_cache.room(copy.room).await?.is_some_and(|room| room.parent.is_some());
        let new = if is_merge { Some(copy.room) } else { self.thread_at((copy.room, copy.seq)).await? };
        // A thread that began after its message was copied stays, like that of a deleted message.
        let Some(new) = new else { return Ok(()) };
        unless_refused(manager.update_unlisted_room(by, old, &vacated()).await)?;
        self.copy_follows(old, new, is_merge).await?;
        // Without an upper bound, two threads merged into each other concurrently could pass replies back and forth.
        let end = self.shared.env.store.heads(&[old]).await.or_unavailable()?.pop().unwrap_or_default();
        let mut pages = self.replies(old);
        while let Some(page) = pages.try_next().await? {
            for MessageState { seq, .. } in page {
                if seq > end || metadata_cache.room(new).await?.is_none() {
                    return Ok(());
                }
                let place =
                    Box::pin(self.shared.rooms.move_message(by, (old, seq), new, reply_key(key, seq))).await?;
                let is_answer = !is_merge && answers.get(&old) == Some(&seq);
                if let Some(place) = place.filter(|place| is_answer && place.room == new) {
                    let accepted = UpdateRoom { answer: Some(Some(place.seq)), ..UpdateRoom::default() };
                    unless_refused(manager.update_unlisted_room(by, new, &accepted).await)?;
                }
            }
        }
        Ok(())
    }

    async fn thread_at(&self, (room, seq): (RoomId, Seq)) -> Result<Option<RoomId>, Refusal> {
        let Some(message) = self.shared.env.store.message(room, seq).await.or_unavailable()? else {
            return Ok(None);
        };
        Ok(self.shared.rooms.thread_of(&message).await?.map(|thread| thread.id))
    }

    /// All messages of a thread, page by page.
    fn replies(&self, thread: RoomId) -> impl Stream<Item = Result<Vec<MessageState>, Refusal>> + Unpin {
        Box::pin(stream::try_unfold(Seq(0), move |after| async move {
            let page = self.shared.env.store.messages(thread, Window::After(after), PAGE).await.or_unavailable()?;
            let last = page.messages.last().map(|last| last.seq);
            Ok(last.map(|last| (page.messages, last)))
        }))
    }

    /// Followers follow the new thread, unless they have chosen otherwise there.
    async fn copy_follows(&self, old: RoomId, new: RoomId, is_merge: bool) -> Result<(), Refusal> {
        let store = &self.shared.env.store;
        let copy = |&Follow { user, following, .. }: &Follow| match following {
            true => Some(Follow::by_event(new, user, Seq(0))),
            false => (!is_merge).then(|| Follow::by_choice(new, user, false, Seq(0))),
        };
        for some in store.follows(&[old], None).await.or_unavailable()?.chunks(PAGE) {
            let follows = some.iter().filter_map(copy).collect();
            store.record_decisions(&Decisions { follows, ..Decisions::default() }).await.or_unavailable()?;
            let users: Vec<UserId> = some.iter().map(|follow| follow.user).collect();
            self.shared.notifier.push_user_field(&users, "threads_changed", true.into());
        }
        Ok(())
    }
}

/// Closes a thread and clears its title and marks, which may be moving to where fewer people can read.
fn vacated() -> UpdateRoom {
    UpdateRoom {
        archived: Some(true),
        name: Some(THREAD_NAME.to_owned()),
        tags: Some(Vec::new()),
        locked: Some(false),
        solved: Some(false),
        ..UpdateRoom::default()
    }
}
