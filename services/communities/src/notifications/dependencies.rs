//! What deciding about notifications needs from the rest of the hub.

use std::sync::Arc;

use hubbub_actors::{
    env::Env, member_lists::MemberLists, metadata_cache::MetadataCache, peers::Notifier, room::Rooms,
    user_locks::UserLocks,
};

use super::{backlog::Backlog, keywords::KnownKeywords};

#[derive(Debug)]
pub(crate) struct Dependencies {
    pub(crate) env: Arc<Env>,
    pub(crate) metadata_cache: Arc<MetadataCache>,
    pub(crate) user_locks: Arc<UserLocks>,
    pub(crate) notifier: Arc<Notifier>,
    pub(crate) member_lists: Arc<MemberLists>,
    pub(crate) rooms: Rooms,
    pub(crate) backlog: Backlog,
    pub(crate) keywords: tokio::sync::Mutex<KnownKeywords>,
}
