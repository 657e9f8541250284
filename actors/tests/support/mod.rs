//! A node's actors over an in-memory store, and clients that record what they receive.

#![allow(dead_code, reason = "the allocation tests of `benches` use only a part")]

use std::{
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    time::Duration,
};

use hubbub_actors::{
    Caller, Connection, Hub, HubConfig, Ports, room::NewPost, session::SessionTokens, testing::SingleNode,
};
use hubbub_communities::{Communities, Notifications};
use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{CommunityId, DeviceId, MessageKey, NodeId, RoomId, Seq, SessionId, TsidGenerator, UserId},
    op::{Intents, Mode, Op},
    peer::{NoPeers, PeerBus},
    ports::{Clock, Placement},
    rest,
    room::Room,
    time::Timestamp,
};
use hubbub_storage::{AccountStore as _, HintCache, NoCache, mem::MemStore, metadata};
use parking_lot::Mutex;
use serde_json::Value;

/// How long to wait for a condition.
const TIMEOUT: Duration = Duration::from_secs(10);

/// A clock that advances each time it is read.
#[derive(Debug)]
pub(crate) struct TickingClock(AtomicI64);

impl TickingClock {
    pub(crate) fn new() -> Arc<Self> {
        Arc::new(Self(AtomicI64::new(1_800_000_000_000)))
    }
}

impl Clock for TickingClock {
    fn now(&self) -> Timestamp {
        Timestamp(self.0.fetch_add(1, Ordering::SeqCst))
    }
}

#[derive(Debug)]
struct PlainTokens;

impl SessionTokens for PlainTokens {
    fn mint(&self, session: SessionId, user: UserId) -> String {
        format!("{}.{}", session.raw(), user.raw())
    }
    fn open(&self, token: &str) -> Option<(SessionId, UserId)> {
        let (session, user) = token.split_once('.')?;
        Some((SessionId::from_raw(session.parse().ok()?), UserId::from_raw(user.parse().ok()?)))
    }
}

/// A node.
pub(crate) struct World {
    pub(crate) hub: Hub,
    pub(crate) communities: Communities,
    pub(crate) notifications: Notifications,
    pub(crate) store: Arc<MemStore>,
    clock: Arc<TickingClock>,
}

impl World {
    pub(crate) async fn new() -> Self {
        Self::with(HubConfig::default()).await
    }

    pub(crate) async fn with(config: HubConfig) -> Self {
        Self::with_cache(config, Arc::new(MemStore::new()), Arc::new(NoCache)).await
    }

    /// A node over a store, with a cache.
    pub(crate) async fn with_cache(config: HubConfig, store: Arc<MemStore>, cache: Arc<dyn HintCache>) -> Self {
        let clock = TickingClock::new();
        let ports = Ports {
            clock: clock.clone(),
            placement: Arc::new(SingleNode { shard_bits: 4 }),
            bus: Arc::new(NoPeers(NodeId(1))),
            tokens: Arc::new(PlainTokens),
            ids: Arc::new(TsidGenerator::new(1)),
            cache,
        };
        let hub = Hub::start(store.clone(), ports, config).await.expect("a store in memory works");
        let (communities, notifications) = (Communities::new(hub.handles()), Notifications::new(hub.handles()));
        Self { hub, communities, notifications, store, clock }
    }

    /// One of several nodes that share a store and a clock.
    pub(crate) async fn beside(
        store: Arc<MemStore>,
        clock: Arc<TickingClock>,
        number: u16,
        placement: Arc<dyn Placement>,
        bus: Arc<dyn PeerBus>,
        config: HubConfig,
    ) -> Self {
        let ids = Arc::new(TsidGenerator::new(number));
        let ports = Ports {
            clock: clock.clone(),
            placement,
            bus,
            tokens: Arc::new(PlainTokens),
            ids,
            cache: Arc::new(NoCache),
        };
        let hub = Hub::start(store.clone(), ports, config).await.expect("a store in memory works");
        let (communities, notifications) = (Communities::new(hub.handles()), Notifications::new(hub.handles()));
        Self { hub, communities, notifications, store, clock }
    }

