//! Collects changes that may affect badges, for the task that pushes them.
//!
//! A head or marker is updated before it is recorded here, so the task always sees the new value. The task drains the
//! sets many times a second, and each holds a key only once.

use std::{
    collections::{HashMap, HashSet},
    sync::atomic::{AtomicBool, Ordering},
};

use hubbub_protocol::ids::{RoomId, Seq, UserId};
use parking_lot::Mutex;
use tokio::sync::Notify;

/// The changes since they were last taken.
#[derive(Debug, Default)]
pub(crate) struct Changed {
    /// Rooms with new events.
    pub(crate) rooms: HashSet<RoomId>,
    /// Whether heads were forgotten, so that any room may have new events.
    pub(crate) any_room: bool,
    /// Markers that have moved.
    pub(crate) read: HashSet<(UserId, RoomId)>,
    /// Users whose mentions changed (`None` for everyone), with the newest event that changed them.
    pub(crate) mentions: HashMap<(Option<UserId>, RoomId), Seq>,
}

#[derive(Debug, Default)]
pub struct BadgeChanges {
    is_watched: AtomicBool,
    changed: Mutex<Changed>,
    any: Notify,
}

impl BadgeChanges {
    /// Collects changes from now on. A node without sessions that sync never pays for them.
    pub(crate) fn watch(&self) {
        self.is_watched.store(true, Ordering::SeqCst);
    }

    fn note(&self, change: impl FnOnce(&mut Changed)) {
        if self.is_watched.load(Ordering::SeqCst) {
            change(&mut self.changed.lock());
            self.any.notify_one();
        }
    }

    pub(crate) fn rooms(&self, rooms: impl IntoIterator<Item = RoomId>) {
        self.note(|changed| changed.rooms.extend(rooms));
    }

    pub(crate) fn any_room(&self) {
        self.note(|changed| changed.any_room = true);
    }

    pub(crate) fn read(&self, user: UserId, room: RoomId) {
        self.note(|changed| _ = changed.read.insert((user, room)));
    }

    pub(crate) fn mentions(&self, whom: Option<UserId>, room: RoomId, seq: Seq) {
        self.note(|changed| {
            let newest = changed.mentions.entry((whom, room)).or_default();
            *newest = seq.max(*newest);
        });
    }

    pub(crate) fn take(&self) -> Changed {
        std::mem::take(&mut self.changed.lock())
    }

    /// Ends the current or next [`BadgeChanges::wait`].
    pub(crate) fn wake(&self) {
        self.any.notify_one();
    }

    /// Waits until something may have changed.
    pub(crate) async fn wait(&self) {
        self.any.notified().await;
    }
}
