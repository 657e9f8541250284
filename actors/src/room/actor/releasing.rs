//! Stops a room whose shard is moving to another node or a newer epoch.

use tokio::sync::oneshot;

use super::{PendingRequest, RoomState};
use crate::answer::moving;

impl RoomState {
    /// Stops accepting requests: queued ones are forwarded to the next owner, and in-flight appends settle first. The
    /// room has already been removed from the slots.
    pub(super) fn release(&mut self, done: Option<oneshot::Sender<()>>) {
        self.releasing = Some(done);
        self.give_back_all();
        self.end_when_settled();
    }

    /// Hands back all unstarted requests.
    pub(super) fn give_back_all(&mut self) {
        let before_load = self.waiting_for_load.drain(..);
        let posts = self.waiting_posts.drain().flat_map(|(_, posts)| posts);
        let changes = self.waiting_for_message.drain().flat_map(|(_, changes)| changes);
        let all = before_load.chain(posts).chain(changes).map(|(_, pending)| *pending).collect();
        self.give_back(all);
        self.deps.slots.note_given_back(self.room, self.me.get_id());
    }

    /// Requests that came from a local or remote queue are refused as moving, so that it resends them. The others go
    /// into this node's queue.
    pub(super) fn give_back(&self, requests: Vec<PendingRequest>) {
        let (queued, new): (Vec<_>, Vec<_>) =
            requests.into_iter().partition(|pending| pending.answer.is_awaited_by_queue());
        queued.into_iter().for_each(|pending| pending.refuse(moving()));
        self.deps.queues.give_back(self.room, new);
    }

    /// Stops a releasing room once it has nothing in flight.
    pub(super) fn end_when_settled(&mut self) {
        if self.in_flight.is_empty()
            && let Some(done) = self.releasing.take()
        {
            self.me.stop(Some("the room is ordered elsewhere".into()));
            // The receiver may be gone.
            let _ = done.map(|done| done.send(()));
        }
    }
}
