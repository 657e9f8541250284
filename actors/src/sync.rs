//! Keeps the room lists and badges of sessions up to date, for those that have sent `sync`.
//!
//! Each node serves its own sessions from what it has in memory: cached metadata, heads and markers. Nothing is
//! subscribed room by room, and nothing is stored.
//!
//! * `view` and `views`: a list as a member sees it, and its cursor.
//! * `lists`: the answer to `sync`, and pushes after metadata has changed.
//! * `badges` and `pushing`: whose badges a commit or a marker changes, and the task that pushes them.
//! * `lookups`: reads of the store on their behalf.
//!
//! # Invariants
//!
//! * Once [`Syncer::metadata_changed`] has returned, no push uses the old metadata: affected followers are *stale*, and
//!   get nothing until their views are rebuilt.
//! * What a follower was told is recorded only when its connection has taken the frame, so no change is lost.
//!
//! # Failure
//!
//! While the store does not answer, stale followers wait. After a panic all followers are asked to reconnect.

mod badges;
mod follower;
mod followers;
mod invalidations;
mod lists;
mod lookups;
mod pushing;
mod slot_set;
mod state;
mod view;
mod views;

use std::{panic::AssertUnwindSafe, sync::Arc};

use futures_util::FutureExt as _;
use hubbub_protocol::{
    error::{CloseCode, Refusal},
    ids::{RoomId, SessionId, UserId},
};
use parking_lot::Mutex;
use tokio::{sync::Notify, time::Instant};

pub(crate) use self::{follower::Client, lists::Question, view::cursor_of};
use self::{follower::Urgency, state::Shared, views::Views};
use crate::{
    badge_changes::BadgeChanges,
    env::{Counters, Env},
    markers::Markers,
    metadata_cache::MetadataCache,
    peers::wire::MetadataChange,
};

#[derive(Debug)]
pub struct Syncer(Shared);

impl Syncer {
    pub(crate) fn new(
        env: Arc<Env>,
        metadata_cache: Arc<MetadataCache>,
        markers: Arc<Markers>,
        changes: Arc<BadgeChanges>,
    ) -> Self {
        Self(Shared {
            env,
            views: Views::new(metadata_cache.clone()),
            heads: metadata_cache.heads.clone(),
            metadata_cache,
            markers,
            changes,
            state: Mutex::default(),
            has_stale: Notify::new(),
            has_lookups: Notify::new(),
        })
    }

    /// Serves the followers, forever.
    pub(crate) async fn run(self: Arc<Self>) {
        loop {
            let tasks = async { tokio::join!(self.0.push_badges(), self.0.refresh_lists(), self.0.look_up()) };
            let _ = AssertUnwindSafe(tasks).catch_unwind().await;
            Counters::add(&self.0.env.counters.actors_failed, 1);
            tracing::error!("badge push task failed and is restarting; its clients reconnect");
            let followers = std::mem::take(&mut self.0.state.lock().followers);
            followers.slots.iter().flatten().for_each(|one| one.client.connection.close(CloseCode::GoingAway));
        }
    }

    /// Answers `sync`, and keeps the client up to date until [`Syncer::unfollow`].
    pub(crate) async fn follow(&self, client: Client, question: Question<'_>) -> Result<(), Refusal> {
        self.0.follow(client, question).await
    }

    pub(crate) fn unfollow(&self, user: UserId, session: SessionId) {
        self.0.state.lock().followers.remove(user, session);
    }

    /// Records that a session gets a room's events, or no longer does.
    pub(crate) fn set_live(&self, user: UserId, session: SessionId, room: RoomId, is_live: bool) {
        let followers = &mut self.0.state.lock().followers;
        let Some(slot) = followers.find(user, session) else { return };
        let Some(live) = followers.get(slot).map(|follower| &mut follower.client.live) else { return };
        if is_live {
            live.insert(room);
            if let Some(audience) =
                followers.audiences.get_mut(&room).filter(|audience| audience.all.contains(slot))
            {
                audience.unread.insert(slot);
            }
        } else if live.remove(&room) {
            followers.repeat(slot, room, Instant::now());
            self.0.changes.wake();
        }
    }

    pub(crate) fn set_hidden(&self, user: UserId, session: SessionId, is_hidden: bool) {
        let followers = &mut self.0.state.lock().followers;
        let Some(slot) = followers.find(user, session) else { return };
        followers.get(slot).into_iter().for_each(|follower| follower.client.is_hidden = is_hidden);
        if !is_hidden {
            followers.schedule(slot, Urgency::Personal, Instant::now());
            self.0.changes.wake();
        }
    }

    /// To be called after the metadata cache has dropped this metadata.
    pub(crate) fn metadata_changed(&self, metadata: &[MetadataChange]) {
        let mut state = self.0.state.lock();
        metadata.iter().for_each(|changed_item| state.changed_metadata(changed_item));
        if !state.lookups.metadata.is_empty() {
            self.0.has_lookups.notify_one();
        }
        if !state.followers.stale.is_empty() {
            self.0.has_stale.notify_one();
        }
    }

    /// Markers and mentions that were lost with a link or a node are in the store by now, and are read again.
    pub(crate) fn links_settled(&self) {
        self.0.markers.distrust();
        self.everything_changed();
    }

    /// To be called after the metadata cache has dropped everything.
    pub(crate) fn everything_changed(&self) {
        let mut state = self.0.state.lock();
        state.invalidations.note_everything();
        let slots = 0..state.followers.slots.len();
        state.followers.make_stale(slots);
        self.0.has_stale.notify_one();
    }
}
