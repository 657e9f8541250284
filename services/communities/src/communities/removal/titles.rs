//! The names that a person has given to threads and groups, and titles that quote the person's name.

use hubbub_actors::{
    answer::{OrUnavailable as _, unless_refused},
    peers::MetadataChange,
};
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::RoomId,
    message::MessageState,
    room::{Parent, RoomKind, THREAD_NAME},
    thread_title::{RETITLED, is_beginning_of, title_of},
};
use hubbub_storage::{Effect, Window, metadata::Room};
use serde_json::{Map, Value};

use super::{Reach, Removal};
use crate::communities::rooms::RoomManager;

/// Messages that are read at once.
const PAGE: usize = 500;

impl Removal {
    /// Removes the name that the person gave a thread or group when starting it, unless somebody else has renamed it.
    /// Returns false if `title` was taken from somebody else's `message`, and so is not the person's.
    pub(super) async fn forget_first_name(
        &self,
        id: RoomId,
        title: &str,
        message: Option<&MessageState>,
    ) -> Result<bool, Refusal> {
        if message.is_some_and(|message| !message.deleted && is_beginning_of(title, &message.text)) {
            return Ok(false);
        }
        let room = self.shared.env.store.room(id).await.or_unavailable()?;
        if let Some(room) = room.filter(|room| room.name != plain_name(room))
            && self.shared.rooms.origin_of(&room).await?.named_by.is_none_or(|by| by == self.user)
        {
            self.forget_settings(id, &Map::from_iter([("name".to_owned(), room.name.into())])).await?;
        }
        Ok(true)
    }

    /// Removes the person's titles whose events may have expired.
    pub(super) async fn forget_recorded_names(&mut self) -> Result<(), Refusal> {
        let store = self.shared.env.store.clone();
        for id in store.threads_named_by(self.user).await.or_unavailable()? {
            let Some(thread) = store.room(id).await.or_unavailable()? else { continue };
            let is_in_reach = match &self.reach {
                Reach::Name => return Ok(()),
                Reach::Everything => true,
                Reach::Purge(community, time) => {
                    thread.community == Some(*community)
                        && time.contains(&self.shared.rooms.origin_of(&thread).await?.named_at)
                }
            };
            let Some(parent) = thread.parent.filter(|_| is_in_reach) else { continue };
            let first = store.message(parent.room, parent.seq).await.or_unavailable()?;
            self.forget_first_name(id, &thread.name, first.as_ref()).await?;
            self.threads.push(id);
        }
        Ok(())
    }

    /// Clears the texts of a thread or group that still have the values in `set`.
    pub(super) async fn forget_settings(&self, id: RoomId, set: &Map<String, Value>) -> Result<(), Refusal> {
        let clear = |room: &mut Room| {
            let (plain, mut changed) = (plain_name(room), Map::new());
            for (field, text, cleared) in [("name", &mut room.name, plain), ("topic", &mut room.topic, "")] {
                if text != cleared && set.get(field).and_then(Value::as_str) == Some(text.as_str()) {
                    cleared.clone_into(text);
                    changed.insert(field.to_owned(), cleared.into());
                }
            }
            if room
                .category
                .take_if(|name| set.get("category").and_then(Value::as_str) == Some(name.as_str()))
                .is_some()
            {
                changed.insert("category".to_owned(), Value::Null);
            }
            Ok(changed)
        };
        unless_refused(RoomManager::new(&self.shared).edit_unlisted_room(self.by, id, &clear).await).map(drop)
    }

    /// Deletes a post of a forum that has no message left.
    pub(super) async fn delete_if_unanswered(&self, id: RoomId) -> Result<(), Refusal> {
        let store = &self.shared.env.store;
        let Some(thread) = store.room(id).await.or_unavailable()? else { return Ok(()) };
        let (Some(parent), Some(community)) = (thread.parent, thread.community) else { return Ok(()) };
        let is_post =
            self.shared.metadata_cache.room(parent.room).await?.is_some_and(|room| room.kind == RoomKind::Forum);
        if !is_post
            || store.message(parent.room, parent.seq).await.or_unavailable()?.is_some_and(|first| !first.deleted)
        {
            return Ok(());
        }
        let replies = store.messages(id, Window::Newest, PAGE).await.or_unavailable()?;
        if replies.more_before || replies.messages.iter().any(|reply| !reply.deleted) {
            return Ok(());
        }
        unless_refused(RoomManager::new(&self.shared).remove_room(self.by, community, &thread).await).map(drop)
    }

    /// Regenerates a thread title from the message of `event`, if it mentions the erased person.
    pub(super) async fn retitle_after_mention(&self, event: &Event) -> Result<(), Refusal> {
        let (text, seq) = match &event.body {
            EventBody::MessageCreated(created) => (&created.text, event.seq),
            EventBody::MessageEdited { text, target, .. } | EventBody::MessageCompleted { text, target, .. } => {
                (text, *target)
            }
            _ => return Ok(()),
        };
        if !text.contains(&self.user.to_string()) {
            return Ok(());
        }
        let (store, cache) = (&self.shared.env.store, &self.shared.metadata_cache);
        let message = store.message(event.room, seq).await.or_unavailable()?;
        let Some(MessageState { text, thread: Some((thread, from)), .. }) = message else { return Ok(()) };
        cache.read_names(&text).await;
        let to = title_of(&text, |named| cache.cached_name(event.room, named));
        if to == from || !is_beginning_of(&from, &text) {
            return Ok(());
        }
        let retitle = Effect::RetitleThread { thread, parent: Parent { room: event.room, seq }, from, to };
        let body = EventBody::RoomUpdated { changed: Map::from_iter([(RETITLED.to_owned(), true.into())]) };
        unless_refused(self.shared.rooms.record(thread, self.by, body, vec![retitle]).await)?;
        let community = cache.room(event.room).await?.and_then(|room| room.community);
        self.shared.invalidator.metadata_changed(vec![MetadataChange::Room { room: thread, community }]).await;
        Ok(())
    }
}

const fn plain_name(room: &Room) -> &'static str {
    if room.parent.is_some() { THREAD_NAME } else { "" }
}
