//! The actor system of one node, as the rest of the node holds it.

mod all_nodes;
mod observing;
mod old_titles;
mod parts;
mod placing;

use std::{sync::Arc, time::Duration};

use futures_util::future::BoxFuture;
use hubbub_protocol::{
    ids::{RoomId, SessionId, UserId},
    push::Push,
    time::Timestamp,
};
use hubbub_storage::{ErrorChain, HintCache, Store, StoreError};
use parking_lot::Mutex;
use ractor::Actor;
use serde::Serialize;
use tokio::task::JoinHandle;

use self::parts::Parts;
use crate::{
    communities::Communities,
    directory::Directory,
    env::{HubConfig, Ports, RoomChanged, SearchSource, SignedOut, UserChanged},
    meter::Meters,
    notification_levels::NotificationLevels,
    peers::{Fact, HubInbox},
    people::{PeopleActor, PeopleState},
    room::Rooms,
    session::{Sessions, snapshots::KEEP_MS},
    shard::ShardActor,
    tails,
};

pub use self::observing::{RoomObserved, SupervisorsObserved, UserObserved};

/// How long a drain waits for what is in flight.
const DRAIN_WAIT: Duration = Duration::from_secs(10);

/// The actor system of one node. Clones share it.
#[derive(Debug, Clone)]
pub struct Hub {
    parts: Arc<Parts>,
    sessions: Sessions,
    communities: Communities,
    /// The writer behind, and the keeper of the budget.
    keepers: Arc<Mutex<Vec<JoinHandle<()>>>>,
}

/// How a node's actors stand.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct HubStatus {
    /// Sessions in memory, connected or not.
    pub sessions: usize,
    /// Users with a device here or somebody watching.
    pub users: usize,
    /// Rooms in memory.
    pub rooms_active: usize,
    /// Relays in memory.
    pub relays: usize,
    /// Rooms that sessions follow here, each session's counted.
    pub subscriptions: u64,
    /// Requests that wait for rooms, or are at work there.
    pub rooms_queued: usize,
    /// Appends that wait for appenders.
    pub lanes_queued: usize,
    /// User locks that are held.
    pub gates_held: usize,
    /// Shards this node orders.
    pub shards: u32,
    /// Events appended since the start.
    pub appended: u64,
    /// Batches committed since the start.
    pub batches: u64,
    /// Events handed to connections since the start.
    pub delivered: u64,
    /// Sessions begun since the start.
    pub sessions_begun: u64,
    /// Sessions taken up again since the start.
    pub sessions_resumed: u64,
    /// Actors that failed since the start.
    pub actors_failed: u64,
    /// Sessions and rooms that left memory to make place since the start.
    pub passivated: u64,
}

