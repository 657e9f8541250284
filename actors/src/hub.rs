//! The handle through which the rest of a node uses its actor system.

mod all_nodes;
mod handles;
mod observing;
mod old_titles;
mod parts;
mod placing;

use std::{sync::Arc, time::Duration};

use futures_util::future::BoxFuture;
use hubbub_jobs::Jobs;
use hubbub_protocol::{
    ids::{RoomId, UserId},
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
    env::{HubConfig, Ports, RoomChanged, SearchSource, SignedOut, UserChanged},
    metadata_cache::MetadataCache,
    meter::Meters,
    peers::{HubInbox, MetadataChange},
    people::{PeopleActor, PeopleState},
    room::Rooms,
    session::{Sessions, snapshots::KEEP_MS},
    shard::ShardActor,
    tails,
};

pub use self::{
    handles::Handles,
    observing::{RoomObserved, SupervisorsObserved, UserObserved},
};

/// How long a drain waits for in-flight work.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

/// The actor system of one node. Clones share it.
#[derive(Debug, Clone)]
pub struct Hub {
    parts: Arc<Parts>,
    sessions: Sessions,
    /// Background tasks, including write-behind and budget enforcement.
    tasks: Arc<Mutex<Vec<JoinHandle<()>>>>,
}

/// Statistics about a node's actors.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct HubStatus {
    /// Sessions in memory, connected or not.
    pub sessions: usize,
    /// Users who have a device on this node or are being watched.
    pub users: usize,
    /// Rooms in memory.
    pub rooms_active: usize,
    /// Relays in memory.
    pub relays: usize,
    /// Room subscriptions, summed over this node's sessions.
    pub subscriptions: u64,
    /// Requests that are queued for rooms or being processed by them.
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
    /// Sessions started since startup.
    pub sessions_begun: u64,
    /// Sessions resumed since startup.
    pub sessions_resumed: u64,
    /// Actors that failed since the start.
    pub actors_failed: u64,
    /// Sessions and rooms evicted to free memory since startup.
    pub passivated: u64,
}

