//! Users' personal data: favourite rooms and unread marks (here), `saved` messages with reminders, `scheduled` messages
//! and `drafts`.
//!
//! A change is stored first, and then a `user` push tells the user's devices to read the list again. What is due at a
//! time is executed by whichever node leases it.

mod drafts;
mod saved;
mod scheduled;

use std::{sync::Arc, time::Duration};

use hubbub_actors::{
    Handles,
    answer::OrUnavailable,
    env::Env,
    metadata_cache::{Access, MetadataCache},
    peers::Notifier,
    room::Rooms,
    user_locks::UserLocks,
};
use hubbub_jobs::Runner;
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq, UserId},
    rest::RoomPreference,
    room::RoomKind,
    time::Timestamp,
};
use hubbub_storage::jobs::{Lease, REMINDER, SCHEDULED_MESSAGE};

/// How often the store is polled for due items.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The batch size and lease duration for due reminders and scheduled messages.
const DUE_MAX: usize = 500;
const LEASE_MS: i64 = 10_000;
/// How far ahead a reminder or a message may be scheduled: a year.
const AHEAD_MS_MAX: i64 = 366 * 24 * 3_600 * 1_000;

/// The personal lists of all users.
#[derive(Debug, Clone)]
pub struct Personal {
    env: Arc<Env>,
    metadata_cache: Arc<MetadataCache>,
    user_locks: Arc<UserLocks>,
    notifier: Arc<Notifier>,
    rooms: Rooms,
}

impl Personal {
    #[must_use]
    pub fn new(actors: Handles) -> Self {
        let Handles { env, metadata_cache, user_locks, notifier, rooms, .. } = actors;
        Self { env, metadata_cache, user_locks, notifier, rooms }
    }

    fn push_changed(&self, user: UserId, field: &str) {
        self.notifier.push_user_field(&[user], field, true.into());
    }

    fn check_is_ahead(&self, field: &str, at: Timestamp) -> Result<(), Refusal> {
        let now = self.env.now();
        if at > now && at <= now.plus_ms(AHEAD_MS_MAX) {
            return Ok(());
        }
        Err(Refusal::field(field, format!("`{field}` must be in the future, and at most a year from now")))
    }

    async fn access(&self, user: UserId, room: RoomId) -> Result<Access, Refusal> {
        let access = self.metadata_cache.access(user, room).await?;
        if access.room.kind == RoomKind::Community { Err(Refusal::not_found("room")) } else { Ok(access) }
    }

    /// Up to `limit` rooms that `user` has marked, by id after `after`.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn room_preferences(
        &self,
        user: UserId,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<RoomPreference>, Refusal> {
        self.env.store.room_preferences(user, after, limit).await.or_unavailable()
    }

    /// Adds a room to the favourites, or removes it, which needs no access.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `unavailable`.
    pub async fn set_favourite(&self, user: UserId, room: RoomId, favourite: bool) -> Result<(), Refusal> {
        if favourite {
            self.access(user, room).await?;
        }
        self.env.store.set_favourite(user, room, favourite).await.or_unavailable()?;
        self.push_changed(user, "room_preferences_changed");
        Ok(())
    }

    /// Marks a room as unread from `seq` on, or removes the mark. The read marker stays where it is.
    ///
    /// # Errors
    /// `not_found`, `not_member`, `unavailable`.
    pub async fn set_unread_from(&self, user: UserId, room: RoomId, seq: Option<Seq>) -> Result<(), Refusal> {
        if let Some(seq) = seq {
            self.access(user, room).await?;
            if seq > self.rooms.head(room).await? {
                return Err(Refusal::not_found("message"));
            }
        }
        self.env.store.set_unread_from(user, room, seq).await.or_unavailable()?;
        self.push_changed(user, "room_preferences_changed");
        Ok(())
    }

    fn lease(&self) -> Lease {
        Lease::new(self.env.now(), LEASE_MS, DUE_MAX)
    }

    pub fn register_jobs(&self, runner: &mut Runner) {
        runner.repeat(REMINDER, self, |this| async move { Ok(pause_after(this.remind().await?)) });
        runner.repeat(SCHEDULED_MESSAGE, self, |this| async move { Ok(pause_after(this.send_scheduled().await?)) });
    }
}

const fn pause_after(handled: usize) -> Duration {
    if handled < DUE_MAX { POLL_INTERVAL } else { Duration::ZERO }
}
