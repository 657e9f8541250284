//! A room's relay on this node: receives each event once from the owner and fans it out to local followers.
//!
//! One relay per room and node; the owner may be on another node. The relay calls each connection directly, with bytes
//! that all of them share: no delivery passes through another actor.
//!
//! # Invariants
//!
//! * A subscriber receives consecutive seqs. A gap in the owner's stream is filled from the log before later events are
//!   delivered.
//! * A client is told of a rollback only if the store confirms it; a lagging relay catches up first.
//! * The answer to `subscribe` goes ahead of the first event, and events from the log ahead of live
//!   ones.
//! * Once [`RelayMessage::Revoke`] is acknowledged, this relay sends that user nothing more: followers are checked on
//!   arrival, and metadata changes before the revocation is sent.
//! * A follower who is not admitted is told why; one whose permissions are not cached waits until they are read.
//! * A member's removal is the last event of the room that the member receives.

mod delivery;
mod ephemeral;
mod fan_out;
mod following;
mod lag;
mod message;
mod news;
mod people;
mod ring;
mod unread;

use std::{
    collections::{BTreeSet, HashMap, HashSet, VecDeque},
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    ids::{RoomId, Seq, SessionId, UserId},
    time::Timestamp,
};
use ractor::{Actor, ActorProcessingErr, ActorRef, ActorRuntime};

use self::news::{News, UnreadFollower};
use crate::{
    answer::{Answer, busy},
    env::{Counters, Env},
    hot::{CostCounter, HotRooms},
    markers::Markers,
    metadata_cache::MetadataCache,
    peers::{Invalidator, room_links::RoomLinks},
    permit::Permit,
    room::Rooms,
    slots::Slots,
    supervision::{Orphans, Supervisors},
};

pub use self::{
    delivery::Delivery,
    message::{Follower, RelayMessage, RelayStatus, Subscription},
};

/// Events kept for replay and gap filling: a few minutes of a busy room, about 100 KB.
const RING_MAX: usize = 256;
/// Longest time between two `unread` pushes of a room to one session.
const UNREAD_INTERVAL: Duration = Duration::from_secs(5);
/// Minimum interval between `typing` pushes of a room.
const TYPING_PUSH_INTERVAL: Duration = Duration::from_millis(500);
/// The typing interval grows by its base value for each such number of followers, up to its maximum.
const TYPING_FOLLOWERS_STEP: usize = 25;
const TYPING_PUSH_INTERVAL_MAX: Duration = Duration::from_secs(3);
/// How long a typing notice lasts.
const TYPING_FOR_MS: u64 = 6_000;
/// Typing is not pushed in rooms with more followers than this.
const TYPING_FOLLOWERS_MAX: usize = 1_000;
/// How long a relay without followers stays alive.
const IDLE_TIMEOUT: Duration = Duration::from_secs(10);
/// Events per read when filling a gap from the log.
const HEAL_EVENTS: usize = 1_000;
/// Deliveries between yields to other tasks: about 1 ms of writes.
const FAN_OUT_SLICE: usize = 256;

impl std::fmt::Debug for RelayState {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RelayState").field("room", &self.room).field("head", &self.head).finish_non_exhaustive()
    }
}

#[derive(Debug)]
pub struct Dependencies {
    pub env: Arc<Env>,
    pub supervisors: Arc<Supervisors>,
    pub slots: Arc<Slots>,
    pub metadata_cache: Arc<MetadataCache>,
    pub markers: Arc<Markers>,
    pub hot: Arc<HotRooms>,
    pub links: Arc<RoomLinks>,
    /// Checks followers again when metadata may have changed.
    pub invalidator: Arc<Invalidator>,
    pub rooms: Rooms,
}

/// The relays of this node. Clones share them.
#[derive(Debug, Clone)]
pub struct Relays {
    deps: Arc<Dependencies>,
}

impl Relays {
    pub(crate) fn new(deps: Dependencies) -> Self {
        Self { deps: Arc::new(deps) }
    }

