//! Lists of members, and the sessions that watch them to be told who comes and goes.
//!
//! # Invariants
//!
//! * A change is told at once; those within [`publishing::TOGETHER`] after it are told together.
//! * Who has lost sight of a list is told nothing more of it: the session is taken out before the loss is answered, and
//!   what is told is handed to connections under the lock that takes sessions out.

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
    /// Of a community, and of all its rooms without members of their own.
    Community(CommunityId),
    /// Of a room that has its own.
    Room(RoomId),
}

/// Where the members of a room stand, and where they would if it turned private, or open to its community.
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
    /// Who has come or gone and was not told of yet.
    changed: HashMap<MemberList, BTreeSet<UserId>>,
    /// Whose nickname has changed, likewise.
    renamed: HashMap<MemberList, BTreeSet<UserId>>,
}

/// The lists that sessions here watch.
#[derive(Debug)]
pub(crate) struct MemberLists {
    env: Arc<Env>,
    metadata_cache: Arc<MetadataCache>,
    watched: Mutex<Watched>,
    news: Notify,
    /// All members of communities, with their roles.
    pub(crate) rosters: Rosters,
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

    /// A session watches the members of a room.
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

    /// It does not any more.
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

    /// The sessions that watch a list, or those among `only`, each with the room by which it does.
    pub(crate) fn watchers(&self, only: Option<Vec<SessionId>>) -> Vec<(SessionId, RoomId)> {
        let watched = self.watched.lock();
        let lists = watched.watchers.values();
        let found: Vec<_> = match only {
            Some(only) => lists.flat_map(|list| only.iter().filter_map(|one| list.get_key_value(one))).collect(),
            None => lists.flatten().collect(),
        };
        found.into_iter().map(|(session, watcher)| (*session, watcher.room)).collect()
    }

    /// Takes note of who came or went, according to changed metadata.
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