impl Hub {
    /// Starts the supervisors, the appenders and the write-behind task.
    ///
    /// # Errors
    /// [`StoreError`] when old resume states cannot be swept, which indicates that the store is unusable.
    pub fn start(
        store: Arc<dyn Store>,
        ports: Ports,
        config: HubConfig,
    ) -> BoxFuture<'static, Result<Self, StoreError>> {
        Box::pin(async move {
            let now = ports.clock.now();
            store.prune_resume_states(now.plus_ms(-KEEP_MS)).await?;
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
            let tasks = vec![tokio::spawn(write_behind(parts.clone())), tokio::spawn(parts::budget(&parts).run())];
            let sessions = parts::sessions(&parts);
            let more = [
                tokio::spawn(parts.invalidator.clone().run()),
                tokio::spawn(parts.metadata_cache.heads.clone().run()),
                tokio::spawn(parts.relays.clone().watch_lag()),
                tokio::spawn(parts.syncer.clone().run()),
                tokio::spawn(put_hints(parts.clone())),
                tokio::spawn(parts.member_lists.clone().run()),
            ];
            let tasks: Vec<_> = tasks.into_iter().chain(more).chain(old_titles::start(&parts).await).collect();
            Ok(Self { parts, sessions, tasks: Arc::new(Mutex::new(tasks)) })
        })
    }

    #[must_use]
    pub fn store(&self) -> &Arc<dyn Store> {
        &self.parts.env.store
    }

    /// The node's background work.
    #[must_use]
    pub fn jobs(&self) -> &Jobs {
        &self.parts.env.jobs
    }

    /// The cache of hints.
    #[must_use]
    pub fn cache(&self) -> &Arc<dyn HintCache> {
        &self.parts.env.ports.cache
    }

    #[must_use]
    pub fn now(&self) -> Timestamp {
        self.parts.env.now()
    }

    /// A fresh raw id.
    #[must_use]
    pub fn next_id(&self) -> u64 {
        self.parts.env.next_id()
    }

    #[must_use]
    pub fn rooms(&self) -> Rooms {
        self.parts.rooms.clone()
    }

    /// Whether a room is quarantined after repeated failures.
    #[must_use]
    pub fn is_quarantined(&self, room: RoomId) -> bool {
        self.parts.supervisors.is_quarantined(room, || self.now())
    }

    /// Stops idle actors if the budget is exceeded. Returns how many were stopped, or `None` if all fit the budget.
    pub fn sweep(&self) -> Option<usize> {
        parts::budget(&self.parts).sweep()
    }

    #[must_use]
    pub fn sessions(&self) -> Sessions {
        self.sessions.clone()
    }

    /// Metadata and permissions.
    #[must_use]
    pub fn metadata_cache(&self) -> &MetadataCache {
        &self.parts.metadata_cache
    }

    /// Sends `push` to every device of a user, on any node.
    pub fn push(&self, user: UserId, push: &Push) {
        self.parts.notifier.push(&[user], push, None);
    }

    /// Like [`Hub::push`], for several users.
    pub fn push_to(&self, users: &[UserId], push: &Push) {
        self.parts.notifier.push(users, push, None);
    }

    /// Call after changing metadata in the store. Returns once no node uses the old metadata.
    pub async fn changed(&self, metadata: Vec<MetadataChange>) {
        self.parts.invalidator.metadata_changed(metadata).await;
    }

    /// Registers `callback` to be called when a device is signed out through another node. Only the first registration
    /// takes effect.
    pub fn on_sign_out(&self, callback: SignedOut) {
        self.parts.callbacks.set_signed_out(callback);
    }

    /// Sets the handler for searches over a WebSocket. Only the first call takes effect.
    pub fn set_search(&self, search: SearchSource) {
        self.parts.callbacks.set_search(search);
    }

    /// Registers `callback` to be called when a room's settings change through any node. Only the first registration
    /// takes effect.
    pub fn on_room_changed(&self, callback: RoomChanged) {
        self.parts.callbacks.set_room_changed(callback);
    }

    /// Registers `callback` to be called when an account changes through any node. Only the first registration takes
    /// effect.
    pub fn on_user_changed(&self, callback: UserChanged) {
        self.parts.callbacks.set_user_changed(callback);
    }

    /// The actors' metrics.
    #[must_use]
    pub fn meters(&self) -> &Arc<Meters> {
        &self.parts.env.meters
    }

    /// The receiver for messages from actors on other nodes.
    #[must_use]
    pub fn inbox(&self) -> HubInbox {
        parts::inbox(&self.parts)
    }

    /// Current statistics about the actors.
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

    /// Tells clients to reconnect later, waits for in-flight work, flushes deferred writes and stops the actors.
    pub async fn drain(&self, reconnect_after_ms: u64) {
        self.sessions().drain(reconnect_after_ms);
        if tokio::time::timeout(DRAIN_TIMEOUT, self.parts.appenders.barrier()).await.is_err() {
            tracing::error!("pending appends did not finish in {DRAIN_TIMEOUT:?}; their clients will retry");
        }
        let tasks = std::mem::take(&mut *self.tasks.lock());
        for task in tasks {
            task.abort();
            // Wait for the task to end, so that two writers never interleave.
            let _ = task.await;
        }
        flush(&self.parts).await;
        // The next owner of these rooms starts from these tails.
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
        tokio::time::sleep(parts.env.config.write_behind_interval).await;
        flush(&parts).await;
    }
}

/// Periodically writes changed hints to the cache.
async fn put_hints(parts: Arc<Parts>) {
    if !parts.env.ports.cache.status().configured {
        return;
    }
    loop {
        tokio::time::sleep(tails::PUT_INTERVAL).await;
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
