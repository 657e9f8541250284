//! Deletes the recent messages of a banned user: one `messages.purged` event in each room where they wrote.
//!
//! The mentions in these messages, and thread titles taken from them, go in the same transaction.

use std::ops::RangeInclusive;

use hubbub_jobs::{JobError, Payload, Queue};
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{CommunityId, RoomId, Seq, UserId},
    time::Timestamp,
};
use hubbub_storage::{Effect, metadata::SanctionKind};
use serde::{Deserialize, Serialize};

use super::Moderation;
use crate::{
    answer::{OrUnavailable as _, unless_refused},
    peers::MetadataChange,
    room::side_effects::SideEffects,
};

/// The first and the largest stretch of a log that is searched at once, in events. Most rooms are quiet.
const STRETCH_MIN: u64 = 64;
const STRETCH_MAX: u64 = 32_768;
/// Past so many messages or effects, a room's purge continues with another event. The effects of one event must fit
/// into a message between nodes.
const BATCH_MAX: usize = 4_000;

/// Messages that one event deletes.
#[derive(Default)]
struct Batch {
    seqs: Vec<Seq>,
    effects: Vec<Effect>,
    side_effects: Vec<SideEffects>,
}

/// The job that deletes what a banned user has sent to any room of the community at `since` or later.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Purge {
    pub(crate) community: CommunityId,
    pub(crate) by: UserId,
    pub(crate) user: UserId,
    pub(crate) since: Timestamp,
    pub(crate) banned_at: Timestamp,
}

impl Payload for Purge {
    const QUEUE: Queue = Queue::new("purge", 2);
}

impl Moderation {
    pub(crate) async fn purge(self, job: Purge) -> Result<(), JobError> {
        let (Purge { community, by, user, since, banned_at }, env) = (job, &self.shared.env);
        let rooms = env.store.rooms_written_in(community, user, since).await?;
        let heads = env.store.heads(&rooms).await?;
        // A late attempt spares what the user has written since the ban ended. Read after the heads for that reason.
        let sanctions = env.store.sanctions_of(community, user).await?;
        let is_banned = sanctions.iter().any(|one| one.kind == SanctionKind::Ban && one.is_active(env.now()));
        let time = since..=if is_banned { Timestamp(i64::MAX) } else { banned_at };
        let mut outcome = Ok(());
        for (room, head) in rooms.into_iter().zip(heads) {
            let purged = self.purge_room(by, user, room, self.sent_in(room, head, user, &time).await?).await;
            // A room may be deleted meanwhile, and one that does not answer must not keep the others from their turn.
            outcome = outcome.and(unless_refused(purged).map(drop));
        }
        Ok(outcome?)
    }

    /// Deletes the messages of `user` at `seqs`, which descend. Returns how many had not been deleted before.
    pub(crate) async fn purge_room(
        &self,
        by: UserId,
        user: UserId,
        room: RoomId,
        seqs: Vec<Seq>,
    ) -> Result<u64, Refusal> {
        if seqs.is_empty() {
            return Ok(0);
        }
        let (mut batch, mut count, head) = (Batch::default(), 0, self.shared.rooms.head(room).await?);
        for seq in seqs {
            let found = self.shared.env.store.message(room, seq).await.or_unavailable()?;
            let Some(message) = found.filter(|found| !found.deleted) else { continue };
            let body = EventBody::MessageDeleted { target: seq, reason: None };
            let deletion = Event { room, seq: head.next(), ts: message.ts, by, key: None, body };
            let side_effects = SideEffects::of(&deletion, Some(&message), |named| {
                self.shared.metadata_cache.cached_name(room, named)
            });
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

    /// The user's messages in a room within a time, newest first. The log is searched backwards from `head`.
    async fn sent_in(
        &self,
        room: RoomId,
        head: Seq,
        user: UserId,
        time: &RangeInclusive<Timestamp>,
    ) -> Result<Vec<Seq>, Refusal> {
        let store = &self.shared.env.store;
        let (mut found, mut until, mut stretch) = (Vec::new(), head, STRETCH_MIN);
        while until > Seq(0) {
            let after = Seq(until.0.saturating_sub(stretch));
            let theirs = store.messages_by(room, user, after, until).await.or_unavailable()?;
            found.extend(theirs.iter().rev().filter(|(_, ts)| time.contains(ts)).map(|(seq, _)| *seq));
            if store
                .events(room, after, 1)
                .await
                .or_unavailable()?
                .first()
                .is_none_or(|first| first.ts < *time.start())
            {
                break;
            }
            (until, stretch) = (after, STRETCH_MAX.min(stretch * 8));
        }
        Ok(found)
    }

    async fn delete_batch(&self, by: UserId, user: UserId, room: RoomId, batch: Batch) -> Result<(), Refusal> {
        let (Some(to), Some(from)) = (batch.seqs.first(), batch.seqs.last()) else { return Ok(()) };
        let body = EventBody::MessagesPurged { user: Some(user), from: *from, to: *to };
        let seq = self.shared.rooms.record(room, by, body, batch.effects).await?;
        let community = self.shared.metadata_cache.room(room).await.ok().flatten().and_then(|room| room.community);
        let mut renamed = Vec::new();
        for SideEffects { mention_change, renamed_thread, .. } in batch.side_effects {
            mention_change.iter().for_each(|change| self.shared.notifier.mentions_changed_late(change, seq));
            renamed.extend(renamed_thread.map(|renamed| MetadataChange::Room { room: renamed.thread, community }));
        }
        if !renamed.is_empty() {
            self.shared.invalidator.metadata_changed(renamed).await;
        }
        Ok(())
    }
}
