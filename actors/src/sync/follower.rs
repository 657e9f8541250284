//! A connection that has sent `sync`: its last pushed state and its push schedule.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use hubbub_protocol::{
    ids::{RoomId, Seq, SessionId, UserId},
    time::Timestamp,
};
use tokio::time::Instant;

use super::{slot_set::Slot, view::View};
use crate::{connection::Connection, heads::table::Activity};

/// Minimum interval between pushes to a visible client, unless it is mentioned by name.
const VISIBLE_INTERVAL: Duration = Duration::from_millis(250);
/// Batching intervals for a hidden client: for newly unread rooms, and for mentions of everyone.
const HIDDEN_INTERVAL: Duration = Duration::from_secs(5);
const HIDDEN_EVERYONE_INTERVAL: Duration = Duration::from_secs(1);
/// Hidden clients are staggered over this many phases of the interval, to avoid bursts of pushes.
const PHASES: u32 = 50;

/// How soon a badge is pushed.
#[derive(Debug, Clone, Copy)]
pub(super) enum Urgency {
    /// It concerns this user alone.
    Personal,
    /// Everyone is mentioned.
    Everyone,
    /// A room turns unread or read.
    Ordinary,
}

/// A thread whose mentions may have changed. Threads are in no list, so the visibility of `parent` decides.
#[derive(Debug, Clone, Copy)]
pub(super) struct Thread {
    pub(super) id: RoomId,
    pub(super) parent: RoomId,
    /// None once it is deleted.
    pub(super) activity: Option<Activity>,
}

/// A badge with mentions that a client has.
#[derive(Debug, Clone, Copy)]
pub(super) struct PushedMentions {
    pub(super) room: RoomId,
    /// The room itself or, for a thread, its parent.
    pub(super) listed: RoomId,
    pub(super) head: Seq,
    pub(super) mentions: u64,
}

/// A session's state at the time of `sync`.
#[derive(Debug)]
pub(crate) struct Client {
    pub(crate) session: SessionId,
    pub(crate) user: UserId,
    pub(crate) connection: Arc<dyn Connection>,
    pub(crate) wants_badges: bool,
    pub(crate) is_hidden: bool,
    /// The rooms whose events it gets, and whose messages therefore need no badge.
    pub(crate) live: BTreeSet<RoomId>,
}

#[derive(Debug)]
pub(super) struct Follower {
    pub(super) client: Client,
    /// Distinguishes this follower from a later one in the same slot.
    pub(super) serial: u64,
    pub(super) views: Vec<Arc<View>>,
    /// Whether metadata has changed since `views` were built. It then gets no badge, as it may have lost the room.
    pub(super) is_stale: bool,
    pub(super) expires_at: Option<Timestamp>,
    pub(super) mentions: Vec<PushedMentions>,
    /// The rooms and threads whose badges are to be checked.
    pub(super) due: Vec<RoomId>,
    pub(super) due_threads: Vec<Thread>,
    /// Those of `due` whose badge the client may have wrong although it has not changed here.
    pub(super) uncertain: Vec<RoomId>,
    pub(super) due_at: Option<Instant>,
    pub(super) pushed_at: Option<Instant>,
}

impl Follower {
    pub(super) const fn new(client: Client, serial: u64) -> Self {
        Self {
            client,
            serial,
            views: Vec::new(),
            is_stale: false,
            expires_at: None,
            mentions: Vec::new(),
            due: Vec::new(),
            due_threads: Vec::new(),
            uncertain: Vec::new(),
            due_at: None,
            pushed_at: None,
        }
    }

    pub(super) fn mentions_in(&self, room: RoomId) -> u64 {
        self.mentions.iter().find(|entry| entry.room == room).map_or(0, |entry| entry.mentions)
    }

    pub(super) fn push_mentions(&mut self, entry: PushedMentions) {
        self.mentions.retain(|other| other.room != entry.room);
        self.mentions.extend((entry.mentions > 0).then_some(entry));
    }

    /// When a badge of this urgency is pushed. `origin` is any fixed moment in the past.
    pub(super) fn push_time(&self, slot: Slot, urgency: Urgency, origin: Instant, now: Instant) -> Instant {
        let period = match urgency {
            Urgency::Personal => return now,
            _ if !self.client.is_hidden => return self.pushed_at.map_or(now, |at| now.max(at + VISIBLE_INTERVAL)),
            Urgency::Everyone => HIDDEN_EVERYONE_INTERVAL,
            Urgency::Ordinary => HIDDEN_INTERVAL,
        };
        let phase = period / PHASES * u32::try_from(slot % PHASES as usize).unwrap_or(0);
        let into_period = (now - origin + phase).as_nanos() % period.as_nanos();
        now + period - Duration::from_nanos(u64::try_from(into_period).unwrap_or(0))
    }
}
