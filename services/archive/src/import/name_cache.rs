//! The names that an import looks up, a batch at a time, in a bounded cache.

use std::collections::{HashMap, HashSet};

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, RoomId, Seq, UserId},
    room::RoomKind,
};
use hubbub_storage::{Store, effect::ImportKind, metadata::Room, refusal::store_refusal};

use super::{
    matching::{Incoming, in_room},
    plan::Names,
};
use crate::{
    line::{Line, one_line},
    names::{room_name, thread_name},
    room_names::{FIRST, RoomNames},
};

/// Cached names of one kind, some 100 bytes each; the cache is cleared beyond that.
const REMEMBERED_MAX: usize = 100_000;

/// What is cached between batches.
#[derive(Debug)]
pub struct NameCache {
    pub community: CommunityId,
    /// Its rooms by local name.
    local_rooms: HashMap<String, RoomId>,
    /// Names that no new room may have.
    taken: RoomNames,
    /// Rooms by their names in the archive.
    rooms: HashMap<String, RoomId>,
    users: HashMap<String, UserId>,
    threads: HashMap<String, RoomId>,
    /// Rooms of earlier batches.
    used_rooms: HashSet<RoomId>,
    /// Rooms mapped to an archive name other than their own, so their own name no longer resolves to them.
    remapped: HashSet<RoomId>,
    /// Names of new rooms that were another room's in an earlier archive.
    apart: HashSet<String>,
}

/// The names in a batch that are not resolved yet.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct UnknownNames {
    /// Rooms, in order of appearance.
    pub rooms: Vec<String>,
    /// Users, in order of appearance.
    pub users: Vec<String>,
}

fn convert_ids<T>(found: HashMap<String, (u64, Seq)>, of: impl Fn(u64) -> T) -> HashMap<String, T> {
    found.into_iter().map(|(name, (id, _))| (name, of(id))).collect()
}

/// Names in order of their first appearance.
pub fn distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut seen = HashSet::new();
    names.filter(|name| seen.insert(*name)).map(str::to_owned).collect()
}

