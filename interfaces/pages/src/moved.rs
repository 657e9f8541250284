//! Follows a moved message to its page. Without one, it is indistinguishable from a deleted message.

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq},
    room::Parent,
};
use hubbub_storage::{metadata::Room, moves::Place};

use super::{facts::read, message::is_shown, source::Source};

impl Source<'_> {
    /// The first message of a thread, if it was moved and all replies have followed it.
    pub(super) async fn first_if_moved(&self, thread: &Room) -> Result<Option<Parent>, Refusal> {
        let Some(parent) = thread.parent.filter(|_| thread.archived) else { return Ok(None) };
        let (now, _) = self.app.hub.rooms().locate(parent.room, parent.seq).await?;
        let has_moved = now != Place { room: parent.room, seq: parent.seq };
        Ok((has_moved && self.replies(&[thread.id]).await? == [0]).then_some(parent))
    }

    /// The path of the page that a message has now, if it was moved and is published there. If it has a thread, that is
    /// the thread's page.
    pub(super) async fn path_after_moves(&mut self, room: RoomId, seq: Seq) -> Result<Option<String>, Refusal> {
        let (to, _) = self.app.hub.rooms().locate(room, seq).await?;
        if (to.room, to.seq) == (room, seq) {
            return Ok(None);
        }
        let seen = self.head(to.room).await?;
        self.depends_on(to.room, seen, &[to.seq]);
        // Read again after the head, so that no change to it is missed.
        let state = read(self.app.store().message(to.room, to.seq).await)?;
        let Some(state) = state.filter(is_shown) else { return Ok(None) };
        let Some(room) = self.facts.room(self.metadata_cache(), state.room).await? else { return Ok(None) };
        let Some(place) = self.published(room.parent.map_or(room.id, |parent| parent.room)).await? else {
            return Ok(None);
        };
        if let Some((thread, _)) = state.thread
            && let Some(thread) = self.thread_of(&place, thread).await?
        {
            return Ok(self.thread_links(&place, &[thread]).await?.pop().map(|link| link.path));
        }
        let path = if room.parent.is_some() {
            self.thread_links(&place, &[room]).await?.pop().map(|link| link.path)
        } else {
            Some(place.path)
        };
        Ok(path.map(|path| format!("{path}/{}", state.seq)))
    }
}