    /// Lets a session follow a room; `answer` is given ahead of the first event.
    pub fn follow(&self, room: RoomId, follower: Box<Follower>, after: Option<Seq>, answer: Answer<Subscription>) {
        let deps = &self.deps;
        let start = || {
            let supervisor = deps.supervisors.of_shard(deps.env.shard_of(room));
            let started = ActorRuntime::spawn_linked_instant(None, RelayActor, (deps.clone(), room), supervisor);
            started.expect("an actor without a name can always be spawned").0
        };
        let mut answer = Some(answer);
        let follow = |permit| RelayMessage::Follow(permit, follower, after, answer.take().expect("taken once"));
        if deps.slots.to_relay(room, start, follow).is_err()
            && let Some(answer) = answer
        {
            answer.give(Err(busy()));
        }
    }

    /// Unsubscribes a session.
    pub(crate) fn unfollow(&self, room: RoomId, session: SessionId) {
        self.deps.slots.with_relay(room, |relay| relay.cast(RelayMessage::Unfollow { session }).is_ok());
    }

    /// Sends a typing notice to a room's followers on all nodes.
    pub(crate) fn typing(&self, room: RoomId, user: UserId) {
        self.deps.slots.with_relay(room, |relay| relay.cast(RelayMessage::Typing { user }).is_ok());
        self.deps.links.typing(room, user, None);
    }
}

#[derive(Debug)]
pub struct RelayActor;

/// A subscription that awaits its response.
struct PendingFollower {
    _permit: Permit,
    follower: Box<Follower>,
    after: Option<Seq>,
    answer: Answer<Subscription>,
}

pub struct RelayState {
    deps: Arc<Dependencies>,
    room: RoomId,
    me: ActorRef<RelayMessage>,
    /// The newest seq delivered; `None` until the owner confirms the subscription.
    head: Option<Seq>,
    /// The newest deliveries, for replay and gap filling.
    ring: VecDeque<Delivery>,
    /// While the ring is being filled: the first and the latest head reported by the owner.
    filling_ring: Option<(Seq, Seq)>,
    /// Deliveries held until the gap before them has been read from the log.
    out_of_order: VecDeque<Delivery>,
    healing: bool,
    live: Vec<Follower>,
    /// How many live sessions each user has here.
    people: HashMap<UserId, u32>,
    /// Those of them who are invisible, as of this version of the node's set.
    invisible: (HashSet<UserId>, u64),
    /// Whether the owner has pushed a remote online count since the relay last subscribed.
    counted_meanwhile: bool,
    /// The online count on other nodes, as reported by the owner.
    elsewhere: u64,
    /// The local online count, as last computed and as last reported to a remote owner.
    counted: u64,
    reported: u64,
    people_timer: bool,
    /// How many sessions follow here, as counted last.
    followed: u64,
    unread: HashMap<SessionId, UnreadFollower>,
    news: News,
    unread_timer: bool,
    unread_sent_at: Timestamp,
    /// Followers whose permissions are being read.
    checking: HashMap<SessionId, PendingFollower>,
    /// Followers waiting for the owner's response.
    waiting: Vec<PendingFollower>,
    /// Followers whose cursor is ahead of the relay.
    early: HashMap<SessionId, PendingFollower>,
    /// Followers whose replay is being read.
    replaying: HashMap<SessionId, PendingFollower>,
    /// The cursors of the replay reads in progress.
    reading: BTreeSet<Seq>,
    typing: HashMap<UserId, Timestamp>,
    typing_timer: bool,
    /// Whether typing has changed since the last push.
    typing_changed: bool,
    empty_timer: bool,
    cost: CostCounter,
}

impl Actor for RelayActor {
    type Msg = RelayMessage;
    type State = RelayState;
    type Arguments = (Arc<Dependencies>, RoomId);

