//! [`MoveStore`] in memory.

use std::collections::{BTreeSet, HashMap};

use async_trait::async_trait;
use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{RoomId, Seq, UserId},
    room::Parent,
};

use super::{MemStore, room_log::RoomLog};
use crate::{
    error::StoreError,
    inbox::Notification,
    moves::{MoveStore, Place, ThreadOrigin},
    saved::Saved,
};

const WHAT: &str = "moves";

fn events(log: &RoomLog) -> Vec<Event> {
    log.after(Seq(0), usize::MAX).iter().filter_map(|event| Event::decode(&event.push).ok()).collect()
}

#[async_trait]
impl MoveStore for MemStore {
    async fn record_move(&self, from: Place, to: Place) -> Result<(), StoreError> {
        let metadata = &mut self.write(WHAT).await?.metadata;
        let (old, Place { room, seq }) = ((from.room, from.seq), to);
        metadata.moves.entry(old).or_insert(to);
        metadata.moves.values_mut().filter(|place| **place == from).for_each(|place| *place = to);
        let saved: Vec<_> =
            metadata.saved.values().filter(|(one, _)| (one.room, one.seq) == old).copied().collect();
        for (one, due_at) in saved {
            metadata.saved.remove(&(one.user, one.room, one.seq));
            metadata.saved.entry((one.user, room, seq)).or_insert((Saved { room, seq, ..one }, due_at));
        }
        let listed =
            metadata.notifications.values().filter(|one| (one.room, one.seq) == old && one.cause.is_in_inbox());
        let copies: Vec<_> =
            listed.map(|one| Notification { room, seq, event_seq: Seq(0), push_at: None, ..*one }).collect();
        for copy in copies {
            metadata.notifications.entry(copy.key()).or_insert(copy);
        }
        Ok(())
    }

    async fn recorded_move(&self, from: Place) -> Result<Option<Place>, StoreError> {
        Ok(self.read(WHAT).await?.metadata.moves.get(&(from.room, from.seq)).copied())
    }

    async fn put_reply_copy(&self, reply: Place, copy: Place) -> Result<(), StoreError> {
        self.write(WHAT).await?.metadata.reply_copies.entry((reply.room, reply.seq)).or_insert(copy);
        Ok(())
    }

    async fn reply_copy(&self, reply: Place) -> Result<Option<Place>, StoreError> {
        Ok(self.read(WHAT).await?.metadata.reply_copies.get(&(reply.room, reply.seq)).copied())
    }

    async fn events_about(&self, message: Place, by: UserId, limit: usize) -> Result<Vec<Event>, StoreError> {
        let log = &self.read(WHAT).await?.log;
        let all = log.rooms.get(&message.room).map(events).unwrap_or_default().into_iter().rev();
        Ok(all.filter(|event| event.by == by && event.target() == Some(message.seq)).take(limit).collect())
    }

    async fn deletions(&self, after: Place, limit: usize) -> Result<Vec<(Place, bool)>, StoreError> {
        let mut found = BTreeSet::new();
        let log = &self.read(WHAT).await?.log;
        for event in log.rooms.values().flat_map(events) {
            if let EventBody::MessageDeleted { target, moved_to, .. } = event.body {
                found.insert((event.room, target, moved_to.is_some()));
            }
        }
        let later = found.into_iter().filter(|(room, seq, _)| (*room, *seq) > (after.room, after.seq));
        Ok(later.take(limit).map(|(room, seq, was_moved)| (Place { room, seq }, was_moved)).collect())
    }

    async fn thread_at(&self, first: Place) -> Result<Option<RoomId>, StoreError> {
        let rooms = &self.read(WHAT).await?.metadata.rooms;
        let parent = Some(Parent { room: first.room, seq: first.seq });
        Ok(rooms.values().find(|room| room.parent == parent).map(|room| room.id))
    }

    async fn put_thread_origin(&self, thread: RoomId, origin: ThreadOrigin) -> Result<(), StoreError> {
        self.write(WHAT).await?.metadata.thread_origins.insert(thread, origin);
        Ok(())
    }

    async fn thread_origin(&self, thread: RoomId) -> Result<Option<ThreadOrigin>, StoreError> {
        Ok(self.read(WHAT).await?.metadata.thread_origins.get(&thread).copied())
    }

    async fn threads_named_by(&self, user: UserId) -> Result<Vec<RoomId>, StoreError> {
        let all = &self.read(WHAT).await?.metadata.thread_origins;
        Ok(all.iter().filter(|(_, origin)| origin.named_by == Some(user)).map(|(thread, _)| *thread).collect())
    }

    async fn users_with_belongings(&self, room: RoomId) -> Result<Vec<UserId>, StoreError> {
        let metadata = &self.read(WHAT).await?.metadata;
        let drafts = metadata.drafts.iter().filter(|(_, draft)| !draft.text.is_empty()).map(|(key, _)| key);
        let all = drafts.chain(metadata.notification_levels.keys()).chain(metadata.room_preferences.keys());
        let all = all.copied().chain(metadata.scheduled.values().map(|one| (one.user, one.message.room)));
        let users: BTreeSet<UserId> = all.filter(|(_, of)| *of == room).map(|(user, _)| user).collect();
        Ok(Vec::from_iter(users))
    }

    async fn unread_marks(&self, user: UserId, rooms: &[RoomId]) -> Result<HashMap<RoomId, Seq>, StoreError> {
        let all = &self.read(WHAT).await?.metadata.room_preferences;
        Ok(rooms.iter().filter_map(|room| Some((*room, all.get(&(user, *room))?.unread_from?))).collect())
    }
}
