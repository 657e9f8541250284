//! The ports, settings and counters shared by a node's actors.

use std::{
    fmt::{self, Debug},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use bytes::Bytes;
use hubbub_jobs::Jobs;
use hubbub_protocol::{
    audit::AuditEntry,
    error::Refusal,
    ids::{DeviceId, EntryId, NodeId, RoomId, SessionId, TsidGenerator, UserId},
    peer::{BoxFuture, PeerBus},
    ports::{Clock, Ownership, Placement},
    rest::{SearchAnswer, SearchQuestion},
    shard::ShardId,
    time::Timestamp,
};
use hubbub_storage::{HintCache, Store};

use crate::{answer::unavailable, caller::Caller, invisible::InvisibleUsers, meter::Meters};

/// Issues and verifies opaque resume tokens.
pub trait SessionTokens: Send + Sync + fmt::Debug {
    /// A token that only this installation can make.
    fn mint(&self, session: SessionId, user: UserId) -> String;
    /// Decodes a token, if this installation issued it.
    fn open(&self, token: &str) -> Option<(SessionId, UserId)>;
}

/// The actors' external dependencies.
#[derive(Clone)]
pub struct Ports {
    pub clock: Arc<dyn Clock>,
    /// Which node orders which shard.
    pub placement: Arc<dyn Placement>,
    /// The transport to other nodes.
    pub bus: Arc<dyn PeerBus>,
    /// Issues and verifies opaque resume tokens.
    pub tokens: Arc<dyn SessionTokens>,
    /// Makes ids.
    pub ids: Arc<TsidGenerator>,
    /// Hints that all nodes share, or no cache.
    pub cache: Arc<dyn HintCache>,
}

impl fmt::Debug for Ports {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Ports").field("placement", &self.placement).finish_non_exhaustive()
    }
}

/// Settings for a node's actors.
#[derive(Debug, Clone)]
pub struct HubConfig {
    /// How long a room nobody follows stays in memory after its last message.
    pub passivate_after: Duration,
    /// How long a disconnected session stays in memory.
    pub detached_for: Duration,
    /// How often read markers and resume states are flushed. A crash loses at most one interval of them, and never a
    /// message.
    pub write_behind_interval: Duration,
    /// How long after the last device has gone a user is shown as offline.
    pub offline_after: Duration,
    /// Limit on rooms, relays, users and sessions in memory, a few KB each while idle. From 80 % of it, unused ones are
    /// evicted early.
    pub actors_max: usize,
    /// The number of parallel appenders; 1 for a store with one writer.
    pub appenders: usize,
    /// Whether latencies are measured.
    pub measure: bool,
    /// The bytes of files that one community's messages may have; none for no limit.
    pub community_quota: Option<u64>,
}

impl Default for HubConfig {
    fn default() -> Self {
        Self {
            passivate_after: Duration::from_secs(600),
            detached_for: Duration::from_secs(120),
            write_behind_interval: Duration::from_millis(500),
            offline_after: Duration::from_secs(30),
            actors_max: 250_000,
            appenders: 1,
            measure: true,
            community_quota: None,
        }
    }
}

/// Counts since the start.
#[derive(Debug, Default)]
pub struct Counters {
    /// Events handed to connections.
    pub delivered: AtomicU64,
    pub sessions_begun: AtomicU64,
    pub sessions_resumed: AtomicU64,
    /// Actors that ended by a panic or an error.
    pub actors_failed: AtomicU64,
    /// Sessions and rooms evicted to stay within the budget.
    pub passivated: AtomicU64,
    /// Subscriptions on this node's relays.
    pub subscriptions: AtomicU64,
}

impl Counters {
    pub fn add(count: &AtomicU64, more: u64) {
        count.fetch_add(more, Ordering::Relaxed);
    }

    /// Changes one contributor's share of a count from `before` to `now`.
    pub(crate) fn change(count: &AtomicU64, before: u64, now: u64) {
        // A decrease wraps around, which subtracts.
        count.fetch_add(now.wrapping_sub(before), Ordering::Relaxed);
    }
}

/// The store, ports, settings and metrics shared by all parts of a node.
pub struct Env {
    /// The log and the metadata.
    pub store: Arc<dyn Store>,
    pub ports: Ports,
    pub config: HubConfig,
    /// Background work.
    pub jobs: Jobs,
    pub counters: Counters,
    pub meters: Arc<Meters>,
    /// The invisible users on this node.
    pub invisible: InvisibleUsers,
}

impl fmt::Debug for Env {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Env").field("config", &self.config).finish_non_exhaustive()
    }
}

