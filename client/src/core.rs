//! The rules of one client over all its connections: requests, followed rooms, missing events and updates.
//!
//! Values in, values out: [`Core`] takes what came, and returns [`Effect`]s in the order in which they have to happen.
//! It knows no socket, no clock and no task; those are in `task` and `connection`.
//!
//! # Invariants
//!
//! * At most [`IN_FLIGHT_MAX`] requests await an answer, so the node refuses none for their number.
//! * A room that was followed is followed until `unsubscribe`, [`Update::Unfollowed`] or the end, over any number of
//!   connections and sessions. Each is resumed, or subscribed to anew, after the last event handed on.
//! * Answers and events keep the order in which the node sent them.
//!
//! # Failure
//!
//! A lost connection forgets what was asked and not answered, and keeps what is followed.

mod answers;
mod follow;
mod healing;
mod restoring;

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    time::Duration,
};

use hubbub_protocol::{
    ids::{RoomId, Seq},
    limits,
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

/// Requests that may await an answer: what a session may have, less two for heartbeats and fresh tokens.
pub(crate) const IN_FLIGHT_MAX: usize = limits::IN_FLIGHT_MAX - 2;

/// What has to be done, by whoever holds the socket.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Effect {
    /// Send `op` under this number.
    Send(u32, Op),
    /// Tell the application.
    Notify(Update),
    /// Tell who asked under this number.
    Answer(u32, Result<Value, RequestError>),
    /// Fetch a page of a room's log, after a pause that grows with `tries`.
    Fetch { room: RoomId, after: Seq, tries: u32 },
    /// Call [`Core::again`] after this long.
    Again(Duration),
    /// A session has begun; this is what the node told of it.
    Identified(Value),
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

/// What an answer is awaited for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PendingRequest {
    /// The application asked.
    Application,
    /// A room is to be followed.
    Follow(Follow),
    /// Nobody reads the answer: a heartbeat, a fresh token.
    Nothing,
}

/// The state of one client.
#[derive(Debug)]
pub(crate) struct Core {
    intents: Intents,
    session: Option<String>,
    live: BTreeMap<RoomId, Track>,
    unread: BTreeSet<RoomId>,
    /// Rooms to subscribe to as soon as answers leave room for it.
    queue: VecDeque<Follow>,
    /// Rooms that were refused for now.
    later: Vec<Follow>,
    pending: BTreeMap<u32, PendingRequest>,
    healing: Healing,
    /// How far the rooms of a `resume` will have got when the node says `resumed`.
    promised: BTreeMap<RoomId, Seq>,
    /// The last restore of the store, as the last `hello` told it, and whether there has been a `hello`.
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
            promised: BTreeMap::new(),
            restored_at: None,
            has_connected: false,
            last_id: 0,
        }
    }

    /// A number for a request.
    pub(crate) fn next_id(&mut self) -> u32 {
        self.last_id = self.last_id.wrapping_add(1);
        self.last_id
    }

    /// Whether one more request may be sent now.
    pub(crate) fn has_capacity(&self) -> bool {
        self.pending.len() < IN_FLIGHT_MAX
    }

    /// Asks for the application under `id`.
    pub(crate) fn ask(&mut self, id: u32, op: Op) -> Vec<Effect> {
        let pending = match &op {
            Op::Subscribe { room, after, mode } => {
                PendingRequest::Follow(Follow { room: *room, after: *after, mode: *mode, asked: true })
            }
            Op::Unsubscribe { room } => {
                self.stop_following(*room);
                PendingRequest::Application
            }
            _ => PendingRequest::Application,
        };
        self.pending.insert(id, pending);
        vec![Effect::Send(id, op)]
    }

    /// Asks something whose answer nobody reads.
    pub(crate) fn send_unanswered(&mut self, op: Op) -> Effect {
        let id = self.next_id();
        self.pending.insert(id, PendingRequest::Nothing);
        Effect::Send(id, op)
    }

    /// Takes in an event.
    pub(crate) fn event(&mut self, received: RoomEvent) -> Vec<Effect> {
        let room = received.room;
        let Some(track) = self.live.get_mut(&room) else { return Vec::new() };
        let steps = track.take(received);
        let mut effects = self.tell(room, steps);
        self.heal(room, &mut effects);
        effects
    }

    /// Takes in any other push.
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
        effects.push(Effect::Notify(Update::Push(push)));
        effects
    }

    /// The connection is lost.
    pub(crate) fn disconnected(&mut self) {
        self.pending.clear();
        self.queue.clear();
        self.later.clear();
        self.promised.clear();
        self.healing = Healing::default();
    }

    /// The session is not known to the node: the next connection begins another.
    pub(crate) fn forget_session(&mut self) {
        self.session = None;
    }

    fn stop_following(&mut self, room: RoomId) {
        self.live.remove(&room);
        self.unread.remove(&room);
        self.queue.retain(|follow| follow.room != room);
        self.later.retain(|follow| follow.room != room);
    }

    /// Whether a track of this session has holes where events were not asked for.
    fn sparse(&self) -> bool {
        !(self.intents.has(Intents::MESSAGES)
            && self.intents.has(Intents::REACTIONS)
            && self.intents.has(Intents::MEMBERS))
    }

    fn wants(&self, received: &RoomEvent) -> bool {
        received.event.as_ref().is_none_or(|event| self.intents.has(event.body.kind().class().intent()))
    }

    fn tell(&self, room: RoomId, steps: Vec<Step>) -> Vec<Effect> {
        let wanted = |step: &Step| match step {
            Step::Event(received) => self.wants(received),
            Step::Lost { .. } => true,
        };
        let update = |step| match step {
            Step::Event(RoomEvent { event: Some(event), json, .. }) => Update::Event(event, json),
            Step::Event(RoomEvent { room, seq, json, .. }) => Update::LaterEvent { room, seq, json },
            Step::Lost { from, to } => Update::Lost { room, from, to },
        };
        steps.into_iter().filter(wanted).map(|step| Effect::Notify(update(step))).collect()
    }
}

/// Who is being healed, and who waits for it.
#[derive(Debug, Default)]
pub(crate) struct Healing {
    /// With the pages in a row that were of no use.
    now: BTreeMap<RoomId, u32>,
    next: VecDeque<RoomId>,
}

#[cfg(test)]
mod tests;
