//! The dependencies of room actors.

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

/// Created once and shared by all rooms.
#[derive(Debug)]
pub struct Dependencies {
    pub env: Arc<Env>,
    pub appenders: Arc<Appenders>,
    pub slots: Arc<Slots>,
    pub metadata_cache: Arc<MetadataCache>,
    /// The newest events, for the cache.
    pub tails: Arc<Tails>,
    pub hot: Arc<HotRooms>,
    /// Requests to rooms that are ordered elsewhere.
    pub queues: Arc<RequestQueues>,
    pub links: Arc<RoomLinks>,
    /// Tells all nodes of changed metadata.
    pub invalidator: Arc<Invalidator>,
    pub notifier: Arc<Notifier>,
}