    /// Moves the clock forward.
    pub(crate) fn advance(&self, by_ms: i64) {
        self.clock.0.fetch_add(by_ms, Ordering::SeqCst);
    }

    /// Once an append is held, lets other tasks run as far as they can, then releases the appends.
    pub(crate) async fn release_slowly(&self) {
        self.store.faults().until_held(1).await;
        tokio::time::sleep(Duration::from_millis(100)).await;
        self.store.faults().release_appends();
    }

    /// Creates a user.
    pub(crate) async fn user(&self, name: &str) -> Caller {
        let id = UserId::from_raw(self.hub.next_id());
        let user = metadata::User::new(id, name, self.hub.now());
        self.store.create_user(&user, None).await.expect("a free name");
        Caller { user: id, device: DeviceId::from_raw(self.hub.next_id()) }
    }

    /// A public community of `owner` that `others` have joined, and its room `general`.
    pub(crate) async fn community(&self, owner: Caller, others: &[Caller]) -> (CommunityId, RoomId) {
        let request = rest::CreateCommunity { name: "lab".into(), description: String::new(), public: true };
        let made = self.communities.create(owner, request).await.expect("a community");
        for other in others {
            self.communities.members().join(*other, made.id).await.expect("it is public");
        }
        let rooms = self.communities.room_manager().rooms(owner, made.id).await.expect("its rooms");
        assert_eq!(rooms.iter().map(|room| room.name.as_str()).collect::<Vec<_>>(), ["general"]);
        (made.id, rooms[0].id)
    }

    /// A private room of `owner`.
    pub(crate) async fn private_room(&self, owner: Caller, community: CommunityId) -> Room {
        let request = rest::CreateRoom {
            name: "cellar".into(),
            kind: None,
            topic: "secret topic".into(),
            private: true,
            category: None,
        };
        self.communities.room_manager().create_room(owner, community, request).await.expect("a room")
    }

    /// A room that every member of the community sees.
    pub(crate) async fn public_room(&self, owner: Caller, community: CommunityId, name: &str) -> RoomId {
        let request = rest::CreateRoom {
            name: name.into(),
            kind: None,
            topic: String::new(),
            private: false,
            category: None,
        };
        self.communities.room_manager().create_room(owner, community, request).await.expect("a room").id
    }

    /// Waits for a condition.
    pub(crate) async fn until(&self, what: &str, is_so: impl Fn() -> bool) {
        let waited = async {
            while !is_so() {
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
        };
        tokio::time::timeout(TIMEOUT, waited).await.unwrap_or_else(|_| panic!("timed out waiting until: {what}"));
    }

    /// Sends a text.
    pub(crate) async fn say(&self, by: Caller, room: RoomId, text: &str) -> Seq {
        let key = MessageKey(uuid::Uuid::now_v7());
        let post =
            NewPost { key, text: text.to_owned(), reply_to: None, files: vec![], retry: false, extras: None };
        self.hub.rooms().post(by, room, post).await.expect("members may post").seq
    }

    /// A connection without a session.
    pub(crate) fn recorder(&self) -> Arc<Recorder> {
        Arc::default()
    }

    /// Connects a device.
    pub(crate) async fn connect(&self, caller: Caller) -> Client {
        let sent = Arc::new(Recorder::default());
        let connection: Arc<dyn Connection> = sent.clone();
        let sessions = self.hub.sessions();
        let begun = sessions.identify(connection, 1, caller, "test".into(), Intents::ALL).await;
        let client = Client { handle: begun.expect("a session"), sent };
        client.until("identified", |frame| frame["re"] == 1).await;
        client
    }
}

/// A connection that records what it is sent.
#[derive(Debug, Default)]
pub(crate) struct Recorder {
    frames: Mutex<Vec<Value>>,
    closed: Mutex<Option<CloseCode>>,
}

impl Recorder {
    /// All that was sent so far.
    pub(crate) fn frames(&self) -> Vec<Value> {
        self.frames.lock().clone()
    }

    /// The code it was closed with, if it was.
    pub(crate) fn closed(&self) -> Option<CloseCode> {
        *self.closed.lock()
    }

