//! Runs one room: mailbox → rules → appender → relay.
//!
//! The rules are in [`super::core`] and [`super::change`]; the actor moves data between them and the outside.
//! `posting.rs` handles a message from the decision to the response. A handler never waits for the store: reads run
//! in a task that reports back.
//!
//! # Failure
//!
//! A refusal is a normal response, and the actor carries on. A failed append stops the actor with an error, because
//! its state is ahead of the disk. All waiting requests fail with `unavailable`. The next message starts a
//! successor, which loads once all earlier appends have settled. Retries carry the same keys, so nothing is posted
//! twice.

mod accepted_answer;
mod loader;
mod loading;
mod messages;
mod moves;
mod nodes;
mod posting;
mod reading;
mod recording;
mod releasing;
mod screening;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, VecDeque},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use hubbub_protocol::{
    event::Event,
    frame::Frame,
    ids::{Epoch, NodeId, RoomId, Seq, UserId},
    message::MessageState,
    time::Timestamp,
};
use hubbub_trace::Span;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use tokio::sync::oneshot;

use super::{
    Dependencies, RoomStatus,
    core::{RoomCore, Rules},
    message::{AppendFailed, NotOwner, PendingRequest, RoomMessage},
    request::{RoomReply, RoomRequest},
};
use crate::{
    answer::{Answer, unavailable},
    automod::Repeats,
    caller::Caller,
    claims::Claims,
    hot::CostCounter,
    meter::Stamp,
    permit::Permit,
    relay::RelayMessage,
};

/// How often an idle room checks whether to unload itself.
const IDLE_CHECK: Duration = Duration::from_secs(60);

/// A request that is waiting for a read; it still counts as queued.
type QueuedRequest = (Permit, Box<PendingRequest>);

/// The reply to send once an event is on disk, if a caller is waiting.
type PendingReply = Option<(Answer<RoomReply>, RoomReply)>;

/// An event on its way to the disk.
#[derive(Debug)]
struct InFlight {
    event: Event,
    frame: Arc<Frame>,
    reply: PendingReply,
    /// Retries of the same post that arrived in the meantime.
    repeats: Vec<Answer<RoomReply>>,
    submitted_at: Stamp,
    /// Lasts until the event is on disk.
    commit: Span,
}

/// The counts of followers on other nodes that were reported to subscriber nodes.
#[derive(Debug, Default)]
struct PeopleCounts {
    sent: BTreeMap<NodeId, u64>,
    /// Whether another report is scheduled.
    timer: bool,
}

/// The actor that runs one room.
#[derive(Debug)]
pub struct RoomActor;

/// Startup arguments for a room's actor.
#[derive(Debug)]
pub struct RoomArguments {
    pub deps: Arc<Dependencies>,
    pub room: RoomId,
    /// Its relay, if there is one already.
    pub relay: Option<ActorRef<RelayMessage>>,
    /// Other nodes that subscribe to it.
    pub subscriber_nodes: BTreeSet<NodeId>,
}

#[derive(Debug)]
pub struct RoomState {
    deps: Arc<Dependencies>,
    room: RoomId,
    me: ActorRef<RoomMessage>,
    /// None until the log was read.
    core: Option<RoomCore>,
    /// The activation of the shard under which the room was loaded.
    epoch: Epoch,
    committed: Seq,
    /// Set once an append of this activation has failed, or the activation is over.
    failed: Arc<AtomicBool>,
    in_flight: VecDeque<InFlight>,
    /// Whether senders already waited for the room to load; if so, their batch does not linger as well.
    has_waited: bool,
    waiting_for_load: VecDeque<QueuedRequest>,
    /// Queued posts of authors whose oldest post is waiting for a read.
    waiting_posts: HashMap<UserId, VecDeque<QueuedRequest>>,
    /// Requests about messages that are being read.
    waiting_for_message: HashMap<Seq, Vec<QueuedRequest>>,
    /// Messages that were changed lately.
    messages: HashMap<Seq, MessageState>,
    /// For those of them that imported people wrote, who has claimed the people in them.
    claims: HashMap<Seq, Claims>,
    /// A thread's accepted answer and its author.
    accepted_answer: Option<(Seq, UserId)>,
    /// Repeated texts, for automod.
    repeats: Repeats,
    relay: Option<ActorRef<RelayMessage>>,
    subscriber_nodes: BTreeSet<NodeId>,
    /// Subscriber nodes that missed events and must be sent the newest seq.
    nodes_behind: BTreeSet<NodeId>,
    people_counts: PeopleCounts,
    /// Replies to nodes that subscribed before the log was read.
    subscribing_nodes: Vec<oneshot::Sender<Seq>>,
    /// Set once the room stops accepting requests; holds the sender to notify when it has stopped, if any.
    releasing: Option<Option<oneshot::Sender<()>>>,
    /// In a community's log, the last event that may have changed its rooms or permissions. None until first needed,
    /// when any earlier event is assumed to have changed them.
    rooms_changed: Option<Seq>,
    /// Settings that came before the log was read.
    new_rules: Option<Rules>,
    used_at: Timestamp,
    cost: CostCounter,
}

impl Actor for RoomActor {
    type Msg = RoomMessage;
    type State = RoomState;
    type Arguments = RoomArguments;

