//! A message's thread, and who named it. No permissions are checked.

use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody, EventKind},
    ids::{RoomId, Seq, UserId},
    message::MessageState,
    time::Timestamp,
};
use hubbub_storage::{metadata::Room, moves::ThreadOrigin};

use super::Rooms;
use crate::answer::OrUnavailable as _;

/// Events that are read at once.
const PAGE: usize = 500;

impl Rooms {
    /// The thread of a message, unless it has been deleted.
    pub async fn thread_of(&self, message: &MessageState) -> Result<Option<Room>, Refusal> {
        let Some((thread, _)) = message.thread else { return Ok(None) };
        self.store().room(thread).await.or_unavailable()
    }

    /// Who began a thread, without regard to later titles.
    async fn first_origin(&self, thread: &Room) -> Result<ThreadOrigin, Refusal> {
        // Read first, because the origin is stored before the message expires.
        let first = match thread.parent {
            Some(parent) => self.store().message(parent.room, parent.seq).await.or_unavailable()?,
            None => None,
        };
        let (first_by, named_by) = first.map_or((None, None), |first| (Some(first.by), first.thread_by));
        let stored = self.store().thread_origin(thread.id).await.or_unavailable()?;
        Ok(stored.unwrap_or(ThreadOrigin { first_by, named_by, named_at: thread.created_at }))
    }

    /// Who wrote a thread's first message, which may be gone.
    pub async fn first_author(&self, thread: &Room) -> Result<Option<UserId>, Refusal> {
        Ok(self.first_origin(thread).await?.first_by)
    }

    /// Who began a thread, and who gave it or a group the present name. Reads its whole log.
    pub async fn origin_of(&self, thread: &Room) -> Result<ThreadOrigin, Refusal> {
        let renamed = self.last_set(thread.id, "name").await?;
        let origin = self.first_origin(thread).await?;
        Ok(renamed.map_or(origin, |(by, named_at)| ThreadOrigin { named_by: Some(by), named_at, ..origin }))
    }

    /// Who last changed a setting of a thread or group, and when. Reads its whole log.
    pub async fn last_set(&self, room: RoomId, field: &str) -> Result<Option<(UserId, Timestamp)>, Refusal> {
        let sets = |event: &Event| matches!(&event.body, EventBody::RoomUpdated { changed } if changed.contains_key(field));
        let (mut after, mut by) = (Seq(0), None);
        loop {
            let page = self.store().events(room, after, PAGE).await.or_unavailable()?;
            let updates = page.iter().filter(|event| event.kind == EventKind::RoomUpdated);
            let change = updates.filter_map(|event| Event::decode(&event.push).ok()).rfind(sets);
            by = change.map(|event| (event.by, event.ts)).or(by);
            let Some(last) = page.last() else { return Ok(by) };
            after = last.seq;
        }
    }
}
