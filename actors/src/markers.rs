//! Read markers and unread mentions, kept in memory for local users and written behind.
//!
//! A marker is acknowledged immediately and stored within [`HubConfig::write_behind_interval`]; a crash in between only
//! makes a room look unread again. A user's own message advances the marker only if it was at the preceding event, so
//! reading is never assumed.
//!
//! A `read` is answered once the user's home and the nodes with the user's other sessions have the marker; a node to
//! which the user comes a moment later asks the home ([`crate::peers`]).
//!
//! [`HubConfig::write_behind_interval`]: crate::env::HubConfig::write_behind_interval

mod everyone;
mod loading;
mod reader;
mod recent;
mod unread;
mod withdrawn;

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use futures_util::FutureExt as _;

use hubbub_protocol::ids::{RoomId, Seq, UserId};
use hubbub_storage::{BatchLoadError, BatchLoader, Effect, NewestMessage, Store, StoreError};
use parking_lot::Mutex;

use self::{
    everyone::EveryoneMentions, loading::Stored, reader::Reader, recent::Recent, unread::Unread,
    withdrawn::Withdrawn,
};
use crate::{badge_changes::BadgeChanges, room::mentions::MentionChange};

/// Most markers written in one transaction.
const FLUSH_MAX: usize = 2_000;

/// Read markers of the local users.
#[derive(Debug)]
pub struct Markers {
    stored: BatchLoader<UserId, Arc<Stored>>,
    readers: Mutex<HashMap<UserId, Reader>>,
    dirty: Mutex<BTreeMap<(UserId, RoomId), Seq>>,
    recent: Mutex<Recent>,
    everyone: Mutex<EveryoneMentions>,
    /// Locked after `readers` and before `everyone`.
    withdrawn: Mutex<Withdrawn>,
    changes: Arc<BadgeChanges>,
}

impl Markers {
    #[must_use]
    pub fn new(store: Arc<dyn Store>, changes: Arc<BadgeChanges>) -> Self {
        Self {
            stored: BatchLoader::new(move |keys| loading::read(store.clone(), keys).boxed()),
            readers: Mutex::default(),
            dirty: Mutex::default(),
            recent: Mutex::default(),
            everyone: Mutex::default(),
            withdrawn: Mutex::default(),
            changes,
        }
    }

    /// Holds a user's markers in memory for one more session, until [`Markers::release`]. Changes are noted from now
    /// on; what came before is added by [`Markers::load`].
    pub fn acquire(&self, user: UserId) {
        self.readers.lock().entry(user).or_default().sessions += 1;
    }

    /// Loads the markers and mentions of an acquired user. The store is authoritative for mentions counted before this
    /// call, so loading also repairs updates lost with a broken link.
    ///
    /// # Errors
    /// When they cannot be read.
    pub async fn load(&self, user: UserId) -> Result<(), BatchLoadError> {
        let counted = self.readers.lock().get(&user).map(Reader::mentions).unwrap_or_default();
        let began = self.everyone.lock().now();
        let stored = self.stored.get(user).await?.unwrap_or_default();
        let mut readers = self.readers.lock();
        let Some(reader) = readers.get_mut(&user) else { return Ok(()) };
        // Before the first load, no client has received any state.
        let before = (reader.loaded_at > 0).then(|| self.all_of(reader, user));
        (reader.is_current, reader.loaded_at) = (true, reader.loaded_at.max(began));
        let dirty = self.dirty.lock();
        let all = (user, RoomId::from_raw(0))..=(user, RoomId::from_raw(u64::MAX));
        let mut moved: Vec<(RoomId, Seq)> = dirty.range(all).map(|((_, room), seq)| (*room, *seq)).collect();
        drop(dirty);
        moved.extend(self.recently_moved(user));
        moved.extend(&stored.read);
        reader.read_all(moved);
        counted.iter().for_each(|(room, unread)| reader.forget_mentions(*room, unread));
        let withdrawn = self.withdrawn.lock();
        for (room, seqs) in &stored.mentions {
            let standing = seqs.iter().filter(|seq| !withdrawn.has(Some(user), *room, **seq));
            standing.for_each(|seq| reader.mention(*room, *seq));
        }
        drop(withdrawn);
        if let Some(before) = before {
            let changed = self.all_of(reader, user).into_iter().filter(|now| before.binary_search(now).is_err());
            for (room, _) in changed {
                self.changes.read(user, room);
                self.changes.mentions(Some(user), room, Seq(0));
            }
        }
        drop(readers);
        Ok(())
    }

