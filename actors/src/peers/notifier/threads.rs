//! Mentions in threads, which most of the mentioned users do not follow.

use std::sync::Arc;

use hubbub_protocol::{
    frame::Frame,
    ids::{RoomId, Seq, UserId},
    push::Push,
};

use super::Notifier;
use crate::room::mentions::MentionChange;

impl Notifier {
    /// Sends an `unread` push to the devices here that do not sync, when a thread mentions everyone. Every node hears
    /// of such a change.
    pub(super) fn announce_in_thread(self: &Arc<Self>, change: &MentionChange) {
        let is_new = |mention: &&(Option<UserId>, Seq)| mention.0.is_none() && !change.before.contains(mention);
        let Some((_, seq)) = change.after.iter().find(is_new).copied() else { return };
        let (notifier, room, author) = (self.clone(), change.room, change.by);
        tokio::spawn(async move { notifier.announce(room, seq, author).await });
    }

    async fn announce(&self, room: RoomId, head: Seq, author: UserId) {
        let thread = self.metadata_cache.room(room).await.ok().flatten().filter(|room| room.parent.is_some());
        let Some(thread) = thread else { return };
        let recipients = self.sessions.users_without_sync();
        for user in self.users_here(thread.community).await {
            tokio::task::coop::consume_budget().await;
            // Also for those who do not see the thread now, but may later.
            self.markers.note_room(user, room);
            let is_notified = user != author && recipients.binary_search(&user).is_ok();
            if !is_notified || self.metadata_cache.access(user, room).await.is_err() {
                continue;
            }
            let (_, mentions) = self.markers.of(user, room);
            if mentions > 0 {
                self.push_here(&[user], &Arc::new(Frame::of(&Push::Unread { room, head, mentions })), None);
            }
        }
    }
}
