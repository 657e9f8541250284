//! Mentions in threads, which most of the people they mean do not follow.

use std::sync::Arc;

use hubbub_protocol::{
    frame::Frame,
    ids::{RoomId, Seq, UserId},
    push::Push,
};
use hubbub_storage::ErrorChain;

use super::Notifier;
use crate::room::mentions::MentionChange;

impl Notifier {
    /// Sends an `unread` push to the devices here when a thread mentions everyone. Every node hears of such a change.
    pub(super) fn announce_in_thread(self: &Arc<Self>, change: &MentionChange) {
        let is_new = |mention: &&(Option<UserId>, Seq)| mention.0.is_none() && !change.before.contains(mention);
        let Some((_, seq)) = change.after.iter().find(is_new).copied() else { return };
        let (notifier, room, author) = (self.clone(), change.room, change.by);
        tokio::spawn(async move { notifier.announce(room, seq, author).await });
    }

    async fn announce(&self, room: RoomId, head: Seq, author: UserId) {
        let thread = self.directory.room(room).await.ok().flatten().filter(|room| room.parent.is_some());
        let Some(thread) = thread else { return };
        for user in self.users_here(thread.community).await {
            if user == author || self.directory.access(user, room).await.is_err() {
                continue;
            }
            self.markers.note_room(user, room);
            let (_, mentions) = self.markers.of(user, room);
            if mentions > 0 {
                self.push_here(&[user], &Arc::new(Frame::of(&Push::Unread { room, head, mentions })), None);
            }
        }
    }

    /// The markers from which on somebody who has just got access to `rooms` is mentioned in their threads.
    pub(super) async fn first_markers_in_threads(&self, user: UserId, rooms: &[RoomId]) -> Vec<(RoomId, Seq)> {
        let threads = self.env.store.mentioned_threads(&[user]).await.unwrap_or_else(|error| {
            tracing::warn!(error = %ErrorChain(&error), "old mentions in threads count for a new member");
            Vec::new()
        });
        threads
            .iter()
            .filter(|found| rooms.contains(&found.parent))
            .map(|found| (found.thread, found.seq))
            .collect()
    }
}