    /// The marker and mentions of each room that a reader has, sorted.
    fn all_of(&self, reader: &Reader, user: UserId) -> Vec<(RoomId, (Seq, u64))> {
        let everyone = self.everyone.lock();
        reader.rooms().map(|room| (room, marker_of(reader, &everyone, user, room))).collect()
    }

    /// Whether a user's markers are in memory and no change can have been missed.
    pub(crate) fn is_current(&self, user: UserId) -> bool {
        self.readers.lock().get(&user).is_some_and(|reader| reader.is_current)
    }

    /// Marks all readers as stale, since changes on another node may have been missed.
    pub(crate) fn distrust(&self) {
        self.readers.lock().values_mut().for_each(|reader| reader.is_current = false);
    }

    /// The rooms in which a local user has unread mentions, among those that were loaded or [noted](Self::note_room).
    pub(crate) fn rooms_with_mentions(&self, user: UserId) -> Vec<RoomId> {
        let all = self.readers.lock().get(&user).map(|reader| self.all_of(reader, user)).unwrap_or_default();
        all.into_iter().filter(|(_, (_, mentions))| *mentions > 0).map(|(room, _)| room).collect()
    }

    /// Notes a room in which everyone is mentioned, and that a local user may never have opened.
    pub(crate) fn note_room(&self, user: UserId, room: RoomId) {
        if let Some(reader) = self.readers.lock().get_mut(&user) {
            reader.read(room, Seq(0));
        }
    }

    /// Releases a user's markers for one session. Unwritten markers stay until they are flushed.
    pub fn release(&self, user: UserId) {
        let mut readers = self.readers.lock();
        if let Some(reader) = readers.get_mut(&user) {
            reader.sessions = reader.sessions.saturating_sub(1);
            if reader.sessions == 0 {
                readers.remove(&user);
            }
        }
    }

    /// Whether a user has a session here, connected or not.
    pub fn has_session(&self, user: UserId) -> bool {
        self.readers.lock().contains_key(&user)
    }

    /// The read marker and unread mentions of a local user.
    #[must_use]
    pub fn of(&self, user: UserId, room: RoomId) -> (Seq, u64) {
        let readers = self.readers.lock();
        readers.get(&user).map(|reader| marker_of(reader, &self.everyone.lock(), user, room)).unwrap_or_default()
    }

    /// The markers and unread mentions of several rooms, in the order given.
    #[must_use]
    pub fn of_all(&self, user: UserId, rooms: impl Iterator<Item = RoomId>) -> Vec<(Seq, u64)> {
        let readers = self.readers.lock();
        let Some(reader) = readers.get(&user) else { return rooms.map(|_| (Seq(0), 0)).collect() };
        let everyone = self.everyone.lock();
        rooms.map(|room| marker_of(reader, &everyone, user, room)).collect()
    }

    /// Moves a marker forward; returns whether it moved.
    pub fn read(&self, user: UserId, room: RoomId, seq: Seq) -> bool {
        if !self.moved_elsewhere(user, room, seq) {
            return false;
        }
        let mut dirty = self.dirty.lock();
        let newest = dirty.entry((user, room)).or_default();
        *newest = (*newest).max(seq);
        true
    }

    /// Records a marker that has moved on another node, which writes it; returns whether that is new.
    pub(crate) fn moved_elsewhere(&self, user: UserId, room: RoomId, seq: Seq) -> bool {
        let mut readers = self.readers.lock();
        match readers.get_mut(&user).map(|reader| reader.read(room, seq)) {
            Some(false) => return false,
            Some(true) => self.changes.read(user, room),
            None => {}
        }
        drop(readers);
        self.recent.lock().note(user, room, seq);
        true
    }

    /// Starts local users without a marker in the room at `seq`, matching the store.
    pub(crate) fn start(&self, room: RoomId, seq: Seq) {
        for reader in self.readers.lock().values_mut().filter(|reader| reader.marker(room) == Seq(0)) {
            reader.read(room, seq);
        }
        self.changes.mentions(None, room, seq);
    }

    /// A user's recently moved markers, as far as this node knows.
    pub(crate) fn recently_moved(&self, user: UserId) -> Vec<(RoomId, Seq)> {
        self.recent.lock().of(user)
    }

    /// Marks a user's own message as read if all earlier events are.
    pub(crate) fn sent(&self, user: UserId, room: RoomId, seq: Seq) {
        if self.of(user, room).0 == Seq(seq.0 - 1) {
            self.read(user, room, seq);
        }
    }

    /// Counts a mention for a local user.
    pub fn mentioned(&self, user: UserId, room: RoomId, seq: Seq) {
        if let Some(reader) = self.readers.lock().get_mut(&user)
            && !self.withdrawn.lock().has(Some(user), room, seq)
        {
            reader.mention(room, seq);
            self.changes.mentions(Some(user), room, seq);
        }
    }

