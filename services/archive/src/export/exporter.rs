//! The state of an export.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use hubbub_protocol::ids::{CommunityId, RoomId, UserId};
use hubbub_storage::{Store, metadata::Room};

use crate::files::ArchiveFiles;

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
    /// Media types of the referenced content by hash, about 100 bytes each.
    pub(super) written_content: BTreeMap<String, String>,
    /// Whether private rooms, and the addresses of imported people, are included.
    pub(super) private: bool,
    /// Whether this is part of a whole export, in which nothing depends on this installation's ids.
    pub(super) is_whole: bool,
    /// All referenced users; each gets a line.
    pub(super) people: BTreeSet<UserId>,
}