impl Env {
    #[must_use]
    pub fn new(store: Arc<dyn Store>, ports: Ports, config: HubConfig) -> Self {
        let meters = Arc::new(Meters::new(config.measure));
        let jobs = Jobs::new(store.clone(), ports.clock.clone(), ports.placement.clone(), ports.ids.clone());
        Self {
            store,
            ports,
            config,
            jobs,
            counters: Counters::default(),
            meters,
            invisible: InvisibleUsers::default(),
        }
    }

    #[must_use]
    pub fn now(&self) -> Timestamp {
        self.ports.clock.now()
    }

    /// A fresh raw id.
    #[must_use]
    pub fn next_id(&self) -> u64 {
        self.ports.ids.next(u64::try_from(self.now().0).unwrap_or(0))
    }

    /// A new entry for an audit log.
    #[must_use]
    pub fn audit_entry(&self, by: Option<UserId>, action: &str, reason: Option<String>) -> AuditEntry {
        AuditEntry { reason, ..AuditEntry::new(EntryId::from_raw(self.next_id()), self.now(), by, action) }
    }

    /// The node this process is.
    #[must_use]
    pub fn this_node(&self) -> NodeId {
        self.ports.placement.this_node()
    }

    /// The shard of a room.
    #[must_use]
    pub fn shard_of(&self, room: RoomId) -> ShardId {
        self.ports.placement.shard_bits().shard_of(room)
    }

    /// Where a room is, as far as this node knows.
    #[must_use]
    pub fn ownership_of(&self, room: RoomId) -> Ownership {
        self.ports.placement.ownership(self.shard_of(room))
    }
}

/// Called when a device is signed out through another node.
pub type SignedOut = Box<dyn Fn(DeviceId) + Send + Sync>;

/// Produces the node's status, as JSON that later releases may extend.
pub type NodeStatusSource = Box<dyn Fn() -> Bytes + Send + Sync>;

/// Searches messages for a client.
pub type SearchSource =
    Box<dyn Fn(Caller, SearchQuestion) -> BoxFuture<Result<SearchAnswer, Refusal>> + Send + Sync>;

/// Called when a room's settings change on any node.
pub type RoomChanged = Box<dyn Fn(RoomId) + Send + Sync>;

/// Called when an account changes on any node.
pub type UserChanged = Box<dyn Fn(UserId) + Send + Sync>;

/// Callbacks from the actors into the rest of the node.
#[derive(Default)]
pub struct Callbacks {
    signed_out: OnceLock<SignedOut>,
    node_status: OnceLock<NodeStatusSource>,
    search: OnceLock<SearchSource>,
    room_changed: OnceLock<RoomChanged>,
    user_changed: OnceLock<UserChanged>,
}

impl fmt::Debug for Callbacks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Callbacks")
    }
}

impl Callbacks {
    /// Registers the callback. As with the setters below, only the first call takes effect.
    pub(crate) fn set_signed_out(&self, hear: SignedOut) {
        let _ = self.signed_out.set(hear);
    }

    pub(crate) fn set_node_status(&self, status: NodeStatusSource) {
        let _ = self.node_status.set(status);
    }

    pub(crate) fn set_search(&self, search: SearchSource) {
        let _ = self.search.set(search);
    }

    pub(crate) fn set_room_changed(&self, hear: RoomChanged) {
        let _ = self.room_changed.set(hear);
    }

    pub(crate) fn set_user_changed(&self, hear: UserChanged) {
        let _ = self.user_changed.set(hear);
    }

    /// An account changed.
    pub(crate) fn user_changed(&self, user: UserId) {
        self.user_changed.get().into_iter().for_each(|hear| hear(user));
    }

    /// A room's settings changed.
    pub(crate) fn room_changed(&self, room: RoomId) {
        self.room_changed.get().into_iter().for_each(|hear| hear(room));
    }

    /// Searches for a client.
    pub(crate) async fn search(&self, caller: Caller, question: SearchQuestion) -> Result<SearchAnswer, Refusal> {
        match self.search.get() {
            Some(search) => search(caller, question).await,
            None => Err(unavailable()),
        }
    }

    /// A device was signed out through another node.
    pub(crate) fn signed_out(&self, device: DeviceId) {
        self.signed_out.get().into_iter().for_each(|hear| hear(device));
    }

    /// This node's status; empty until its source is registered.
    pub(crate) fn node_status(&self) -> Bytes {
        self.node_status.get().map(|status| status()).unwrap_or_default()
    }
}
