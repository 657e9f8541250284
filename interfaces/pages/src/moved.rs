//! Follows a moved message to its page. If it has none, nothing tells its old place from that of a deleted message.

use hubbub_protocol::{error::Refusal, message::MessageState};

use super::{facts::read, message::is_shown, source::Source};

/// Moves of one message that are followed; after more, its first link leads nowhere.
const MOVES_MAX: usize = 16;

impl Source<'_> {
    /// The path of the page that a message has now, if it was moved and is published there.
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
        let path = if room.parent.is_some() {
            self.thread_links(&place, &[room]).await?.pop().map(|link| link.path)
        } else {
            Some(place.path)
        };
        Ok(path.map(|path| format!("{path}/{}", state.seq)))
    }
}
