//! The task that turns changes of heads and markers into pushes of badges. It never waits for the store.

use std::{sync::Arc, time::Duration};

use hubbub_protocol::{frame::Frame, ids::RoomId};
use tokio::time::{Instant, sleep, timeout_at};

use super::{
    badges::by_room,
    state::{Shared, State},
    view::{Push, Synced},
};

/// Followers served under the lock before others get their turn: about 0.5 ms of writes.
const SERVED_AT_ONCE: usize = 64;
/// The pause after a round, in which a busy room's commits gather.
const PAUSE: Duration = Duration::from_millis(10);
/// When a connection that was full is tried again.
const RETRY_AFTER: Duration = Duration::from_secs(1);

impl Shared {
    /// Pushes badges, forever.
    pub(super) async fn push_badges(&self) {
        loop {
            match self.round() {
                Some(due_at) if due_at <= Instant::now() => tokio::task::yield_now().await,
                next => {
                    sleep(PAUSE).await;
                    match next {
                        Some(due_at) => _ = timeout_at(due_at, self.changes.wait()).await,
                        None => self.changes.wait().await,
                    }
                }
            }
        }
    }

    /// Takes the changes and serves some followers; returns when the next one is due.
    fn round(&self) -> Option<Instant> {
        let state = &mut *self.state.lock();
        let (changed, now) = (self.changes.take(), Instant::now());
        let rooms =
            if changed.any_room { state.followers.audiences.keys().copied().collect() } else { changed.rooms };
        self.rooms_changed(state, rooms, now);
        for (user, room) in changed.read {
            if state.followers.marker_moved(user, room, now) {
                state.lookups.mentions.entry((Some(user), room)).or_default();
            }
        }
        for ((whom, room), seq) in changed.mentions {
            let is_here = whom.is_none_or(|user| !state.followers.of_user(user).is_empty());
            if is_here && !state.followers.mentions_changed(whom, room, seq, now) {
                state.lookups.mentions.insert((whom, room), seq);
            }
        }
        if !state.lookups.mentions.is_empty() {
            self.has_lookups.notify_one();
        }
        for _ in 0..SERVED_AT_ONCE {
            if !self.serve_next(state, now) {
                break;
            }
        }
        state.followers.queue.first().map(|(due_at, _)| *due_at)
    }

    /// Applies the cached activity of these rooms, and queues lookups for the rest.
    pub(super) fn rooms_changed(&self, state: &mut State, rooms: impl IntoIterator<Item = RoomId>, now: Instant) {
        let queued = state.followers.queue.len();
        for room in rooms {
            if !state.followers.audiences.contains_key(&room) {
                continue;
            }
            if let Some(activity) = self.heads.known(room) {
                state.followers.room_changed(room, activity, now);
            } else if state.lookups.activity.insert(room) {
                self.has_lookups.notify_one();
            }
        }
        if state.followers.queue.len() > queued {
            self.changes.wake();
        }
    }

    /// Serves the follower who has waited longest; returns whether one was due.
    fn serve_next(&self, State { followers, .. }: &mut State, now: Instant) -> bool {
        let Some(&(due_at, slot)) = followers.queue.first().filter(|(due_at, _)| *due_at <= now) else {
            return false;
        };
        followers.queue.remove(&(due_at, slot));
        let Some(follower) = followers.get(slot) else { return true };
        follower.due_at = None;
        if follower.is_stale {
            // It is scheduled again with its new views.
            return true;
        }
        let badges = followers.changed_badges(slot, &self.markers);
        if let Some(follower) = followers.get(slot).filter(|_| !badges.is_empty()) {
            let push = Push::Sync(Synced { badges: by_room(&badges), ..Synced::default() });
            if !follower.client.connection.offer(&Arc::new(Frame::of(&push))) {
                followers.schedule_at(slot, now + RETRY_AFTER);
                return true;
            }
            follower.pushed_at = Some(now);
            followers.told(slot, &badges);
        }
        followers.settled(slot);
        true
    }
}
