//! Removes messages that are older than the `retention_days` of their room or community.
//!
//! # Order of effects
//!
//! First a cut is appended to the room's log: clients, search and pages take it as a purge, and it keeps the room's
//! head in the store. A job that commits with it then deletes the events in small transactions, beside the appends.

mod expired;

use std::{collections::HashMap, sync::Arc, time::Duration};

use hubbub_actors::{Caller, answer::OrUnavailable as _, peers::MetadataChange, room::side_effects::SideEffects};
use hubbub_jobs::{JobError, Payload, Periodic, Queue, Runner};
use hubbub_protocol::{
    error::Refusal,
    event::{Event, EventBody},
    ids::{CommunityId, RoomId, Seq},
    permissions::Permissions,
    rest::{RetentionPreview, checked_retention},
    room::RoomKind,
    time::Timestamp,
};
use hubbub_storage::{
    Effect, ErrorChain,
    jobs::Job,
    metadata::{Community, Room},
};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use self::expired::Expired;
use super::{moves::MessageMoves, shared::Shared};

const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// The interval between passes over all communities, and the delay before the first.
const SWEEP_INTERVAL: Duration = Duration::from_hours(1);
const INITIAL_DELAY: Duration = Duration::from_secs(5);
const COMMUNITIES_AT_ONCE: usize = 500;
/// Time for log followers to read a cut before the events at their positions are deleted.
const REMOVE_AFTER_MS: i64 = 2_000;
/// Events that are deleted in one transaction, and the pause that lets appends in between.
const REMOVED_AT_ONCE: usize = 500;
const REMOVE_PAUSE: Duration = Duration::from_millis(20);
/// Time limit for a preview's count.
const PREVIEW_TIMEOUT: Duration = Duration::from_secs(5);

/// Applies a community's settings after they have changed.
#[derive(Debug, Serialize, Deserialize)]
struct Apply {
    community: CommunityId,
}

impl Payload for Apply {
    const QUEUE: Queue = Queue::new("apply_retention", 1);
}

/// Deletes the events up to a cut.
#[derive(Debug, Serialize, Deserialize)]
struct Remove {
    room: RoomId,
    to: Seq,
}

impl Payload for Remove {
    const QUEUE: Queue = Queue::new("remove_expired", 1);
}

/// A room that has a retention, with its threads.
struct Limited {
    room: RoomId,
    threads: Vec<Room>,
    days: u32,
}

/// The rooms among `all` for which `days_of` gives a retention.
fn limited(all: Vec<Room>, days_of: impl Fn(&Room) -> Option<u32>) -> Vec<Limited> {
    let (mut threads, mut rooms) = (HashMap::<RoomId, Vec<Room>>::new(), Vec::new());
    for room in all.into_iter().filter(|room| room.kind != RoomKind::Community) {
        match room.parent {
            Some(parent) => threads.entry(parent.room).or_default().push(room),
            None => rooms.extend(days_of(&room).filter(|days| *days > 0).map(|days| (room.id, days))),
        }
    }
    let with_threads = |(room, days)| Limited { room, threads: threads.remove(&room).unwrap_or_default(), days };
    rooms.into_iter().map(with_threads).collect()
}

#[derive(Debug, Clone)]
pub struct Retention {
    shared: Arc<Shared>,
}

impl Retention {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    pub(crate) fn register_jobs(&self, runner: &mut Runner) {
        let periodic = Periodic { first: INITIAL_DELAY, ..Periodic::new("retention", SWEEP_INTERVAL) };
        runner.periodic(periodic, self, |this| async move { this.apply_to_all().await.map(|()| None) });
        runner.queue(self, |this, Apply { community }| async move {
            let Some(community) = this.shared.env.store.community(community).await? else { return Ok(()) };
            let recorded = MessageMoves::new(&this.shared).record_earlier().await;
            Ok(this.apply(&community, false).await.and(recorded)?)
        });
        runner.queue(self, |this, Remove { room, to }| async move {
            while !this.shared.env.store.remove_events(room, to, REMOVED_AT_ONCE).await? {
                sleep(REMOVE_PAUSE).await;
            }
            Ok(this.shared.notifier.messages_expired(room, to).await?)
        });
    }

