//! The parts of a node, created in dependency order.

use std::{sync::Arc, time::Instant};

use hubbub_storage::Store;

use crate::{
    appender::Appenders,
    badge_changes::BadgeChanges,
    budget::Budget,
    env::{Callbacks, Env, HubConfig, Ports},
    heads::Heads,
    hot::HotRooms,
    local_shards::LocalShards,
    markers::Markers,
    member_lists::MemberLists,
    metadata_cache::MetadataCache,
    peers::{
        HubInbox, Invalidator, Notifier, Peers, Reachability, first_markers::FirstMarkers, forward, homes::Homes,
        inbox, invalidator::Checks, room_links::RoomLinks,
    },
    relay::{self, Relays},
    room::{self, Rooms},
    session::{self, SessionRegistry, Sessions, snapshots::Snapshots},
    shard,
    slots::Slots,
    supervision::Supervisors,
    sync::Syncer,
    tails::Tails,
    user::{self, UserRegistry, Users},
    user_locks::UserLocks,
};

/// Every part of a node. Only the hub sees them all.
#[derive(Debug)]
pub(super) struct Parts {
    /// The store, ports, settings, counters and timings.
    pub(super) env: Arc<Env>,
    /// The shards that this node owns.
    pub(super) shards: Arc<LocalShards>,
    /// The supervisors that actors are linked to.
    pub(super) supervisors: Arc<Supervisors>,
    pub(super) appenders: Arc<Appenders>,
    /// Active rooms and relays.
    pub(super) slots: Arc<Slots>,
    /// Active users.
    pub(super) users: Users,
    /// Sessions, connected or waiting for their client to come back.
    pub(super) sessions: Arc<SessionRegistry>,
    /// Snapshots for resuming sessions.
    pub(super) snapshots: Arc<Snapshots>,
    /// Sends to users, wherever they are.
    pub(super) notifier: Arc<Notifier>,
    /// Propagates changed metadata to every node.
    pub(super) invalidator: Arc<Invalidator>,
    /// Metadata and permissions, cached.
    pub(super) metadata_cache: Arc<MetadataCache>,
    /// Serialises each user's operations.
    pub(super) user_locks: Arc<UserLocks>,
    /// Read markers of the users on this node.
    pub(super) markers: Arc<Markers>,
    /// Room lists and badges of the sessions on this node.
    pub(super) syncer: Arc<Syncer>,
    /// Viewers of member lists on this node.
    pub(super) member_lists: Arc<MemberLists>,
    /// The other nodes.
    pub(super) peers: Peers,
    pub(super) rooms: Rooms,
    /// The relays of this node.
    pub(super) relays: Relays,
    /// Carries room activity between nodes.
    pub(super) links: Arc<RoomLinks>,
    /// Callbacks that the rest of the node registers with the actors.
    pub(super) callbacks: Arc<Callbacks>,
    /// The load that each room puts on this node.
    pub(super) hot: Arc<HotRooms>,
    /// The newest events of rooms ordered here, for the cache.
    pub(super) tails: Arc<Tails>,
}

