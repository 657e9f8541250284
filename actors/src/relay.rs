//! A room's relay on this node: takes each event once from the room's owner and hands it to every
//! session here that follows the room.
//!
//! One relay per room and node; the owner may be on another node. The relay calls each connection directly, with bytes
//! that all of them share: no delivery passes through another actor.
//!
//! # Invariants
//!
//! * A subscriber is handed strictly increasing seqs without a hole; a hole in what the owner sent is
//!   healed from the log before anything later is handed on.
//! * A client is told that the log goes back only if the store says so: a relay that has not heard all yet catches up
//!   first.
//! * The answer to `subscribe` goes ahead of the first event, and events from the log ahead of live
//!   ones.
//! * After [`RelayMessage::Revoke`] is answered, nothing more reaches that user from here: a follower
//!   is judged when it arrives, and whoever takes a permission away changes the metadata before it revokes.
//! * A follower who is not admitted is told why; one whose permissions are not cached waits until they are read.
//! * The event that tells of a member's removal is the last of the room that reaches the member.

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

/// Events kept for those who subscribe or heal: a few minutes of a busy room, about 100 KB.
const RING_MAX: usize = 256;
/// Longest time between two `unread` pushes of a room to one session.
const UNREAD_EVERY: Duration = Duration::from_secs(5);
/// Shortest time between two `typing` pushes of a room.
const TYPING_PUSH_EVERY: Duration = Duration::from_millis(500);
/// That time grows by itself for every so many followers, up to the longest one.
const TYPING_FOLLOWERS_STEP: usize = 25;
const TYPING_PUSH_EVERY_MAX: Duration = Duration::from_secs(3);
/// How long somebody counts as typing after saying so.
const TYPING_FOR_MS: u64 = 6_000;
/// Followers beyond which nobody is told who types.
const TYPING_FOLLOWERS_MAX: usize = 1_000;
/// How long a relay nobody follows stays.
const EMPTY_FOR: Duration = Duration::from_secs(10);
/// Events read from the log at once when healing.
const HEAL_EVENTS: usize = 1_000;
/// Sessions handed an event before other tasks of the thread get their turn: about 1 ms of writes.
const FAN_OUT_SLICE: usize = 256;

impl std::fmt::Debug for RelayState {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RelayState").field("room", &self.room).field("head", &self.head).finish_non_exhaustive()
    }
}

/// What relays use.
#[derive(Debug)]
pub struct Dependencies {
    /// The store, the ports, the settings, counts and times.
    pub env: Arc<Env>,
    /// What relays are linked to.
    pub supervisors: Arc<Supervisors>,
    /// Which rooms and relays are in memory.
    pub slots: Arc<Slots>,
    /// Metadata and permissions.
    pub metadata_cache: Arc<MetadataCache>,
    /// How far those who are here have read.
    pub markers: Arc<Markers>,
    /// What rooms cost.
    pub hot: Arc<HotRooms>,
    /// The way to the owners of rooms on other nodes.
    pub links: Arc<RoomLinks>,
    /// Checks followers again when metadata may have changed.
    pub invalidator: Arc<Invalidator>,
    /// The rooms, which send their events.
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
    pub(crate) fn follow(
        &self,
        room: RoomId,
        follower: Box<Follower>,
        after: Option<Seq>,
        answer: Answer<Subscription>,
    ) {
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

    /// Lets it follow no more.
    pub(crate) fn unfollow(&self, room: RoomId, session: SessionId) {
        self.deps.slots.with_relay(room, |relay| relay.cast(RelayMessage::Unfollow { session }).is_ok());
    }

    /// Tells those who follow a room, here and on other nodes, that somebody types.
    pub(crate) fn typing(&self, room: RoomId, user: UserId) {
        self.deps.slots.with_relay(room, |relay| relay.cast(RelayMessage::Typing { user }).is_ok());
        self.deps.links.typing(room, user, None);
    }
}

/// See the module.
#[derive(Debug)]
pub struct RelayActor;

/// A session that wants to follow, and has not been answered.
struct PendingFollower {
    _permit: Permit,
    follower: Box<Follower>,
    after: Option<Seq>,
    answer: Answer<Subscription>,
}

/// The state of a relay.
pub struct RelayState {
    deps: Arc<Dependencies>,
    room: RoomId,
    me: ActorRef<RelayMessage>,
    /// The newest seq delivered; none until the owner has told after which one it sends.
    head: Option<Seq>,
    /// The newest deliveries, for those who subscribe or heal.
    ring: VecDeque<Delivery>,
    /// While the ring is being filled: the seq that the owner told first, and the one that it told last.
    filling_ring: Option<(Seq, Seq)>,
    /// Deliveries that came ahead of others: those are read from the log.
    out_of_order: VecDeque<Delivery>,
    healing: bool,
    live: Vec<Follower>,
    /// How many live sessions each user has here.
    people: HashMap<UserId, u32>,
    /// Those of them who are invisible, as of this version of the node's set.
    invisible: (HashSet<UserId>, u64),
    /// Whether the owner has told how many people follow elsewhere since the relay last subscribed.
    counted_meanwhile: bool,
    /// How many people follow on other nodes, as the owner there says.
    elsewhere: u64,
    /// How many people follow here, as counted last, and as the owner on another node knows.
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
    /// Followers before the owner has answered.
    waiting: Vec<PendingFollower>,
    /// Followers who know of more than the relay has delivered.
    early: HashMap<SessionId, PendingFollower>,
    /// Followers whose past is being read.
    replaying: HashMap<SessionId, PendingFollower>,
    /// After which seqs the log is being read for them.
    reading: BTreeSet<Seq>,
    typing: HashMap<UserId, Timestamp>,
    typing_timer: bool,
    /// Whether followers do not know yet who types.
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
    /// A relay that dies leaves its followers to its successor, with the seq they have got to.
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

#[cfg(test)]
mod tests;
