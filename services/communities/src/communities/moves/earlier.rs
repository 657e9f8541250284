//! Records the moves of earlier releases, which only the logs know. It is done once for a store, and can be repeated.

use hubbub_actors::answer::{OrUnavailable as _, unless_refused};
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
    message::MessageState,
};
use hubbub_storage::moves::{Place, place_of, start_of};

use super::MessageMoves;

/// The name under which the store notes that it is done.
const DONE: &str = "earlier_moves_recorded";
/// Deletions that are read at once.
const PAGE: usize = 1_000;

impl MessageMoves {
    /// Runs before retention, which would remove the events that tell of the moves.
    pub(crate) async fn record_earlier(&self) -> Result<(), Refusal> {
        let (store, mut after) = (&self.shared.env.store, start_of(RoomId::from_raw(0)));
        if store.secret(DONE).await.or_unavailable()?.is_some() {
            return Ok(());
        }
        loop {
            let page = store.deletions(after, PAGE).await.or_unavailable()?;
            if page.is_empty() {
                return store.put_secret(DONE, &[1]).await.or_unavailable();
            }
            for (place, was_moved) in page {
                if was_moved {
                    unless_refused(Box::pin(self.record_one(place)).await)?;
                }
                after = place;
            }
        }
    }

    async fn record_one(&self, from: Place) -> Result<(), Refusal> {
        let (store, rooms) = (&self.shared.env.store, &self.shared.rooms);
        if store.recorded_move(from).await.or_unavailable()?.is_some() {
            return Ok(());
        }
        let Some(original) = store.message(from.room, from.seq).await.or_unavailable()? else { return Ok(()) };
        let (to, Some(now)) = rooms.locate(from.room, from.seq).await? else { return Ok(()) };
        let Some(by) = now.moved.map(|moved| moved.by).filter(|_| to != from) else { return Ok(()) };
        Box::pin(self.tie_to_reply(by, &original, &now)).await?;
        // A thread that still has replies is being moved, or was reopened.
        if let Some(old) = rooms.thread_of(&original).await?.filter(|old| old.archived).map(|old| old.id)
            && matches!(store.counts(&[old]).await.or_unavailable()?[..], [(0, _)])
            && let Some(new) = self.thread_for(by, to).await?.filter(|new| *new != old)
        {
            self.move_belongings(old, new).await?;
            Box::pin(self.vacate(by, old)).await?;
            rooms.record_move(start_of(old), to).await?;
        }
        rooms.record_move(from, to).await
    }

    /// Makes a message follow its reply again, if it was sent as the copy of one.
    async fn tie_to_reply(&self, by: UserId, original: &MessageState, now: &MessageState) -> Result<(), Refusal> {
        let (store, rooms) = (&self.shared.env.store, &self.shared.rooms);
        let Some(from) = now.forwarded else { return Ok(()) };
        let sent = store.message(from.room, from.seq).await.or_unavailable()?;
        if sent.is_some_and(|sent| sent.also_to_room && (sent.by, sent.key) == (original.by, original.key))
            && let (place, Some(reply)) = rooms.locate(from.room, from.seq).await?
        {
            store.put_reply_copy(place, place_of(now)).await.or_unavailable()?;
            unless_refused(rooms.update_copy(reply, by).await)?;
        }
        Ok(())
    }
}
