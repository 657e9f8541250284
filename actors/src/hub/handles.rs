//! The parts of the actor system that the community service builds on.

use std::sync::Arc;

use super::Hub;
use crate::{
    appender::Appenders,
    env::Env,
    member_lists::MemberLists,
    metadata_cache::MetadataCache,
    peers::{Invalidator, Notifier},
    room::Rooms,
    user_locks::UserLocks,
};

/// What a service needs to change metadata and enforce the change on every node.
#[derive(Debug)]
pub struct Handles {
    pub env: Arc<Env>,
    pub metadata_cache: Arc<MetadataCache>,
    pub user_locks: Arc<UserLocks>,
    pub appenders: Arc<Appenders>,
    pub notifier: Arc<Notifier>,
    pub invalidator: Arc<Invalidator>,
    pub rooms: Rooms,
    pub member_lists: Arc<MemberLists>,
}

impl Hub {
    #[must_use]
    pub fn handles(&self) -> Handles {
        let parts = &self.parts;
        Handles {
            env: parts.env.clone(),
            metadata_cache: parts.metadata_cache.clone(),
            user_locks: parts.user_locks.clone(),
            appenders: parts.appenders.clone(),
            notifier: parts.notifier.clone(),
            invalidator: parts.invalidator.clone(),
            rooms: parts.rooms.clone(),
            member_lists: parts.member_lists.clone(),
        }
    }
}
