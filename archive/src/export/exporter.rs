//! The state of an export.

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

use crate::files::ArchiveFiles;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
};
use hubbub_storage::{Store, facts::Room, refusal::store_refusal};

/// An export of one community.
#[derive(Debug)]
pub struct Exporter {
    pub(super) store: Arc<dyn Store>,
    pub(super) community: CommunityId,
    pub(super) rooms: HashMap<RoomId, Room>,
    /// What rooms are called in the archive.
    pub(super) labels: HashMap<RoomId, String>,
    pub(super) threads: HashMap<RoomId, String>,
    pub(super) users: HashMap<UserId, String>,
    /// Rooms that have messages, or threads that do.
    pub(super) rooms_with_messages: HashSet<RoomId>,
    pub(super) files: Option<Arc<dyn ArchiveFiles>>,
    /// The hashes of the content that has been written, some 100 bytes each.
    pub(super) written_content: HashSet<String>,
}

pub(super) fn or_unavailable<T>(result: Result<T, hubbub_storage::StoreError>) -> Result<T, Refusal> {
    result.map_err(|error| store_refusal(&error))
}