impl Hub {
    /// Starts the supervisors, the appenders and the writer behind.
    ///
    /// # Errors
    /// [`StoreError`] when old resume states cannot be swept, which shows that the store is unfit.
    pub fn start(
        store: Arc<dyn Store>,
        ports: Ports,
        config: HubConfig,
    ) -> BoxFuture<'static, Result<Self, StoreError>> {
        // Boxed so that it is compiled, and optimised, in this crate.
        Box::pin(async move {
            let now = ports.clock.now();
            store.forget_resume_states(now.plus_ms(-KEEP_MS)).await?;
            let parts = parts::start(store, ports, config);
            let shards = Arc::new(parts::shards(&parts));
            let mut supervisors = Vec::new();
            for _ in 0..parts.env.ports.placement.shard_bits().count() {
                let (actor, _) = Actor::spawn(None, ShardActor, shards.clone()).await.map_err(cannot_start)?;
                supervisors.push(actor.get_cell());
            }
            let (users, sessions) = (parts.users.registry().clone(), parts.sessions.clone());
            let people = PeopleState::new(parts.env.clone(), users, sessions);
            let (people, _) = Actor::spawn(None, PeopleActor, people).await.map_err(cannot_start)?;
            parts.supervisors.set(supervisors, people.get_cell());
            parts.users.start();
            let keepers =
                vec![tokio::spawn(write_behind(parts.clone())), tokio::spawn(parts::budget(&parts).run())];
            let more = [
                tokio::spawn(parts.invalidator.clone().run()),
                tokio::spawn(put_hints(parts.clone())),
                tokio::spawn(parts.member_lists.clone().run()),
            ];
            let keepers: Vec<_> = keepers.into_iter().chain(more).chain(old_titles::start(&parts).await).collect();
            let (sessions, communities) = (parts::sessions(&parts), parts::communities(&parts));
            Ok(Self { parts, sessions, communities, keepers: Arc::new(Mutex::new(keepers)) })
        })
    }

    /// The store.
    #[must_use]
    pub fn store(&self) -> &Arc<dyn Store> {
        &self.parts.env.store
    }

    /// The cache of hints.
    #[must_use]
    pub fn cache(&self) -> &Arc<dyn HintCache> {
        &self.parts.env.ports.cache
    }

    /// The time now.
    #[must_use]
    pub fn now(&self) -> Timestamp {
        self.parts.env.now()
    }

    /// A fresh raw id.
    #[must_use]
    pub fn next_id(&self) -> u64 {
        self.parts.env.next_id()
    }

    /// The rooms.
    #[must_use]
    pub fn rooms(&self) -> Rooms {
        self.parts.rooms.clone()
    }

    /// Whether a room is left alone, as it failed again and again.
    #[must_use]
    pub fn is_quarantined(&self, room: RoomId) -> bool {
        self.parts.supervisors.is_quarantined(room, || self.now())
    }

    /// Ends actors that nobody needs, if there are more than the budget allows; gives how many, and `None` if there was
    /// place for all.
    pub fn sweep(&self) -> Option<usize> {
        parts::budget(&self.parts).sweep()
    }

    /// The communities.
    #[must_use]
    pub fn communities(&self) -> Communities {
        self.communities.clone()
    }

    /// The notification levels.
    #[must_use]
    pub fn notification_levels(&self) -> NotificationLevels {
        parts::notification_levels(&self.parts)
    }

    /// The sessions.
    #[must_use]
    pub fn sessions(&self) -> Sessions {
        self.sessions.clone()
    }

    /// Facts and rights.
    #[must_use]
    pub fn directory(&self) -> &Directory {
        &self.parts.directory
    }

    /// Sends `push` to every device of a user, on any node.
    pub fn push(&self, user: UserId, push: &Push) {
        self.parts.notifier.push(&[user], push, None);
    }

    /// The same to many users.
    pub fn push_to(&self, users: &[UserId], push: &Push) {
        self.parts.notifier.push(users, push, None);
    }

    /// Sends `push` to every device of a user but one session's.
    pub fn push_except(&self, user: UserId, push: &Push, except: SessionId) {
        self.parts.notifier.push(&[user], push, Some(except));
    }

    /// To be called by who has changed facts in the store: forgets them, here and on every other node, and tells people of
    /// rooms that are new to them. Returns once nobody acts on the old ones.
    pub async fn changed(&self, facts: Vec<Fact>) {
        self.parts.invalidator.facts_changed(facts.clone()).await;
        self.communities().push_rooms_of(&facts).await;
    }

    /// Tells `hear` of devices that are signed out through other nodes from now on. The first call counts.
    pub fn on_sign_out(&self, hear: SignedOut) {
        self.parts.callbacks.set_signed_out(hear);
    }

    /// Lets `search` answer clients that search over their WebSocket. The first call counts.
    pub fn set_search(&self, search: SearchSource) {
        self.parts.callbacks.set_search(search);
    }

    /// Tells `hear` of rooms whose settings change from now on, through whichever node. The first call counts.
    pub fn on_room_changed(&self, hear: RoomChanged) {
        self.parts.callbacks.set_room_changed(hear);
    }

    /// Tells `hear` of accounts that change from now on, through whichever node. The first call counts.
    pub fn on_user_changed(&self, hear: UserChanged) {
        self.parts.callbacks.set_user_changed(hear);
    }

    /// What is measured of the actors.
    #[must_use]
    pub fn meters(&self) -> &Arc<Meters> {
        &self.parts.env.meters
    }

    /// What takes the messages of other nodes' actors.
    #[must_use]
    pub fn inbox(&self) -> HubInbox {
        parts::inbox(&self.parts)
    }

    /// How the actors stand.
    #[must_use]
    pub fn observe(&self) -> HubStatus {
        let parts = &self.parts;
        let (rooms_active, relays) = parts.slots.counts();
        let (appended, batches) = parts.appenders.counts();
        let count = |counter: &std::sync::atomic::AtomicU64| counter.load(std::sync::atomic::Ordering::Relaxed);
        HubStatus {
            sessions: parts.sessions.count(),
            users: parts.users.count(),
            rooms_active,
            relays,
            subscriptions: count(&parts.env.counters.subscriptions),
            rooms_queued: parts.slots.queued(),
            lanes_queued: parts.appenders.waiting(),
            gates_held: parts.user_locks.held(),
            shards: parts.shards.count(),
            appended,
            batches,
            delivered: count(&parts.env.counters.delivered),
            sessions_begun: count(&parts.env.counters.sessions_begun),
            sessions_resumed: count(&parts.env.counters.sessions_resumed),
            actors_failed: count(&parts.env.counters.actors_failed),
            passivated: count(&parts.env.counters.passivated),
        }
    }

    /// Tells clients to come back later, lets what is in flight be settled, writes what was kept
    /// behind, and ends the actors.
    pub async fn drain(&self, reconnect_after_ms: u64) {
        self.sessions().drain(reconnect_after_ms);
        if tokio::time::timeout(DRAIN_WAIT, self.parts.appenders.barrier()).await.is_err() {
            tracing::error!("what is in flight was not settled in {DRAIN_WAIT:?}; unanswered clients will repeat");
        }
        let keepers = std::mem::take(&mut *self.keepers.lock());
        for keeper in keepers {
            keeper.abort();
            // Wait until it is gone, so that two writers never take turns.
            let _ = keeper.await;
        }
        flush(&self.parts).await;
        // Who orders these rooms next begins with them.
        self.parts.tails.put(&**self.cache()).await;
        for supervisor in self.parts.supervisors.all() {
            supervisor.stop(Some("the node is going away".into()));
        }
    }
}

fn cannot_start(error: ractor::SpawnErr) -> StoreError {
    StoreError::Open(format!("could not start a supervisor: {error}"))
}

async fn write_behind(parts: Arc<Parts>) {
    loop {
        tokio::time::sleep(parts.env.config.write_behind_every).await;
        flush(&parts).await;
    }
}

/// Puts into the cache what has changed, again and again.
async fn put_hints(parts: Arc<Parts>) {
    if !parts.env.ports.cache.status().configured {
        return;
    }
    loop {
        tokio::time::sleep(tails::PUT_EVERY).await;
        parts.tails.put(&*parts.env.ports.cache).await;
        parts.snapshots.put_hints().await;
    }
}

async fn flush(parts: &Parts) {
    if let Err(error) = parts.markers.flush(&*parts.env.store).await {
        tracing::warn!(error = %ErrorChain(&error), "could not write read markers; they are kept");
    }
    if let Err(error) = parts.snapshots.flush().await {
        tracing::warn!(error = %ErrorChain(&error), "could not write resume states; they are kept");
    }
}