pub(super) fn start(store: Arc<dyn Store>, ports: Ports, config: HubConfig) -> Arc<Parts> {
    let env = Arc::new(Env::new(store, ports, config));
    let (store, placement) = (&env.store, &env.ports.placement);
    let peers = Peers::new(env.ports.bus.clone(), placement.clone());
    let (supervisors, reachability) = (Arc::<Supervisors>::default(), Arc::<Reachability>::default());
    let slots = Arc::<Slots>::default();
    let (sessions, registry) = (Arc::<SessionRegistry>::default(), Arc::<UserRegistry>::default());
    let appenders = Arc::new(Appenders::start(&env));
    let changes = Arc::<BadgeChanges>::default();
    let heads = Arc::new(Heads::new(&env, peers.clone(), changes.clone()));
    let metadata_cache = Arc::new(MetadataCache::new(store.clone(), heads, env.ports.clock.clone()));
    let markers = Arc::new(Markers::new(store.clone(), changes.clone()));
    let syncer = Arc::new(Syncer::new(env.clone(), metadata_cache.clone(), markers.clone(), changes));
    let member_lists = Arc::new(MemberLists::new(env.clone(), metadata_cache.clone()));
    let homes = Arc::new(Homes::new(env.clone(), peers.clone()));
    let users = Users::new(Arc::new(user::Dependencies {
        env: env.clone(),
        supervisors: supervisors.clone(),
        registry: registry.clone(),
        homes: homes.clone(),
        reachability: reachability.clone(),
        sessions: sessions.clone(),
        markers: markers.clone(),
        metadata_cache: metadata_cache.clone(),
    }));
    let notifier = Arc::new(Notifier {
        first_markers: FirstMarkers::new(store.clone(), peers.clone(), metadata_cache.clone(), markers.clone()),
        env: env.clone(),
        peers: peers.clone(),
        homes: homes.clone(),
        users: registry.clone(),
        sessions: sessions.clone(),
        markers: markers.clone(),
        metadata_cache: metadata_cache.clone(),
        slots: slots.clone(),
    });
    let callbacks = Arc::<Callbacks>::default();
    let invalidator = Arc::new(Invalidator {
        env: env.clone(),
        peers: peers.clone(),
        reachability: reachability.clone(),
        metadata_cache: metadata_cache.clone(),
        member_lists: member_lists.clone(),
        slots: slots.clone(),
        appenders: appenders.clone(),
        sessions: sessions.clone(),
        users: registry,
        callbacks: callbacks.clone(),
        syncer: syncer.clone(),
        checks: Checks::default(),
    });
    let (shards, hot) =
        (Arc::new(LocalShards::new(env.clone())), Arc::new(HotRooms::new(Instant::now(), env.meters.clone())));
    let (links, tails) =
        (Arc::new(RoomLinks::new(env.clone(), peers.clone(), slots.clone())), Arc::<Tails>::default());
    let room_actors = Arc::new(room::Dependencies {
        env: env.clone(),
        appenders: appenders.clone(),
        slots: slots.clone(),
        metadata_cache: metadata_cache.clone(),
        tails: tails.clone(),
        hot: hot.clone(),
        queues: Arc::default(),
        links: links.clone(),
        invalidator: invalidator.clone(),
        notifier: notifier.clone(),
    });
    let rooms = Rooms::new(room_actors, shards.clone(), supervisors.clone(), markers.clone(), peers.clone());
    forward::empty_queues(&rooms);
    let relays = Relays::new(relay::Dependencies {
        env: env.clone(),
        supervisors: supervisors.clone(),
        slots: slots.clone(),
        metadata_cache: metadata_cache.clone(),
        markers: markers.clone(),
        hot: hot.clone(),
        links: links.clone(),
        invalidator: invalidator.clone(),
        rooms: rooms.clone(),
    });
    Arc::new(Parts {
        shards,
        supervisors,
        appenders,
        slots,
        users,
        sessions,
        snapshots: Arc::new(Snapshots::new(env.clone())),
        notifier,
        invalidator,
        metadata_cache,
        user_locks: Arc::default(),
        markers,
        syncer,
        member_lists,
        peers,
        rooms,
        relays,
        links,
        callbacks,
        hot,
        tails,
        env,
    })
}

pub(super) fn sessions(parts: &Arc<Parts>) -> Sessions {
    Sessions::new(Arc::new(session::Dependencies {
        env: parts.env.clone(),
        supervisors: parts.supervisors.clone(),
        registry: parts.sessions.clone(),
        snapshots: parts.snapshots.clone(),
        syncer: parts.syncer.clone(),
        preferences: session::preferences::PreferenceLoader::new(parts.env.clone()),
        invalidator: parts.invalidator.clone(),
        metadata_cache: parts.metadata_cache.clone(),
        markers: parts.markers.clone(),
        member_lists: parts.member_lists.clone(),
        users: parts.users.clone(),
        rooms: parts.rooms.clone(),
        relays: parts.relays.clone(),
        notifier: parts.notifier.clone(),
        peers: parts.peers.clone(),
        callbacks: parts.callbacks.clone(),
    }))
}

pub(super) fn shards(parts: &Parts) -> shard::Dependencies {
    shard::Dependencies {
        env: parts.env.clone(),
        supervisors: parts.supervisors.clone(),
        slots: parts.slots.clone(),
        metadata_cache: parts.metadata_cache.clone(),
        rooms: parts.rooms.clone(),
        relays: parts.relays.clone(),
    }
}

pub(super) fn budget(parts: &Parts) -> Budget {
    Budget {
        env: parts.env.clone(),
        slots: parts.slots.clone(),
        sessions: parts.sessions.clone(),
        users: parts.users.clone(),
    }
}

pub(super) fn inbox(parts: &Parts) -> HubInbox {
    HubInbox::new(inbox::Dependencies {
        peers: parts.peers.clone(),
        rooms: parts.rooms.clone(),
        links: parts.links.clone(),
        heads: parts.metadata_cache.heads.clone(),
        notifier: parts.notifier.clone(),
        invalidator: parts.invalidator.clone(),
        sessions: parts.sessions.clone(),
        users: parts.users.clone(),
        hot: parts.hot.clone(),
        callbacks: parts.callbacks.clone(),
    })
}
