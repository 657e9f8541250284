//! The task that reads uncached data for badges and lists, so that the pushing task never waits.

use std::{collections::HashSet, time::Duration};

use futures_util::future::try_join_all;
use hubbub_protocol::{error::Refusal, ids::RoomId};
use tokio::time::{Instant, sleep};

use super::{
    follower::{Thread, Urgency},
    state::{Lookups, Shared, State},
};

/// The pause after a round, and after one that failed.
const PAUSE: Duration = Duration::from_millis(10);
const RETRY_AFTER: Duration = Duration::from_millis(500);

impl Shared {
    /// Those of `rooms` that are threads.
    pub(super) async fn threads(&self, rooms: &[RoomId]) -> Result<Vec<Thread>, Refusal> {
        let found = try_join_all(rooms.iter().map(|room| self.metadata_cache.room(*room))).await?;
        let (ids, parents): (Vec<RoomId>, Vec<RoomId>) =
            found.into_iter().flatten().filter_map(|room| Some((room.id, room.parent?.room))).unzip();
        let activity = self.heads.recent_activity(&ids).await?;
        let threads = ids.into_iter().zip(parents).zip(activity);
        Ok(threads.map(|((id, parent), activity)| Thread { id, parent, activity: Some(activity) }).collect())
    }

    /// The loop that serves pending lookups.
    pub(super) async fn look_up(&self) {
        loop {
            self.has_lookups.notified().await;
            let pending = std::mem::take(&mut self.state.lock().lookups);
            if self.read(&pending).await.is_ok() {
                self.changes.wake();
                sleep(PAUSE).await;
                continue;
            }
            sleep(RETRY_AFTER).await;
            let lookups = &mut self.state.lock().lookups;
            lookups.activity.extend(pending.activity);
            lookups.metadata.extend(pending.metadata);
            pending.mentions.into_iter().for_each(|(of, seq)| _ = lookups.mentions.entry(of).or_insert(seq));
            self.has_lookups.notify_one();
        }
    }

    async fn read(&self, pending: &Lookups) -> Result<(), Refusal> {
        // The results arrive as badge changes.
        self.heads.recent_activity(&pending.activity.iter().copied().collect::<Vec<_>>()).await?;
        self.changes.rooms(pending.activity.iter().copied());
        self.read_metadata(&pending.metadata).await?;

        let rooms: HashSet<RoomId> = pending.mentions.keys().map(|(_, room)| *room).collect();
        let mut threads = self.threads(&Vec::from_iter(rooms)).await?;
        threads.sort_unstable_by_key(|thread| thread.id);
        let (followers, now) = (&mut self.state.lock().followers, Instant::now());
        for (&(whom, room), &seq) in &pending.mentions {
            let Ok(at) = threads.binary_search_by_key(&room, |thread| thread.id) else { continue };
            let mut thread = threads[at];
            thread.activity.iter_mut().for_each(|activity| activity.head = activity.head.max(seq));
            followers.thread_changed(whom, thread, now);
        }
        Ok(())
    }

    /// Reads the metadata of unlisted rooms, which may have become visible or be threads with mentions.
    async fn read_metadata(&self, rooms: &HashSet<RoomId>) -> Result<(), Refusal> {
        let found = try_join_all(rooms.iter().map(|room| self.metadata_cache.room(*room))).await?;
        let gone: HashSet<RoomId> =
            rooms.iter().zip(&found).filter(|(_, room)| room.is_none()).map(|(id, _)| *id).collect();
        let listed = || found.iter().flatten().filter(|room| room.parent.is_none());
        let communities: HashSet<_> = listed().filter_map(|room| room.community).collect();
        let conversations: Vec<RoomId> =
            listed().filter(|room| room.community.is_none()).map(|room| room.id).collect();
        let people = self.metadata_cache.people_of(&conversations).await?;

        let state = &mut *self.state.lock();
        communities.into_iter().for_each(|community| state.community_changed(community));
        people.iter().flat_map(|people| people.iter()).for_each(|user| state.user_changed(*user));
        if !gone.is_empty() {
            state.threads_deleted(&gone);
        }
        self.has_stale.notify_one();
        Ok(())
    }
}

impl State {
    fn threads_deleted(&mut self, gone: &HashSet<RoomId>) {
        let now = Instant::now();
        let followers =
            self.followers.slots.iter().enumerate().filter_map(|(slot, one)| Some((slot, one.as_ref()?)));
        let told = followers.flat_map(|(slot, follower)| follower.mentions.iter().map(move |told| (slot, *told)));
        for (slot, told) in told.filter(|(_, told)| gone.contains(&told.room)).collect::<Vec<_>>() {
            let thread = Thread { id: told.room, parent: told.listed, activity: None };
            self.followers.check_thread(slot, thread, Urgency::Everyone, now);
        }
    }
}
