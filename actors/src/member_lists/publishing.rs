//! Publishes joins, leaves and nickname changes to the watchers of a member list.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    frame::Frame,
    ids::{RoomId, UserId},
    limits::WATCH_USERS_MAX,
    push::Push,
};

use super::{MemberList, MemberLists, Watcher};

/// The batching interval: a burst of joins costs a watcher one frame a second.
pub(super) const PUBLISH_INTERVAL: Duration = Duration::from_secs(1);

impl MemberLists {
    /// The loop that publishes changes to watchers.
    pub(crate) async fn run(self: Arc<Self>) {
        loop {
            self.news.notified().await;
            let changed = std::mem::take(&mut self.watched.lock().changed);
            for (list, users) in changed {
                let users: Vec<UserId> = users.into_iter().collect();
                for users in users.chunks(WATCH_USERS_MAX) {
                    self.publish(list, users).await;
                }
            }
            let renamed = std::mem::take(&mut self.watched.lock().renamed);
            for (list, users) in renamed {
                Vec::from_iter(users).chunks(WATCH_USERS_MAX).for_each(|users| self.publish_renamed(list, users));
            }
            tokio::time::sleep(PUBLISH_INTERVAL).await;
        }
    }

    async fn publish(&self, list: MemberList, changed: &[UserId]) {
        let (mut joined, mut left) = (Vec::new(), Vec::new());
        for user in changed {
            // Skip entries that cannot be read; clients can still fetch the list.
            match self.has(list, *user).await {
                Ok(true) => joined.push(*user),
                Ok(false) => left.push(*user),
                Err(_) => {}
            }
        }
        let mut frames: HashMap<RoomId, Arc<Frame>> = HashMap::new();
        for room in self.watched_rooms(list) {
            // The room's privacy may have changed since the watch began.
            if self.of_room(room).await.is_ok_and(|lists| lists.current == list) {
                let push = Push::Members { room, joined: joined.clone(), left: left.clone(), changed: Vec::new() };
                frames.insert(room, Arc::new(Frame::of(&push)));
            }
        }
        self.send(list, &frames);
    }

    /// Those who watch a private room are told too: every member of a community may know its nicknames.
    fn publish_renamed(&self, list: MemberList, users: &[UserId]) {
        let frame = |room| {
            let push = Push::Members { room, joined: Vec::new(), left: Vec::new(), changed: users.to_vec() };
            (room, Arc::new(Frame::of(&push)))
        };
        self.send(list, &self.watched_rooms(list).into_iter().map(frame).collect());
    }

    fn send(&self, list: MemberList, frames: &HashMap<RoomId, Arc<Frame>>) {
        let watched = self.watched.lock();
        for Watcher { room, connection } in watched.watchers.get(&list).into_iter().flat_map(BTreeMap::values) {
            frames.get(room).into_iter().for_each(|frame| connection.ephemeral(frame));
        }
    }

    /// The rooms by which sessions watch a list.
    fn watched_rooms(&self, list: MemberList) -> BTreeSet<RoomId> {
        let watched = self.watched.lock();
        watched.watchers.get(&list).into_iter().flat_map(BTreeMap::values).map(|watcher| watcher.room).collect()
    }
}
