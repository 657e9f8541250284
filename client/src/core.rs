//! The rules of one client across all its connections: requests, followed rooms, missing events and updates.
//!
//! Values in, values out: [`Core`] takes inputs and returns [`Effect`]s in the order in which they must happen. It
//! has no socket, clock or task; those are in `task` and `connection`.
//!
//! # Invariants
//!
//! * At most [`IN_FLIGHT_MAX`] requests await an answer, so the node never refuses one for exceeding its limit.
//! * A room stays followed until `unsubscribe`, [`Update::Unfollowed`] or the client's end, across any number of
//!   connections and sessions. Each is resumed or resubscribed after the last delivered event.
//! * Answers and events keep the order in which the node sent them.
//!
//! # Failure
//!
//! When a connection is lost, unanswered requests are forgotten and followed rooms are kept.

mod answers;
mod follow;
mod healing;
mod restoring;
mod syncing;

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    ids::{RoomId, Seq},
    limits,
    lists::Lists,
    op::{Intents, Mode, Op},
    push::Push,
    time::Timestamp,
};
use serde_json::Value;

use crate::{
    error::RequestError,
    room_event::RoomEvent,
    track::{Step, Track},
    update::Update,
};

pub(crate) use self::healing::Fetched;

/// Maximum requests in flight: the session's limit, minus two for heartbeats and token renewals.
pub(crate) const IN_FLIGHT_MAX: usize = limits::IN_FLIGHT_MAX - 2;

/// Retry delay after a transient refusal that specifies none.
const RETRY_DELAY: Duration = Duration::from_millis(500);

/// An action for the owner of the socket to carry out.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Effect {
    /// Send `op` with this request id.
    Send(u32, Op),
    /// Notify the application.
    Notify(Update),
    /// Answer the caller of the request with this id.
    Answer(u32, Result<Value, RequestError>),
    /// Fetch a page of a room's log, after a pause that grows with `tries`.
    Fetch { room: RoomId, after: Seq, tries: u32 },
    /// Call [`Core::again`] after this long.
    Again(Duration),
    /// A session has begun; holds the node's answer to `identify`.
    Identified(Value),
    /// The lists or their badges have changed.
    Lists(Arc<Lists>),
}

/// A room to be followed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Follow {
    room: RoomId,
    after: Option<Seq>,
    mode: Mode,
    /// Whether the application awaits the answer.
    asked: bool,
}

/// The purpose of a request that awaits its answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PendingRequest {
    /// A request from the application.
    Application,
    /// A subscription to a room.
    Follow(Follow),
    /// The `sync` of this connection.
    Sync,
    /// The answer is ignored: a heartbeat or a token renewal.
    Nothing,
}

/// What `sync` and `visibility` keep across connections.
#[derive(Debug, Default)]
struct Syncing {
    lists: Arc<Lists>,
    is_hidden: bool,
    /// Whether `sync` was refused, and is sent again after a pause.
    is_refused: bool,
}

/// The state of one client.
#[derive(Debug)]
pub(crate) struct Core {
    intents: Intents,
    session: Option<String>,
    live: BTreeMap<RoomId, Track>,
    unread: BTreeSet<RoomId>,
    /// Rooms to subscribe to as soon as the in-flight limit allows.
    queue: VecDeque<Follow>,
    /// Rooms whose subscription was temporarily refused.
    later: Vec<Follow>,
    pending: BTreeMap<u32, PendingRequest>,
    healing: Healing,
    syncing: Syncing,
    /// The seq that each room of a `resume` will have reached when the node sends `resumed`.
    promised: BTreeMap<RoomId, Seq>,
    /// When the store was last restored, according to the latest `hello`, and whether a `hello` has been received.
    restored_at: Option<Timestamp>,
    has_connected: bool,
    last_id: u32,
}

impl Core {
    pub(crate) fn new(intents: Intents) -> Self {
        Self {
            intents,
            session: None,
            live: BTreeMap::new(),
            unread: BTreeSet::new(),
            queue: VecDeque::new(),
            later: Vec::new(),
            pending: BTreeMap::new(),
            healing: Healing::default(),
            syncing: Syncing::default(),
            promised: BTreeMap::new(),
            restored_at: None,
            has_connected: false,
            last_id: 0,
        }
    }

