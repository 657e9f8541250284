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
    event::{Event, EventBody, EventKind, MovedMessage},
    ids::{MessageKey, RoomId, Seq, UserId},
    limits::MOVED_REPLIES_MAX,
    message::MessageState,
    permissions::Permissions,
    rest::UpdateRoom,
    room::{RoomKind, THREAD_NAME},
    time::Timestamp,
};
use hubbub_storage::{Window, metadata::Room, moves::start_of};

use super::{MessageMoves, belongings::MovedReply, check_message, screen};
use crate::communities::rooms::RoomManager;

/// Replies or events that are read at once.
const PAGE: usize = 200;

impl MessageMoves {
    /// Checks the threads of the messages that are to move to `target`. Returns when their replies were written.
    pub(super) async fn check_threads(&self, threads: &[Room], target: &Access) -> Result<Vec<Timestamp>, Refusal> {
        let mut dates = Vec::new();
        if threads.is_empty() && target.room.kind != RoomKind::Forum {
            return Ok(dates);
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
            screen(&thread.topic, target)?;
            let mut pages = self.replies(thread.id);
            while let Some(page) = pages.try_next().await? {
                for reply in page.iter().filter(|reply| !reply.deleted) {
                    check_message(reply, target)?;
                    dates.push(reply.written_at());
                }
            }
        }
        Ok(dates)
    }

    /// Moves the replies of a message whose copy is at `copy` and has the key `key`. Every step is idempotent.
    pub(super) async fn move_thread(
        &self,
        by: UserId,
        original: (RoomId, Seq),
        copy: MovedMessage,
        key: MessageKey,
        answers: &HashMap<RoomId, Seq>,
        selected: &[Seq],
    ) -> Result<(), Refusal> {
        let (metadata_cache, manager) = (&self.shared.metadata_cache, RoomManager::new(&self.shared));
        let (store, rooms) = (&self.shared.env.store, &self.shared.rooms);
        let Some(thread) = self.thread_at(by, original).await? else { return Ok(()) };
        // A thread that began after its message was copied stays.
        let Some(new) = self.thread_for(by, copy).await? else { return Ok(()) };
        let (old, is_merge) = (thread.id, new == copy.room);
        if store.recorded_move(start_of(old)).await.or_unavailable()?.is_some() {
            return Ok(());
        }
        if !is_merge && !thread.topic.is_empty() {
            // In its author's name, so that erasing them still removes it.
            let author = rooms.last_set(old, "topic").await?.map_or(by, |(author, _)| author);
            let topic = UpdateRoom { topic: Some(thread.topic.clone()), ..UpdateRoom::default() };
            unless_refused(manager.update_unlisted_room(author, new, &topic).await)?;
        }
        // Before the thread closes, or a scheduled reply could fail.
        self.move_belongings(old, new).await?;
        Box::pin(self.vacate(by, old)).await?;
        // Without an upper bound, two threads merged into each other concurrently could pass replies back and forth.
        let end = self.shared.env.store.heads(&[old]).await.or_unavailable()?.pop().unwrap_or_default();
        let (mut pages, mut moved) = (self.replies(old), Vec::new());
        'replies: while let Some(page) = pages.try_next().await? {
            for reply in page {
                let seq = reply.seq;
                if metadata_cache.room(new).await?.is_none() {
                    return Ok(());
                }
                if seq > end {
                    break 'replies;
                }
                let place =
                    Box::pin(self.shared.rooms.move_message(by, (old, seq), new, reply_key(key, seq))).await?;
                let Some(place) = place.filter(|place| place.room == new) else { continue };
                Box::pin(rooms.withdraw_copy(by, &reply, place, selected)).await?;
                moved.extend(MovedReply::of(&reply, place.seq));
                if !is_merge && answers.get(&old) == Some(&seq) {
                    let accepted = UpdateRoom { answer: Some(Some(place.seq)), ..UpdateRoom::default() };
                    unless_refused(manager.update_unlisted_room(by, new, &accepted).await)?;
                }
            }
        }
        Box::pin(self.move_followers(&thread, new, is_merge, &moved)).await?;
        rooms.record_move(start_of(old), copy).await
    }

    pub(super) async fn thread_at(&self, by: UserId, (room, seq): (RoomId, Seq)) -> Result<Option<Room>, Refusal> {
        let Some(message) = self.shared.rooms.movable(by, room, seq).await? else { return Ok(None) };
        self.shared.rooms.thread_of(&message).await
    }

    /// The thread for the replies to a message that is now at `first`: the one that it is in, or else its own.
    pub(super) async fn thread_for(&self, by: UserId, first: MovedMessage) -> Result<Option<RoomId>, Refusal> {
        if self.shared.metadata_cache.room(first.room).await?.is_some_and(|room| room.parent.is_some()) {
            return Ok(Some(first.room));
        }
        Ok(self.thread_at(by, (first.room, first.seq)).await?.map(|thread| thread.id))
    }

    /// Closes a thread, and clears the words in its settings and in its log, other than those of its messages.
    pub(super) async fn vacate(&self, by: UserId, thread: RoomId) -> Result<(), Refusal> {
        unless_refused(RoomManager::new(&self.shared).update_unlisted_room(by, thread, &vacated()).await)?;
        let (store, mut after) = (&self.shared.env.store, Seq(0));
        loop {
            let page = store.events(thread, after, PAGE).await.or_unavailable()?;
            let Some(last) = page.last() else { return Ok(()) };
            after = last.seq;
            let cleared: Vec<Event> = page
                .iter()
                .filter(|event| matches!(event.kind, EventKind::RoomUpdated | EventKind::MessageDeleted))
                .filter_map(|event| without_words(&event.push))
                .collect();
            if !cleared.is_empty() {
                store.rewrite_events(&cleared).await.or_unavailable()?;
            }
        }
    }

    /// All messages of a thread, page by page.
    fn replies(&self, thread: RoomId) -> impl Stream<Item = Result<Vec<MessageState>, Refusal>> + Unpin {
        Box::pin(stream::try_unfold(Seq(0), move |after| async move {
            let page = self.shared.env.store.messages(thread, Window::After(after), PAGE).await.or_unavailable()?;
            let last = page.messages.last().map(|last| last.seq);
            Ok(last.map(|last| (page.messages, last)))
        }))
    }
}

/// An event without its titles, tags and reasons; `None` if it has none.
fn without_words(push: &[u8]) -> Option<Event> {
    let event = Event::decode(push).ok()?;
    let mut cleared = event.clone();
    cleared.body.erase_own_words(true);
    if let EventBody::RoomUpdated { changed } = &mut cleared.body {
        changed.entry("tags").and_modify(|tags| *tags = serde_json::json!([]));
    }
    (cleared != event).then_some(cleared)
}

/// Closes a thread and clears its title and marks, which may be moving to where fewer people can read.
fn vacated() -> UpdateRoom {
    UpdateRoom {
        archived: Some(true),
        name: Some(THREAD_NAME.to_owned()),
        topic: Some(String::new()),
        category: Some(String::new()),
        tags: Some(Vec::new()),
        locked: Some(false),
        solved: Some(false),
        ..UpdateRoom::default()
    }
}