    /// Waits for a frame.
    pub(crate) async fn until(&self, what: &str, is_it: impl Fn(&Value) -> bool) -> Value {
        let waited = async {
            loop {
                if let Some(frame) = self.frames().into_iter().find(|frame| is_it(frame)) {
                    return frame;
                }
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
        };
        let waited = tokio::time::timeout(TIMEOUT, waited).await;
        waited.unwrap_or_else(|_| panic!("not {what}; sent was {:#?}", self.frames()))
    }

    fn note(&self, frame: &Frame) {
        let value = serde_json::from_slice(frame.payload()).expect("frames are JSON");
        self.frames.lock().push(value);
    }
}

impl Connection for Recorder {
    fn reply(&self, frame: Frame) {
        self.note(&frame);
    }
    fn control(&self, frame: Frame) {
        self.note(&frame);
    }
    fn event(&self, _: RoomId, _: Seq, frame: &Arc<Frame>) {
        self.note(frame);
    }
    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.note(frame);
    }
    fn close(&self, code: CloseCode) {
        *self.closed.lock() = Some(code);
    }
}

/// One connected device.
pub(crate) struct Client {
    handle: hubbub_actors::session::SessionHandle,
    sent: Arc<Recorder>,
}

impl Client {
    /// All that was sent so far.
    pub(crate) fn frames(&self) -> Vec<Value> {
        self.sent.frames()
    }

    /// The session's resume token and id.
    pub(crate) fn session(&self) -> (String, SessionId) {
        let frames = self.frames();
        let token = frames[0]["ok"]["session"].as_str().expect("identified").to_owned();
        let id = token.split('.').next().and_then(|id| id.parse().ok()).expect("a plain token");
        (token, SessionId::from_raw(id))
    }

    /// Drops the connection.
    pub(crate) fn disconnect(&self) {
        let connection: Arc<dyn Connection> = self.sent.clone();
        self.handle.disconnected(&connection);
    }

    /// Texts and types of the events of `room` so far, in order.
    pub(crate) fn events_of(&self, room: RoomId) -> Vec<String> {
        let room = room.to_string();
        let frames = self.frames();
        let events = frames.iter().filter(|frame| frame["ev"] == "room" && frame["room"] == room.as_str());
        let shown = |event: &Value| event["data"]["text"].as_str().or(event["type"].as_str()).map(str::to_owned);
        events.filter_map(shown).collect()
    }

    /// Waits for a frame.
    pub(crate) async fn until(&self, what: &str, is_it: impl Fn(&Value) -> bool) -> Value {
        self.sent.until(what, is_it).await
    }

    /// Sends a request without waiting for the response.
    pub(crate) fn request(&self, id: u32, op: Op) {
        self.handle.request(id, op);
    }

    /// Sends a request and returns the response.
    pub(crate) async fn call(&self, id: u32, op: Op) -> Value {
        self.handle.request(id, op);
        self.until("answered", |frame| frame["re"] == id).await
    }

    /// Its connection.
    pub(crate) fn connection(&self) -> &Recorder {
        &self.sent
    }

    /// The code its connection was closed with, if it was.
    pub(crate) fn closed(&self) -> Option<CloseCode> {
        self.sent.closed()
    }

    /// Follows a room and returns the response.
    pub(crate) async fn follow(&self, id: u32, room: RoomId) -> Value {
        self.handle.request(id, Op::Subscribe { room, after: None, mode: Mode::Live });
        self.until("answered", |frame| frame["re"] == id).await
    }

    /// Floods the session with requests, so that its next message is delayed.
    pub(crate) fn keep_busy(&self, from_id: u32) {
        let strangers: Vec<UserId> = (1..=200).map(UserId::from_raw).collect();
        for id in from_id..from_id + 200 {
            self.handle.request(id, Op::Watch(hubbub_protocol::op::WatchTarget::Users(strangers.clone())));
        }
    }

    /// Requests a page of presence as a barrier: it is answered after everything before it.
    pub(crate) async fn settle(&self, id: u32) {
        self.handle.request(id, Op::Watch(hubbub_protocol::op::WatchTarget::Users(Vec::new())));
        self.until("answered", |frame| frame["re"] == id).await;
    }
}
