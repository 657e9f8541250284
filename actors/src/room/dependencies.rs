//! What the actors of rooms use.

use std::sync::Arc;

use crate::{
    appender::Appenders,
    env::Env,
    hot::HotRooms,
    metadata_cache::MetadataCache,
    peers::{Invalidator, Notifier, queues::RequestQueues, room_links::RoomLinks},
    slots::Slots,
    tails::Tails,
};

/// Made once and shared by all of them.
#[derive(Debug)]
pub struct Dependencies {
    /// The store, the ports, the settings, counts and times.
    pub env: Arc<Env>,
    /// Where events are committed.
    pub appenders: Arc<Appenders>,
    /// Which rooms and relays are in memory.
    pub slots: Arc<Slots>,
    /// Metadata and permissions.
    pub metadata_cache: Arc<MetadataCache>,
    /// The newest events, for the cache.
    pub tails: Arc<Tails>,
    /// What rooms cost.
    pub hot: Arc<HotRooms>,
    /// Requests to rooms that are ordered elsewhere.
    pub queues: Arc<RequestQueues>,
    /// The way to the nodes that subscribe to a room.
    pub links: Arc<RoomLinks>,
    /// Tells all nodes of changed metadata.
    pub invalidator: Arc<Invalidator>,
    /// Tells people what concerns them.
    pub notifier: Arc<Notifier>,
}
