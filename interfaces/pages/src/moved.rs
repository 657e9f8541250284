//! Follows a moved message to its page. Without one, it is indistinguishable from a deleted message.

use hubbub_protocol::{error::Refusal, message::MessageState};
use hubbub_storage::metadata::Room;

use super::{facts::read, message::is_shown, source::Source};

/// The longest chain of moves that is followed. Beyond it, the original link is not found.
const MOVES_MAX: usize = 16;

impl Source<'_> {
    /// The first message of a thread, if it was moved and all replies have followed it.
    pub(super) async fn first_if_moved(&self, thread: &Room) -> Result<Option<MessageState>, Refusal> {
        let Some(parent) = thread.parent.filter(|_| thread.archived) else { return Ok(None) };
        let first = read(self.app.store().message(parent.room, parent.seq).await)?;
        let Some(first) = first.filter(|first| first.moved_to.is_some()) else { return Ok(None) };
        Ok((self.replies(&[thread.id]).await? == [0]).then_some(first))
    }

    /// The path of the page that a message has now, if it was moved and is published there. If it has a thread, that is
    /// the thread's page.
    pub(super) async fn path_after_moves(
        &mut self,
        mut state: Option<MessageState>,
    ) -> Result<Option<String>, Refusal> {
        for _ in 0..MOVES_MAX {
            let Some(to) = state.as_ref().and_then(|state| state.moved_to) else { break };
            let seen = self.head(to.room).await?;
            self.depends_on(to.room, seen, &[to.seq]);
            state = read(self.app.store().message(to.room, to.seq).await)?;
        }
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