impl NameCache {
    /// Loads the rooms of `community`. If several share a name, the first non-private one wins, because an
    /// archive's rooms are open to all members unless marked private.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn of(store: &dyn Store, community: CommunityId) -> Result<Self, Refusal> {
        let mut rooms = store.rooms_of(community, false).await.map_err(|error| store_refusal(&error))?;
        rooms.retain(|room| room.kind != RoomKind::Community);
        rooms.sort_by_key(|room| room.private);
        let taken = RoomNames::of(rooms.iter().map(|room| room.name.as_str()));
        let mut local_rooms = HashMap::new();
        for room in rooms {
            local_rooms.entry(one_line(&room.name).into_owned()).or_insert(room.id);
        }
        let (rooms, users, threads) = (HashMap::new(), HashMap::new(), HashMap::new());
        Ok(Self {
            community,
            local_rooms,
            taken,
            rooms,
            users,
            threads,
            used_rooms: HashSet::new(),
            remapped: HashSet::new(),
            apart: HashSet::new(),
        })
    }

    async fn imported(
        &self,
        store: &dyn Store,
        kind: ImportKind,
        names: &[String],
    ) -> Result<HashMap<String, (u64, Seq)>, Refusal> {
        if names.is_empty() {
            return Ok(HashMap::new());
        }
        store.imported(self.community, kind, names).await.map_err(|error| store_refusal(&error))
    }

    /// Looks rooms up by their names in the archive; returns the unknown names.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn look_up_rooms<'a>(
        &mut self,
        store: &dyn Store,
        names: impl Iterator<Item = &'a str>,
    ) -> Result<Vec<String>, Refusal> {
        let missing = distinct(names.filter(|name| !self.rooms.contains_key(*name)));
        // A room that was renamed here still maps to the same room in the archive.
        let recorded: Vec<String> = missing.iter().map(|name| room_name(name)).collect();
        let recorded = convert_ids(self.imported(store, ImportKind::Thread, &recorded).await?, RoomId::from_raw);
        let conversations =
            convert_ids(self.imported(store, ImportKind::Conversation, &missing).await?, RoomId::from_raw);
        let existing: HashSet<RoomId> = self.local_rooms.values().copied().collect();
        let mut unknown = Vec::new();
        for name in missing {
            let recorded = recorded.get(&room_name(&name)).filter(|room| existing.contains(room));
            let same_name = self.local_rooms.get(&name).filter(|room| !self.remapped.contains(room));
            match conversations
                .get(&name)
                .or(recorded)
                .or(same_name)
                .copied()
                .filter(|_| !self.apart.contains(&name))
            {
                Some(room) => _ = self.rooms.insert(name, room),
                None => unknown.push(name),
            }
        }
        Ok(unknown)
    }

    /// Looks users up, each name given once; returns the unknown names.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn look_up_users(&mut self, store: &dyn Store, users: Vec<String>) -> Result<Vec<String>, Refusal> {
        if self.users.len() > REMEMBERED_MAX {
            self.users.clear();
        }
        let missing: Vec<String> = users.into_iter().filter(|user| !self.users.contains_key(user)).collect();
        let found = self.imported(store, ImportKind::User, &missing).await?;
        self.users.extend(convert_ids(found, UserId::from_raw));
        Ok(missing.into_iter().filter(|user| !self.users.contains_key(user)).collect())
    }

    /// Adds new rooms, by their names in the archive, and users.
    pub fn learn(&mut self, rooms: Vec<(String, Room)>, users: Vec<(String, UserId)>) {
        for (name, room) in rooms {
            self.remapped.extend((name != room.name).then_some(room.id));
            self.rooms.insert(name, room.id);
            self.local_rooms.entry(room.name).or_insert(room.id);
        }
        self.users.extend(users);
    }

    /// Adds another name that the archive has for a room.
    pub fn learn_room(&mut self, name: String, room: RoomId) {
        self.rooms.insert(name, room);
    }

    /// Reserves `name` for a room that is yet to be created, even if it resolved to another room before.
    pub fn set_apart(&mut self, name: &str) {
        self.rooms.remove(name);
        self.apart.insert(name.to_owned());
    }

    /// Reserves a name for a new room: `name`, with a number appended if another room's name looks the same.
    pub fn take_name(&mut self, name: &str) -> String {
        self.taken.take(name)
    }

    /// The community's initial room, unless it is mapped to a room in the archive.
    #[must_use]
    pub fn unclaimed_first_room(&self) -> Option<RoomId> {
        self.local_rooms.get(FIRST).copied().filter(|first| !self.rooms.values().any(|room| room == first))
    }

    /// Maps `name` to `room`, which its own name then no longer resolves to.
    pub fn claim_room(&mut self, name: String, room: RoomId) {
        self.remapped.insert(room);
        self.rooms.insert(name, room);
    }

    /// Whether the archive uses a room, in these lines or earlier ones.
    #[must_use]
    pub fn is_used(&self, room: RoomId, lines: &[Incoming]) -> bool {
        self.used_rooms.contains(&room) || lines.iter().any(|incoming| self.room(&incoming.line.room) == Some(room))
    }

    /// Marks the rooms of lines as used.
    pub fn note_used<'a>(&mut self, lines: impl Iterator<Item = &'a Line>) {
        let rooms: Vec<RoomId> = lines.filter_map(|line| self.room(&line.room)).collect();
        self.used_rooms.extend(rooms);
    }

    /// Adds new threads.
    pub fn learn_threads(&mut self, threads: HashMap<String, RoomId>) {
        self.threads.extend(threads);
    }

    /// The room of that name, among those looked up.
    #[must_use]
    pub fn room(&self, name: &str) -> Option<RoomId> {
        self.rooms.get(name).copied()
    }

    /// The user of that name, among those looked up last.
    #[must_use]
    pub fn user(&self, name: &str) -> Option<UserId> {
        self.users.get(name).copied()
    }

    /// The thread of a line, among those looked up last.
    #[must_use]
    pub fn thread(&self, line: &Line) -> Option<RoomId> {
        let name = thread_name(self.room(&line.room)?, line.thread.as_deref()?);
        self.threads.get(&name).copied()
    }

    /// Looks up the threads of lines whose rooms are known.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn look_up_threads<'a>(
        &mut self,
        store: &dyn Store,
        lines: impl Iterator<Item = &'a Line>,
    ) -> Result<(), Refusal> {
        if self.threads.len() > REMEMBERED_MAX {
            self.threads.clear();
        }
        let missing = lines.filter(|line| self.thread(line).is_none());
        let missing = missing.filter_map(|line| Some((line.room.as_str(), line.thread.as_deref()?)));
        let threads = self.find_threads(store, ImportKind::Thread, missing).await?;
        self.threads.extend(threads);
        Ok(())
    }

    /// Finds the rooms of threads given as room and thread names; the result is keyed by [`thread_name`].
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn find_threads<'a>(
        &self,
        store: &dyn Store,
        kind: ImportKind,
        named: impl Iterator<Item = (&'a str, &'a str)>,
    ) -> Result<HashMap<String, RoomId>, Refusal> {
        // Older releases recorded a thread under its room's name, which may change.
        let names = named
            .filter_map(|(room, thread)| Some((thread_name(self.room(room)?, thread), thread_name(room, thread))));
        let names: HashMap<String, String> = names.collect();
        let all: Vec<String> = names.iter().flat_map(|(name, older)| [name.clone(), older.clone()]).collect();
        let found = convert_ids(self.imported(store, kind, &all).await?, RoomId::from_raw);
        let of = |(name, older): (String, String)| {
            let room = found.get(&name).or_else(|| found.get(&older)).copied()?;
            Some((name, room))
        };
        Ok(names.into_iter().filter_map(of).collect())
    }

    /// Adds to `messages` the reply targets in each line's own room, for ids that also occur in another room.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn add_reply_targets<'a>(
        &self,
        store: &dyn Store,
        lines: impl Iterator<Item = &'a Line>,
        mut messages: HashMap<String, LogPosition>,
    ) -> Result<HashMap<String, LogPosition>, Refusal> {
        let ids = lines.filter_map(|line| {
            let (home, target) = (self.room(&line.room)?, line.reply_to.as_deref()?);
            let (room, _) = messages.get(target)?;
            let is_here = *room == home || Some(*room) == self.thread(line);
            (!is_here).then(|| in_room(target, home))
        });
        let names: Vec<String> = ids.collect();
        let found = self.imported(store, ImportKind::Message, &names).await?;
        messages.extend(found.into_iter().map(|(name, (room, seq))| (name, (RoomId::from_raw(room), seq))));
        Ok(messages)
    }

    /// Takes the names needed to plan new lines; return them with [`NameCache::restore`].
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn names<'a>(
        &mut self,
        store: &dyn Store,
        lines: impl Iterator<Item = &'a Line> + Clone,
        messages: HashMap<String, LogPosition>,
    ) -> Result<Names, Refusal> {
        self.look_up_threads(store, lines.clone()).await?;
        let missing = lines.filter(|line| self.thread(line).is_none());
        let missing = missing.filter_map(|line| Some((line.room.as_str(), line.thread.as_deref()?)));
        let mut titled_threads = HashMap::new();
        for (name, id) in self.find_threads(store, ImportKind::Title, missing).await? {
            titled_threads.insert(name, room(store, id).await?);
        }
        Ok(Names {
            rooms: std::mem::take(&mut self.rooms),
            users: std::mem::take(&mut self.users),
            threads: std::mem::take(&mut self.threads),
            titled_threads,
            messages,
        })
    }

    /// Puts the names back, including the threads that a plan has started.
    pub fn restore(&mut self, names: Names) {
        (self.rooms, self.users, self.threads) = (names.rooms, names.users, names.threads);
    }
}

/// The facts of a recorded room.
///
/// # Errors
/// `unavailable`; `conflict` when it was deleted.
pub async fn room(store: &dyn Store, id: RoomId) -> Result<Room, Refusal> {
    let found = store.room(id).await.map_err(|error| store_refusal(&error))?;
    let deleted = || {
        let message = "a thread of this archive was deleted here: import into another community";
        Refusal::new(ErrorCode::Conflict, message)
    };
    found.ok_or_else(deleted)
}

/// A room and a seq in its log.
pub type LogPosition = (RoomId, Seq);
