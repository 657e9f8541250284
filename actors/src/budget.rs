//! Keeps the number of actors within a budget: from 80 % of it, unused actors are evicted, least recently used first.
//!
//! Disconnected sessions go first, since a resume restores their saved state. Next are rooms without local followers,
//! which the next request reloads. Users live only while they have a device or watcher, and relays while they have a
//! follower. Actors in use are never evicted. The edge limits the number of connections.
//!
//! # Invariants
//!
//! * A room is evicted only while it has no queued requests and no followers; its pending appends are still
//!   acknowledged.
//! * Eviction loses nothing: a successor loads from the log once its appender has settled.

use std::{sync::Arc, time::Duration};

use hubbub_protocol::ids::RoomId;
use ractor::ActorRef;

use crate::{
    env::{Counters, Env},
    observed::{Observed, query_actor},
    room::RoomMessage,
    session::{SessionMessage, SessionRegistry},
    slots::Slots,
    user::Users,
};

/// How often the budget is checked.
pub const SWEEP_INTERVAL: Duration = Duration::from_secs(1);
/// Pause after a sweep that evicted nothing. A sweep scans every actor, about 10 ms for 100,000.
pub const EMPTY_SWEEP_BACKOFF: Duration = Duration::from_secs(10);
/// Evictions per sweep, so that a burst of disconnects is spread over several seconds.
const EVICTIONS_MAX: usize = 1_000;
/// How often an evicted room is polled for pending appends.
const SETTLE_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Polls after which the room is stopped anyway: 10 s, twice the appender's time limit for a batch.
const SETTLE_POLLS_MAX: u32 = 200;

/// How many of `active` actors to evict under a budget of `actors_max`.
const fn surplus(active: usize, actors_max: usize) -> usize {
    let surplus = active.saturating_sub(actors_max - actors_max / 5);
    if surplus < EVICTIONS_MAX { surplus } else { EVICTIONS_MAX }
}

/// Keeps the actors in memory within the budget.
#[derive(Debug, Clone)]
pub struct Budget {
    pub(crate) env: Arc<Env>,
    pub(crate) slots: Arc<Slots>,
    pub(crate) sessions: Arc<SessionRegistry>,
    pub(crate) users: Users,
}

impl Budget {
    /// Evicts surplus actors. Returns how many were evictable, or `None` if there was no surplus.
    pub fn sweep(&self) -> Option<usize> {
        let actors_max = self.env.config.actors_max;
        let active = self.sessions.count() + self.users.count() + self.slots.actors();
        let surplus = surplus(active, actors_max);
        if surplus == 0 {
            return None;
        }
        let away = self.sessions.longest_away(surplus);
        for session in &away {
            // The session's actor decides, since the client may have just reconnected.
            let _ = self.sessions.send(*session, SessionMessage::LeaveIfAway);
        }
        let mut rooms = 0;
        for room in self.slots.least_used(surplus - away.len()) {
            if let Some(actor) = self.slots.take_idle(room) {
                rooms += 1;
                tokio::spawn(end_settled(room, actor));
            }
        }
        let gone = away.len() + rooms;
        Counters::add(&self.env.counters.passivated, gone as u64);
        if gone == 0 {
            tracing::warn!(
                actors = active,
                "{active} of {actors_max} actors are in memory, and none can be evicted"
            );
        }
        Some(gone)
    }

    /// Sweeps periodically, and puts idle sessions and users to rest.
    pub(crate) async fn run(self) {
        let mut pause = Duration::ZERO;
        loop {
            if pause.is_zero() && self.sweep() == Some(0) {
                pause = EMPTY_SWEEP_BACKOFF;
            }
            self.sessions.rest_quiet();
            self.users.rest_quiet();
            tokio::time::sleep(SWEEP_INTERVAL).await;
            pause = pause.saturating_sub(SWEEP_INTERVAL);
        }
    }
}

/// Stops an evicted room once its appends have settled and been acknowledged.
async fn end_settled(room: RoomId, actor: ActorRef<RoomMessage>) {
    for _ in 0..SETTLE_POLLS_MAX {
        match query_actor(Some(actor.clone()), RoomMessage::Observe).await {
            Observed::NotHere => return,
            Observed::Here(status) if status.in_flight == 0 => break,
            Observed::Here(_) => tokio::time::sleep(SETTLE_POLL_INTERVAL).await,
            // Draining still handles its queued messages first.
            Observed::Silent => break,
        }
    }
    tracing::debug!(room.id = %room, "evicting room {room}");
    // This fails only if the actor is already stopping.
    let _ = actor.drain();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sweep_is_capped_and_keeps_four_fifths_of_budget() {
        assert_eq!([surplus(0, 10), surplus(8, 10), surplus(9, 10), surplus(15, 10)], [0, 0, 1, 7]);
        assert_eq!([surplus(1, 0), surplus(0, 0)], [1, 0]);
        assert_eq!(surplus(1_000_000, 10), EVICTIONS_MAX);
    }
}
