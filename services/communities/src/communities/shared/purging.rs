//! Deletes many messages of one author with one `messages.purged` event.
//!
//! The mentions in these messages, and thread titles taken from them, go in the same transaction.

use hubbub_actors::{answer::OrUnavailable as _, peers::MetadataChange, room::side_effects::SideEffects};
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{RoomId, Seq, UserId},
    time::Timestamp,
};
use hubbub_storage::Effect;

use super::Shared;

/// Past this many messages or effects, a room's purge continues with another event. The effects of one event must fit
/// into a message between nodes.
const BATCH_MAX: usize = 4_000;

/// Messages that one event deletes.
#[derive(Default)]
struct Batch {
    seqs: Vec<Seq>,
    effects: Vec<Effect>,
    side_effects: Vec<SideEffects>,
}

impl Shared {
    /// Deletes the messages of `user` at `seqs`, which descend. Returns how many had not been deleted before.
    /// Those that were written before `since`, and only moved later, are spared.
    pub(crate) async fn purge_room(
        &self,
        by: UserId,
        user: UserId,
        room: RoomId,
        seqs: Vec<Seq>,
        since: Option<Timestamp>,
    ) -> Result<u64, Refusal> {
        if seqs.is_empty() {
            return Ok(0);
        }
        let (mut batch, mut count, head) = (Batch::default(), 0, self.rooms.head(room).await?);
        for seq in seqs {
            let found = self.env.store.message(room, seq).await.or_unavailable()?;
            let Some(message) = found.filter(|found| !found.deleted) else { continue };
            if message.moved.is_some() && Some(message.written_at()) < since {
                // An event deletes everything between its ends.
                self.delete_batch(by, user, room, std::mem::take(&mut batch)).await?;
                continue;
            }
            let body = EventBody::MessageDeleted { target: seq, reason: None, moved_to: None };
            let deletion = Event { room, seq: head.next(), ts: message.ts, by, key: None, body };
            let side_effects =
                SideEffects::of(&deletion, Some(&message), |named| self.metadata_cache.cached_name(room, named));
            count += 1;
            batch.seqs.push(seq);
            batch.effects.extend(side_effects.to_store());
            batch.side_effects.push(side_effects);
            if batch.seqs.len().max(batch.effects.len()) >= BATCH_MAX {
                self.delete_batch(by, user, room, std::mem::take(&mut batch)).await?;
            }
        }
        self.delete_batch(by, user, room, batch).await.map(|()| count)
    }

    async fn delete_batch(&self, by: UserId, user: UserId, room: RoomId, batch: Batch) -> Result<(), Refusal> {
        let (Some(to), Some(from)) = (batch.seqs.first(), batch.seqs.last()) else { return Ok(()) };
        let body = EventBody::MessagesPurged { user: Some(user), from: *from, to: *to };
        let seq = self.rooms.record(room, by, body, batch.effects).await?;
        let community = self.metadata_cache.room(room).await.ok().flatten().and_then(|room| room.community);
        let mut renamed = Vec::new();
        for SideEffects { mention_change, renamed_thread, .. } in batch.side_effects {
            mention_change.iter().for_each(|change| self.notifier.mentions_changed_late(change, seq));
            renamed.extend(renamed_thread.map(|renamed| MetadataChange::Room { room: renamed.thread, community }));
        }
        if !renamed.is_empty() {
            self.invalidator.metadata_changed(renamed).await;
        }
        Ok(())
    }
}