    async fn pre_start(
        &self,
        me: ActorRef<RelayMessage>,
        (deps, room): Self::Arguments,
    ) -> Result<RelayState, ActorProcessingErr> {
        deps.rooms.subscribe(room, &me);
        Ok(RelayState {
            cost: CostCounter::new(&deps.hot, room),
            deps,
            room,
            me,
            head: None,
            ring: VecDeque::new(),
            filling_ring: None,
            out_of_order: VecDeque::new(),
            healing: false,
            live: Vec::new(),
            people: HashMap::new(),
            invisible: Default::default(),
            elsewhere: 0,
            counted: 0,
            reported: 0,
            people_timer: false,
            followed: 0,
            counted_meanwhile: false,
            unread: HashMap::new(),
            news: News::default(),
            unread_timer: false,
            unread_sent_at: Timestamp(0),
            checking: HashMap::new(),
            waiting: Vec::new(),
            early: HashMap::new(),
            replaying: HashMap::new(),
            reading: BTreeSet::new(),
            typing: HashMap::new(),
            typing_timer: false,
            typing_changed: false,
            empty_timer: false,
        })
    }

    async fn handle(
        &self,
        me: ActorRef<RelayMessage>,
        message: RelayMessage,
        state: &mut RelayState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            RelayMessage::Follow(permit, follower, after, answer) => {
                state.follow(PendingFollower { _permit: permit, follower, after, answer });
            }
            RelayMessage::AccessRead { session, read } => state.access_read(session, *read),
            RelayMessage::Unfollow { session } => state.unfollow(session),
            RelayMessage::Subscribed { head } => state.subscribed(head).await,
            RelayMessage::Deliver(deliveries) => state.deliver(deliveries).await,
            RelayMessage::EndSpans(spans) => drop(spans),
            RelayMessage::RingFilled(read) => state.ring_filled(read).await,
            RelayMessage::Healed(read) => state.healed(read).await,
            RelayMessage::Replayed { after, read } => state.replayed(after, read),
            RelayMessage::HeadRead { session, read } => state.head_read(session, read).await,
            RelayMessage::ListFollowers { only, reply } => drop(reply.send(state.list_followers(only))),
            RelayMessage::Revoke { user, done } => state.revoke(user, done),
            RelayMessage::PeopleElsewhere { people, reported } => state.elsewhere(people, reported),
            RelayMessage::Subscribing => state.counted_meanwhile = false,
            RelayMessage::ReportPeople => state.report_people(),
            RelayMessage::Typing { user } => state.typing(user),
            RelayMessage::FlushTyping => state.flush_typing(),
            RelayMessage::FlushUnread => state.flush_unread(),
            RelayMessage::MentionsChanged { seq } => state.mentions_changed(seq),
            RelayMessage::NewestRead(read) => state.newest_read(read),
            RelayMessage::ReportCost => state.cost.timer_fired(),
            RelayMessage::EmptyCheck => state.empty_check(&me),
            RelayMessage::CheckLag { head } => state.check_lag(head),
            RelayMessage::CheckFollowers { then } => state.check_followers(then),
            RelayMessage::Observe(reply) => drop(reply.send(state.status())),
        }
        state.count_people();
        Ok(())
    }
}

impl RelayState {
    fn status(&self) -> RelayStatus {
        RelayStatus { head: self.head.unwrap_or_default(), live: self.live.len(), unread: self.unread.len() }
    }
}

fn wants(follower: &Follower, delivery: &Delivery) -> bool {
    follower.intents.has(delivery.class.intent())
}

impl Drop for RelayState {
    /// A failed relay passes its followers and their position to its successor.
    fn drop(&mut self) {
        Counters::change(&self.deps.env.counters.subscriptions, self.followed, 0);
        let Some(head) = self.head else { return };
        let live = self.live.drain(..).map(Box::new);
        let followers: Vec<_> = live.chain(self.unread.drain().map(|(_, unread)| unread.follower)).collect();
        if !followers.is_empty() {
            self.deps.supervisors.keep_orphans(Orphans { room: self.room, head, followers });
        }
    }
}