    /// Counts a message that mentions everyone.
    pub(crate) fn everyone_mentioned(&self, room: RoomId, seq: Seq, by: UserId) {
        let withdrawn = self.withdrawn.lock();
        if !withdrawn.has(None, room, seq) {
            self.everyone.lock().add(room, seq, by);
            self.changes.mentions(None, room, seq);
        }
        drop(withdrawn);
    }

    /// Applies a change to a message's mentions.
    pub(crate) fn mentions_changed(&self, mention_change: &MentionChange) {
        let (room, mut readers) = (mention_change.room, self.readers.lock());
        self.withdrawn.lock().note(mention_change);
        if let Some(to) = mention_change.cut() {
            readers.values_mut().for_each(|reader| reader.cut_mentions(room, to));
            drop(readers);
            self.everyone.lock().remove(room, ..=to);
            return self.changes.mentions(None, room, to);
        }
        let change = |user: UserId, reader: &mut Reader| {
            let [before, after] = mention_change.of_user(user);
            before.iter().filter(|seq| !after.contains(seq)).for_each(|seq| reader.remove_mention(room, *seq));
        };
        if mention_change.before.iter().any(|(whom, _)| whom.is_none()) {
            readers.iter_mut().for_each(|(user, reader)| change(*user, reader));
        } else {
            for user in mention_change.before.iter().filter_map(|(whom, _)| *whom) {
                if let Some(reader) = readers.get_mut(&user) {
                    change(user, reader);
                }
            }
        }
        for (whom, seq) in mention_change.after.iter().filter(|mention| !mention_change.before.contains(mention)) {
            if let Some(reader) = whom.and_then(|user| readers.get_mut(&user)) {
                reader.mention(room, *seq);
            }
        }
        for (user, seq) in mention_change.exempted() {
            if let Some(reader) = readers.get_mut(&user) {
                reader.remove_mention(room, seq);
            }
        }
        drop(readers);
        let mut everyone = self.everyone.lock();
        let of_everyone = |mentions: &[(Option<UserId>, Seq)]| {
            mentions.iter().find(|(whom, _)| whom.is_none()).map(|(_, seq)| *seq)
        };
        let (before, after) = (of_everyone(&mention_change.before), of_everyone(&mention_change.after));
        if let Some(seq) = before.filter(|_| before != after) {
            everyone.remove(room, seq..=seq);
        }
        if let Some(seq) = after {
            everyone.add(room, seq, mention_change.by);
            everyone.exempt(room, seq, mention_change.exempted().map(|(user, _)| user));
        }
        drop(everyone);
        for (whom, seq) in mention_change.before.iter().chain(&mention_change.after) {
            self.changes.mentions(*whom, room, *seq);
        }
    }

    /// Writes the markers that moved since the last flush.
    ///
    /// # Errors
    /// [`StoreError::Write`]: unwritten entries are kept for the next flush.
    pub async fn flush(&self, store: &dyn Store) -> Result<(), StoreError> {
        loop {
            let moved: Vec<_> = {
                let mut dirty = self.dirty.lock();
                let keys: Vec<_> = dirty.keys().take(FLUSH_MAX).copied().collect();
                keys.into_iter().filter_map(|key| dirty.remove(&key).map(|seq| (key, seq))).collect()
            };
            if moved.is_empty() {
                self.recent.lock().written();
                self.withdrawn.lock().age();
                return Ok(());
            }
            if let Err(error) = store.apply(&moved.iter().map(put_marker).collect::<Vec<_>>()).await {
                let mut dirty = self.dirty.lock();
                for (key, seq) in moved {
                    let newest = dirty.entry(key).or_default();
                    *newest = (*newest).max(seq);
                }
                return Err(error);
            }
        }
    }
}

fn marker_of(reader: &Reader, everyone: &EveryoneMentions, user: UserId, room: RoomId) -> (Seq, u64) {
    let read = reader.marker(room);
    (read, reader.unread(room).unwrap_or(&Unread::default()).count(everyone.of(room, user, read, reader.loaded_at)))
}

const fn put_marker(((user, room), seq): &((UserId, RoomId), Seq)) -> Effect {
    Effect::PutMarker { user: *user, room: *room, seq: *seq }
}

/// The read position to report for the marker `read`: the room's head, unless a mention or another user's message
/// follows the marker.
#[must_use]
pub fn read_up_to(user: UserId, (read, mentions): (Seq, u64), head: Seq, newest: NewestMessage) -> Seq {
    if mentions == 0 && newest.for_reader(user) <= read { read.max(head) } else { read }
}
