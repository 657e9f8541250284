//! A message's thread, and who named it. No permissions are checked.

use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody, EventKind},
    ids::{RoomId, Seq, UserId},
    message::MessageState,
};
use hubbub_storage::metadata::Room;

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

    /// Who last renamed a thread or group. Reads its whole log.
    pub async fn renamed_by(&self, room: RoomId) -> Result<Option<UserId>, Refusal> {
        let renames = |event: &Event| matches!(&event.body, EventBody::RoomUpdated { changed } if changed.contains_key("name"));
        let (mut after, mut by) = (Seq(0), None);
        loop {
            let page = self.store().events(room, after, PAGE).await.or_unavailable()?;
            let updates = page.iter().filter(|event| event.kind == EventKind::RoomUpdated);
            let last_rename = updates.filter_map(|event| Event::decode(&event.push).ok()).rfind(renames);
            by = last_rename.map(|event| event.by).or(by);
            let Some(last) = page.last() else { return Ok(by) };
            after = last.seq;
        }
    }
}
