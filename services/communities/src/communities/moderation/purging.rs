//! Cleanup after a ban: pauses the user's webhooks and bots, and removes their recent messages, reactions and titles.

use std::ops::RangeInclusive;

use hubbub_actors::answer::{OrUnavailable as _, unless_refused};
use hubbub_jobs::{JobError, Payload, Queue};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, EntryId, RoomId, Seq, UserId},
    time::Timestamp,
};
use hubbub_storage::metadata::SanctionKind;
use serde::{Deserialize, Serialize};

use super::Moderation;
use crate::communities::{
    integrations::Integrations,
    removal::{Reach, Removal},
};

/// Initial and maximum number of events scanned per read. Most rooms are quiet.
const CHUNK_MIN: u64 = 64;
const CHUNK_MAX: u64 = 32_768;

/// The job that removes what a banned user has written in the community at `since` or later; nothing if that is
/// `banned_at`.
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
    /// Returns the bots that are paused.
    pub(crate) async fn purge(self, job: Purge) -> Result<Vec<EntryId>, JobError> {
        let (Purge { community, by, user, since, banned_at }, env) = (job, &self.shared.env);
        let rooms = env.store.rooms_written_in(community, user, since).await?;
        let heads = env.store.heads(&rooms).await?;
        // A late attempt spares what the user has written since the ban ended. Read after the heads for that reason.
        let sanctions = env.store.sanctions_of(community, user).await?;
        let is_banned = sanctions.iter().any(|one| one.kind == SanctionKind::Ban && one.is_active(env.now()));
        let time = since..=if is_banned { Timestamp(i64::MAX) } else { banned_at };
        let integrations = Integrations::new(&self.shared);
        let bots = if is_banned { integrations.pause_made_by(by, community, user).await? } else { Vec::new() };
        if since == banned_at {
            return Ok(bots);
        }
        // Messages go first: they are what members see, and the store knows the rooms that have any.
        let mut outcome = Ok(());
        for (room, head) in rooms.into_iter().zip(heads) {
            let seqs = self.sent_in(room, head, user, &time).await?;
            let purged = self.shared.purge_room(by, user, room, seqs, Some(since)).await;
            // A room may have been deleted, and an unresponsive one must not block the others.
            outcome = outcome.and(unless_refused(purged).map(drop));
        }
        outcome?;
        Box::pin(Removal::new(&self.shared, by, user, Reach::Purge(community, time)).run()).await?;
        Ok(bots)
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
        let (mut found, mut until, mut stretch) = (Vec::new(), head, CHUNK_MIN);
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
            (until, stretch) = (after, CHUNK_MAX.min(stretch * 8));
        }
        Ok(found)
    }
}
