//! Supervises the rooms and relays of one shard.
//!
//! Failures are isolated: a failed actor's slot is cleared, so that the next message starts a successor. A relay's
//! followers pass to its successor.
//!
//! A room that fails [`FAILURES_MAX`] times in [`FAILURE_WINDOW_MS`] is quarantined for a minute, during which
//! requests get `unavailable`. Store failures do not count, so rooms recover as soon as the store does.

use std::{
    collections::{HashMap, VecDeque},
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    error::{CloseCode, Refusal},
    ids::{RoomId, Seq},
    time::Timestamp,
};
use hubbub_storage::{Aftermath, BatchLoadError, StoreError};
use ractor::{Actor, ActorProcessingErr, ActorRef, RpcReplyPort, SupervisionEvent};

use crate::{
    answer::Answer,
    env::{Counters, Env},
    metadata_cache::MetadataCache,
    relay::{Follower, Relays, Subscription},
    room::{
        Rooms,
        message::{AppendFailed, NotOwner},
    },
    slots::Slots,
    supervision::Supervisors,
};

/// Failures after which a room is quarantined.
pub const FAILURES_MAX: usize = 3;
/// The window for counting failures, in milliseconds.
pub const FAILURE_WINDOW_MS: u64 = 60_000;
/// Time for a failed relay's state to be dropped, before its followers are taken over.
const ORPHANS_AFTER: Duration = Duration::from_millis(50);

/// Whether a store failure caused the actor to stop.
fn is_store_error(error: &ActorProcessingErr) -> bool {
    let read = error.downcast_ref::<StoreError>().or_else(|| match error.downcast_ref() {
        Some(BatchLoadError::Store(error)) => Some(error),
        _ => None,
    });
    error.is::<AppendFailed>()
        || error.is::<NotOwner>()
        || read.is_some_and(|error| error.aftermath() != Aftermath::NeedsRepair)
}

/// The mailbox of a shard's supervisor.
#[derive(Debug)]
pub enum ShardMessage {
    /// Take over the followers of a relay that died.
    TakeOver(RoomId),
    /// Requests the actor's status.
    Observe(RpcReplyPort<ShardStatus>),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShardStatus {
    /// Rooms that failed within [`FAILURE_WINDOW_MS`], by id, and how often.
    pub failing: Vec<(RoomId, usize)>,
}

#[derive(Debug)]
pub struct Dependencies {
    pub(crate) env: Arc<Env>,
    pub(crate) supervisors: Arc<Supervisors>,
    pub(crate) slots: Arc<Slots>,
    pub(crate) metadata_cache: Arc<MetadataCache>,
    pub(crate) rooms: Rooms,
    pub(crate) relays: Relays,
}

/// Supervises the rooms and relays of one shard.
#[derive(Debug)]
pub struct ShardActor;

#[derive(Debug)]
pub struct ShardState {
    deps: Arc<Dependencies>,
    me: ActorRef<ShardMessage>,
    failures: HashMap<RoomId, VecDeque<Timestamp>>,
}

impl Actor for ShardActor {
    type Msg = ShardMessage;
    type State = ShardState;
    type Arguments = Arc<Dependencies>;

    async fn pre_start(
        &self,
        me: ActorRef<ShardMessage>,
        deps: Arc<Dependencies>,
    ) -> Result<ShardState, ActorProcessingErr> {
        Ok(ShardState { deps, me, failures: HashMap::new() })
    }

    async fn handle(
        &self,
        _me: ActorRef<ShardMessage>,
        message: ShardMessage,
        state: &mut ShardState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            ShardMessage::TakeOver(room) => state.take_over(room),
            ShardMessage::Observe(reply) => drop(reply.send(state.status())),
        }
        Ok(())
    }

    async fn handle_supervisor_evt(
        &self,
        _me: ActorRef<ShardMessage>,
        event: SupervisionEvent,
        state: &mut ShardState,
    ) -> Result<(), ActorProcessingErr> {
        match event {
            SupervisionEvent::ActorFailed(cell, error) => {
                if let Some(room) = state.deps.slots.ended(cell.get_id()) {
                    state.failed(room, &error);
                }
            }
            SupervisionEvent::ActorTerminated(cell, ..) => {
                state.deps.slots.ended(cell.get_id());
            }
            SupervisionEvent::ActorStarted(_) | SupervisionEvent::ProcessGroupChanged(_) => {}
        }
        Ok(())
    }
}

impl ShardState {
    fn failed(&mut self, room: RoomId, error: &ActorProcessingErr) {
        Counters::add(&self.deps.env.counters.actors_failed, 1);
        tracing::error!(room.id = %room, %error, "an actor of room {room} failed; restarting it");
        if !is_store_error(error) {
            self.count(room);
        }
        self.me.send_after(ORPHANS_AFTER, move || ShardMessage::TakeOver(room));
        // Restart the room, so that its subscribers learn the successor's head.
        self.deps.rooms.wake(room);
    }

    /// Counts a failure, and quarantines the room after too many.
    fn count(&mut self, room: RoomId) {
        let now = self.deps.env.now();
        self.forget_old();
        let failures = self.failures.entry(room).or_default();
        failures.push_back(now);
        if failures.len() >= FAILURES_MAX {
            tracing::error!(room.id = %room, "room {room} failed {FAILURES_MAX} times; quarantined for a minute");
            self.deps.supervisors.quarantine(room, now);
            failures.clear();
        }
    }

    /// Forgets failures that no longer count, and rooms that have none left.
    fn forget_old(&mut self) {
        let now = self.deps.env.now();
        self.failures.retain(|_, failures| {
            failures.retain(|at| at.age_at(now) <= FAILURE_WINDOW_MS);
            !failures.is_empty()
        });
    }

    fn status(&mut self) -> ShardStatus {
        self.forget_old();
        let mut failing: Vec<_> = self.failures.iter().map(|(room, failures)| (*room, failures.len())).collect();
        failing.sort_unstable();
        ShardStatus { failing }
    }

    /// Hands the followers of a relay that died to its successor.
    fn take_over(&self, room: RoomId) {
        let deps = self.deps.clone();
        tokio::spawn(async move {
            for orphans in deps.supervisors.take_orphans(room) {
                for follower in orphans.followers {
                    follow_again(&deps, room, orphans.head, follower).await;
                }
            }
        });
    }
}

/// Resubscribes a follower with fresh permissions, since it may have lost them while it had no relay.
async fn follow_again(deps: &Dependencies, room: RoomId, head: Seq, mut follower: Box<Follower>) {
    let connection = follower.connection.clone();
    // The client was answered when it subscribed. After a failure it must resume, or it would wait for events in vain.
    let answer = Answer::to(move |followed: Result<Subscription, Refusal>| {
        if followed.is_err_and(|refusal| refusal.retryable) {
            connection.close(CloseCode::GoingAway);
        }
    });
    match deps.metadata_cache.access(follower.user, room).await {
        Ok(access) => {
            follower.access = access;
            deps.relays.follow(room, follower, Some(head), answer);
        }
        Err(refusal) => answer.give(Err(refusal)),
    }
}