    fn before(&self, days: u32) -> Timestamp {
        self.shared.env.now().plus_ms(-i64::from(days) * DAY_MS)
    }

    /// What a retention of `days` would remove from the community's rooms that have none of their own.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn preview_community(
        &self,
        caller: Caller,
        community: CommunityId,
        days: u32,
    ) -> Result<RetentionPreview, Refusal> {
        self.shared.require(caller, community, Permissions::MANAGE_COMMUNITY, "change the community").await?;
        self.preview(community, days, |room| room.retention_days.is_none()).await
    }

    /// What a retention of `days` would remove from a room and its threads.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn preview_room(&self, caller: Caller, id: RoomId, days: u32) -> Result<RetentionPreview, Refusal> {
        let (room, permissions) = self.shared.room_metadata(caller, id).await?;
        let Some(community) = room.community.filter(|_| room.parent.is_none()) else {
            return Err(Refusal::field("room", "only rooms of communities have `retention_days`"));
        };
        if !permissions.has(Permissions::MANAGE_ROOM) {
            return Err(Refusal::forbidden("change this room"));
        }
        self.preview(community, days, |room| room.id == id).await
    }

    async fn preview(
        &self,
        community: CommunityId,
        days: u32,
        is_meant: impl Fn(&Room) -> bool + Send,
    ) -> Result<RetentionPreview, Refusal> {
        checked_retention("days", Some(days))?;
        let (store, deadline) = (&*self.shared.env.store, Instant::now() + PREVIEW_TIMEOUT);
        let all = store.rooms_of(community, true).await.or_unavailable()?;
        let before = self.before(days);
        let mut preview = RetentionPreview { before, messages: 0, files: 0, file_bytes: 0, complete: true };
        for Limited { room, threads, .. } in limited(all, |room| is_meant(room).then_some(days)) {
            for log in [room].into_iter().chain(threads.into_iter().map(|thread| thread.id)) {
                let expired = Expired::find(store, log, before, Some(deadline)).await.or_unavailable()?;
                preview.messages += expired.messages;
                preview.files += expired.files;
                preview.file_bytes += expired.file_bytes;
                preview.complete &= !expired.is_partial;
            }
        }
        Ok(preview)
    }

    /// Applies the community's settings now instead of within the hour.
    pub(super) async fn apply_soon(&self, community: CommunityId) {
        let jobs = &self.shared.env.jobs;
        if let Err(error) = jobs.enqueue(vec![jobs.job(&Apply { community })]).await {
            tracing::warn!(error = %ErrorChain(&error), "could not schedule retention; it applies within the hour");
        }
    }

    async fn apply_to_all(&self) -> Result<(), JobError> {
        let (mut after, mut outcome) = (None, MessageMoves::new(&self.shared).record_earlier().await);
        loop {
            let communities = self.shared.env.store.list_communities(None, after, COMMUNITIES_AT_ONCE).await?;
            for community in &communities {
                // A failure in one room must not stop retention in the others.
                outcome = outcome.and(self.apply(community, true).await);
            }
            after = communities.last().map(|last| last.id);
            if communities.len() < COMMUNITIES_AT_ONCE {
                return Ok(outcome?);
            }
        }
    }

    /// `is_routine` leaves a room alone until its oldest message is overdue by a 24th of the retention, at most a day,
    /// so that its log is not filled with cuts.
    async fn apply(&self, community: &Community, is_routine: bool) -> Result<(), Refusal> {
        let store = &*self.shared.env.store;
        let days_of = |room: &Room| room.retention_days.or(community.retention_days);
        if limited(store.rooms_of(community.id, false).await.or_unavailable()?, days_of).is_empty() {
            return Ok(());
        }
        for limited in limited(store.rooms_of(community.id, true).await.or_unavailable()?, days_of) {
            let before = self.before(limited.days);
            let slack = if is_routine { DAY_MS.min(i64::from(limited.days) * DAY_MS / 24) } else { 0 };
            store.delete_old_drafts(limited.room, before).await.or_unavailable()?;
            self.apply_to_room(community, &limited, before, before.plus_ms(-slack)).await?;
        }
        Ok(())
    }

    async fn apply_to_room(
        &self,
        community: &Community,
        Limited { room, threads, .. }: &Limited,
        before: Timestamp,
        overdue: Timestamp,
    ) -> Result<(), Refusal> {
        let store = &*self.shared.env.store;
        let due = |expired: &Expired| expired.oldest.filter(|oldest| *oldest < overdue).map(|_| expired.to);
        let to = due(&Expired::find(store, *room, before, None).await.or_unavailable()?);
        for (thread, parent) in threads.iter().filter_map(|thread| Some((thread, thread.parent?))) {
            let expired = Expired::find(store, thread.id, before, None).await.or_unavailable()?;
            let first_goes = Some(parent.seq) <= to;
            if let Some(head) = expired.emptied_at
                && (first_goes || store.message(*room, parent.seq).await.or_unavailable()?.is_none())
            {
                self.delete_thread(community, thread.id, head).await?;
                continue;
            }
            if first_goes || due(&expired).is_some() {
                let origin = self.shared.rooms.origin_of(thread).await?;
                store.put_thread_origin(thread.id, origin).await.or_unavailable()?;
            }
            if let Some(to) = due(&expired) {
                self.cut(community, thread.id, to, Vec::new()).await?;
            }
            if first_goes {
                self.forget_quoted_title(community, thread.id, *room, parent.seq).await?;
            }
        }
        match to {
            Some(to) => self.cut(community, *room, to, Vec::new()).await,
            None => Ok(()),
        }
    }

    async fn cut(
        &self,
        community: &Community,
        room: RoomId,
        to: Seq,
        mut effects: Vec<Effect>,
    ) -> Result<(), Refusal> {
        let due_at = Some(self.shared.env.now().plus_ms(REMOVE_AFTER_MS));
        effects.push(Effect::AddJob(Box::new(Job { due_at, ..self.shared.env.jobs.job(&Remove { room, to }) })));
        self.shared.rooms.record(room, community.owner, EventBody::cut_at(to), effects).await.map(drop)
    }

    /// Deletes a thread of which no message is left, unless somebody has written in it since `head`.
    async fn delete_thread(&self, community: &Community, thread: RoomId, head: Seq) -> Result<(), Refusal> {
        if self.shared.rooms.head(thread).await? == head {
            self.cut(community, thread, head, vec![Effect::DeleteRoom(thread)]).await?;
            self.changed(community, thread).await;
            self.shared.invalidator.room_deleted(thread, Vec::new()).await;
        }
        Ok(())
    }

    /// Removes a thread's title if it is the start of the message at `seq`, which is about to go.
    async fn forget_quoted_title(
        &self,
        community: &Community,
        thread: RoomId,
        room: RoomId,
        seq: Seq,
    ) -> Result<(), Refusal> {
        let Shared { env, metadata_cache, .. } = &*self.shared;
        let Some(first) = env.store.message(room, seq).await.or_unavailable()? else { return Ok(()) };
        let cut = Event { room, seq, ts: first.ts, by: community.owner, key: None, body: EventBody::cut_at(seq) };
        let side_effects = SideEffects::of(&cut, Some(&first), |named| metadata_cache.cached_name(room, named));
        if side_effects.renamed_thread.is_some() {
            env.store.apply(&side_effects.to_store().collect::<Vec<_>>()).await.or_unavailable()?;
            self.changed(community, thread).await;
        }
        Ok(())
    }

    async fn changed(&self, community: &Community, room: RoomId) {
        let change = MetadataChange::Room { room, community: Some(community.id) };
        self.shared.invalidator.metadata_changed(vec![change]).await;
    }
}