    async fn pre_start(
        &self,
        me: ActorRef<RoomMessage>,
        RoomArguments { deps, room, relay, subscriber_nodes }: RoomArguments,
    ) -> Result<RoomState, ActorProcessingErr> {
        tokio::spawn(loader::load(deps.clone(), room, me.clone()));
        me.send_after(IDLE_CHECK, || RoomMessage::IdleCheck);
        Ok(RoomState {
            used_at: deps.env.now(),
            cost: CostCounter::new(&deps.hot, room),
            deps,
            room,
            me,
            core: None,
            epoch: Epoch(0),
            committed: Seq(0),
            failed: Arc::default(),
            in_flight: VecDeque::new(),
            has_waited: false,
            waiting_for_load: VecDeque::new(),
            waiting_posts: HashMap::new(),
            waiting_for_message: HashMap::new(),
            messages: HashMap::new(),
            claims: HashMap::new(),
            accepted_answer: None,
            repeats: Repeats::default(),
            relay,
            subscriber_nodes,
            nodes_behind: BTreeSet::new(),
            people_counts: PeopleCounts::default(),
            subscribing_nodes: Vec::new(),
            releasing: None,
            rooms_changed: None,
            new_rules: None,
        })
    }

    async fn handle(
        &self,
        me: ActorRef<RoomMessage>,
        message: RoomMessage,
        state: &mut RoomState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            RoomMessage::Request(permit, pending) => state.timed(|state| state.request((permit, pending))),
            RoomMessage::Committed { events, at } => state.timed(|state| state.committed(events, at)),
            RoomMessage::AppendFailed => {
                state.deps.slots.remove_room(state.room, me.get_id());
                return Err(AppendFailed.into());
            }
            RoomMessage::Loaded(loaded, rules) => state.loaded(*loaded, rules)?,
            RoomMessage::NotOwner => {
                state.give_back_all();
                return Err(NotOwner.into());
            }
            RoomMessage::KeySearched { author, found } => state.key_searched(author, found),
            RoomMessage::AccessRead { author, key_searched, access } => {
                state.access_read(author, key_searched, *access);
            }
            RoomMessage::MessageRead { seq, read } => state.message_read(seq, *read),
            RoomMessage::Subscribe(relay) => state.subscribe(relay),
            RoomMessage::SubscribeNode { node, reply } => state.subscribe_node(node, reply),
            RoomMessage::UnsubscribeNode { node } => state.unsubscribe_node(node),
            RoomMessage::SendHead(nodes) => state.send_head(nodes),
            RoomMessage::SendPeople { timer: true } => state.send_people(),
            RoomMessage::SendPeople { timer: false } => state.people_changed(),
            RoomMessage::Release { done } => state.release(done),
            RoomMessage::Rules(rules) => state.set_rules(rules),
            RoomMessage::ReportCost => state.cost.timer_fired(),
            RoomMessage::IdleCheck => state.idle_check(&me),
            RoomMessage::Observe(reply) => drop(reply.send(state.status())),
        }
        Ok(())
    }
}

impl RoomState {
    /// Executes a request, or queues it until the data it needs has been read.
    fn request(&mut self, (permit, pending): QueuedRequest) {
        self.used_at = self.deps.env.now();
        if self.releasing.is_some() {
            self.give_back(vec![*pending]);
            return;
        }
        let Some(core) = &mut self.core else {
            self.waiting_for_load.push_back((permit, pending));
            return;
        };
        if let Some(rules) = self.new_rules.take() {
            core.set_rules(rules);
        }
        match &pending.request {
            RoomRequest::Post { caller: Caller { user: author, .. }, .. } | RoomRequest::MoveIn { author, .. } => {
                match self.waiting_posts.get_mut(author) {
                    Some(queue) => queue.push_back((permit, pending)),
                    None => self.post((permit, pending), false),
                }
            }
            RoomRequest::Change { seq, .. }
            | RoomRequest::Thread { seq, .. }
            | RoomRequest::MoveOut { seq, .. } => {
                self.about_message(*seq, (permit, pending));
            }
            RoomRequest::Record { .. } | RoomRequest::Import { .. } | RoomRequest::ImportNext(_) => {
                self.record((permit, pending));
            }
            RoomRequest::PostWith { .. } => pending.refuse(unavailable()),
        }
    }

    /// Runs `work` and attributes its duration to the room.
    fn timed(&mut self, work: impl FnOnce(&mut Self)) {
        let begun = Instant::now();
        work(self);
        self.cost.ordered(begun);
        if let Some(wait) = self.cost.report() {
            self.me.send_after(wait, || RoomMessage::ReportCost);
        }
    }

    /// Applies changed settings. While the log is loading, they are kept for the first request.
    const fn set_rules(&mut self, rules: Rules) {
        match &mut self.core {
            Some(core) => core.set_rules(rules),
            None => self.new_rules = Some(rules),
        }
    }

    fn idle_check(&mut self, me: &ActorRef<RoomMessage>) {
        let idle_ms = self.deps.env.now().ms_since(self.used_at);
        let is_idle = u128::from(idle_ms) >= self.deps.env.config.passivate_after.as_millis();
        if is_idle && self.in_flight.is_empty() && self.deps.slots.retire_room(self.room) {
            me.stop(Some("idle".into()));
            return;
        }
        me.send_after(IDLE_CHECK, || RoomMessage::IdleCheck);
    }

    fn status(&self) -> RoomStatus {
        let posts = self.waiting_posts.values().map(VecDeque::len).sum::<usize>();
        let changes = self.waiting_for_message.values().map(Vec::len).sum::<usize>();
        RoomStatus {
            head: self.committed,
            in_flight: self.in_flight.len(),
            held: posts + changes + self.waiting_for_load.len(),
        }
    }
}

impl Drop for RoomState {
    /// Anything still in flight belongs to an activation that has ended.
    fn drop(&mut self) {
        self.failed.store(true, Ordering::Release);
    }
}
