//! Member lists, and the sessions that watch them for joins and leaves.
//!
//! # Invariants
//!
//! * A change is published immediately; further changes within [`publishing::PUBLISH_INTERVAL`] are batched.
//! * A session that loses access to a list gets no further updates: it is removed before the revocation is
//!   acknowledged, under the same lock that publishing holds.

mod publishing;
mod reading;
mod roster;
mod rosters;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use hubbub_protocol::ids::{CommunityId, RoomId, SessionId, UserId};
use parking_lot::Mutex;
use tokio::sync::Notify;

use self::rosters::Rosters;
use crate::{connection::Connection, env::Env, metadata_cache::MetadataCache, peers::wire::MetadataChange};

/// A list of members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum MemberList {
    /// A community's list, also used by its rooms without their own.
    Community(CommunityId),
    /// A room's own list.
    Room(RoomId),
}

/// A room's current member list, and the one it would use if its privacy changed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ListsOfRoom {
    pub(crate) current: MemberList,
    other: Option<MemberList>,
}

impl ListsOfRoom {
    fn each(self) -> impl Iterator<Item = MemberList> {
        std::iter::once(self.current).chain(self.other)
    }
}

impl MetadataChange {
    /// A member's nickname has changed. It reuses a variant, because nodes of earlier releases reject a new one.
    #[must_use]
    pub fn nickname(community: CommunityId, user: UserId) -> Self {
        Self::RoomsOfMember { rooms: vec![community.log()], user }
    }
}

/// A session that watches the members of a room.
#[derive(Debug)]
struct Watcher {
    room: RoomId,
    connection: Arc<dyn Connection>,
}

#[derive(Debug, Default)]
struct Watched {
    /// By list and session.
    watchers: HashMap<MemberList, BTreeMap<SessionId, Watcher>>,
    /// Unpublished joins and leaves.
    changed: HashMap<MemberList, BTreeSet<UserId>>,
    /// Unpublished nickname changes.
    renamed: HashMap<MemberList, BTreeSet<UserId>>,
}

/// The lists that sessions here watch.
#[derive(Debug)]
pub struct MemberLists {
    env: Arc<Env>,
    metadata_cache: Arc<MetadataCache>,
    watched: Mutex<Watched>,
    news: Notify,
    /// All members of communities, with their roles.
    pub rosters: Rosters,
}

impl MemberLists {
    pub(crate) fn new(env: Arc<Env>, metadata_cache: Arc<MetadataCache>) -> Self {
        Self {
            rosters: Rosters::new(env.store.clone()),
            env,
            metadata_cache,
            watched: Mutex::default(),
            news: Notify::new(),
        }
    }

    /// Subscribes a session to a room's member list.
    pub(crate) fn watch(
        &self,
        lists: ListsOfRoom,
        session: SessionId,
        room: RoomId,
        connection: &Arc<dyn Connection>,
    ) {
        let mut watched = self.watched.lock();
        for list in lists.each() {
            let watcher = Watcher { room, connection: connection.clone() };
            watched.watchers.entry(list).or_default().insert(session, watcher);
        }
    }

    pub(crate) fn unwatch(&self, lists: ListsOfRoom, session: SessionId) {
        let mut watched = self.watched.lock();
        for list in lists.each() {
            if let Some(watchers) = watched.watchers.get_mut(&list) {
                watchers.remove(&session);
                if watchers.is_empty() {
                    watched.watchers.remove(&list);
                }
            }
        }
    }

    /// The watching sessions, optionally limited to `only`, each with its watched room.
    pub(crate) fn watchers(&self, only: Option<Vec<SessionId>>) -> Vec<(SessionId, RoomId)> {
        let watched = self.watched.lock();
        let lists = watched.watchers.values();
        let found: Vec<_> = match only {
            Some(only) => lists.flat_map(|list| only.iter().filter_map(|one| list.get_key_value(one))).collect(),
            None => lists.flatten().collect(),
        };
        found.into_iter().map(|(session, watcher)| (*session, watcher.room)).collect()
    }

    /// Records the joins and leaves in changed metadata.
    pub(crate) fn metadata_changed(&self, metadata: &[MetadataChange]) {
        for changed_item in metadata {
            match changed_item {
                MetadataChange::Member { community, user } => {
                    self.rosters.note(Some(*community), *user);
                    self.note(MemberList::Community(*community), *user);
                }
                MetadataChange::RoomsOfMember { rooms, user } if rooms.is_empty() => self.rosters.note(None, *user),
                MetadataChange::RoomMember { room, user } => self.note(MemberList::Room(*room), *user),
                MetadataChange::RoomsOfMember { rooms, user } => {
                    if let [log] = rooms[..] {
                        self.note_renamed(MemberList::Community(log.as_community()), *user);
                    }
                    rooms.iter().for_each(|room| self.note(MemberList::Room(*room), *user));
                }
                MetadataChange::Room { .. }
                | MetadataChange::Rules { .. }
                | MetadataChange::Community(_)
                | MetadataChange::User(_) => {}
            }
        }
    }

    fn note(&self, list: MemberList, user: UserId) {
        let mut watched = self.watched.lock();
        if watched.watchers.contains_key(&list) {
            watched.changed.entry(list).or_default().insert(user);
            self.news.notify_one();
        }
    }

    fn note_renamed(&self, list: MemberList, user: UserId) {
        let mut watched = self.watched.lock();
        if watched.watchers.contains_key(&list) {
            watched.renamed.entry(list).or_default().insert(user);
            self.news.notify_one();
        }
    }
}