    /// Allocates a request id.
    pub(crate) fn next_id(&mut self) -> u32 {
        self.last_id = self.last_id.wrapping_add(1);
        self.last_id
    }

    /// Whether one more request may be sent now.
    pub(crate) fn has_capacity(&self) -> bool {
        self.pending.len() < IN_FLIGHT_MAX
    }

    /// Sends an application request with `id`.
    pub(crate) fn ask(&mut self, id: u32, op: Op) -> Vec<Effect> {
        let pending = match &op {
            Op::Subscribe { room, after, mode } => {
                PendingRequest::Follow(Follow { room: *room, after: *after, mode: *mode, asked: true })
            }
            Op::Unsubscribe { room } => {
                self.stop_following(*room);
                PendingRequest::Application
            }
            Op::Visibility { hidden } => {
                self.syncing.is_hidden = *hidden;
                PendingRequest::Application
            }
            _ => PendingRequest::Application,
        };
        self.pending.insert(id, pending);
        vec![Effect::Send(id, op)]
    }

    /// Sends a request whose answer is ignored.
    pub(crate) fn send_unanswered(&mut self, op: Op) -> Effect {
        let id = self.next_id();
        self.pending.insert(id, PendingRequest::Nothing);
        Effect::Send(id, op)
    }

    /// Handles an event.
    pub(crate) fn event(&mut self, received: RoomEvent) -> Vec<Effect> {
        let room = received.room;
        let Some(track) = self.live.get_mut(&room) else { return Vec::new() };
        let steps = track.take(received);
        let mut effects = self.tell(room, steps);
        self.heal(room, &mut effects);
        effects
    }

    /// Handles any other push.
    pub(crate) fn push(&mut self, push: Push) -> Vec<Effect> {
        let mut effects = Vec::new();
        if let Push::Gap { room, to, .. } = push
            && let Some(track) = self.live.get_mut(&room)
        {
            track.expect_through(to);
            self.heal(room, &mut effects);
        }
        if push == Push::Resumed {
            self.kept(&mut effects);
        }
        self.update_lists(&push, &mut effects);
        effects.push(Effect::Notify(Update::Push(push)));
        effects
    }

    /// Handles a lost connection.
    pub(crate) fn disconnected(&mut self) {
        self.pending.clear();
        self.queue.clear();
        self.later.clear();
        self.promised.clear();
        self.healing = Healing::default();
    }

    /// Forgets a session that the node does not know; the next connection starts a new one.
    pub(crate) fn forget_session(&mut self) {
        self.session = None;
    }

    fn stop_following(&mut self, room: RoomId) {
        self.live.remove(&room);
        self.unread.remove(&room);
        self.queue.retain(|follow| follow.room != room);
        self.later.retain(|follow| follow.room != room);
    }

    /// Whether this session's tracks have gaps because it opted out of some events.
    fn sparse(&self) -> bool {
        !(self.intents.has(Intents::MESSAGES)
            && self.intents.has(Intents::REACTIONS)
            && self.intents.has(Intents::MEMBERS))
    }

    fn wants(&self, received: &RoomEvent) -> bool {
        received.event.as_ref().is_none_or(|event| self.intents.has(event.body.kind().class().intent()))
    }

    fn tell(&self, room: RoomId, steps: Vec<Step>) -> Vec<Effect> {
        let is_match = |step: &Step| match step {
            Step::Event(received) => self.wants(received),
            Step::Lost { .. } => true,
        };
        let update = |step| match step {
            Step::Event(RoomEvent { event: Some(event), json, .. }) => Update::Event(event, json),
            Step::Event(RoomEvent { room, seq, json, .. }) => Update::LaterEvent { room, seq, json },
            Step::Lost { from, to } => Update::Lost { room, from, to },
        };
        steps.into_iter().filter(is_match).map(|step| Effect::Notify(update(step))).collect()
    }
}

/// Rooms whose gaps are being filled, and rooms waiting for their turn.
#[derive(Debug, Default)]
pub(crate) struct Healing {
    /// Each with its count of consecutive useless pages.
    now: BTreeMap<RoomId, u32>,
    next: VecDeque<RoomId>,
}

#[cfg(test)]
mod tests;
