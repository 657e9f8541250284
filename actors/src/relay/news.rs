//! A relay's state for followers in mode `unread`: what each was sent, and which messages count as unread.

use std::sync::Arc;

use hubbub_protocol::{
    frame::Frame,
    ids::{Seq, UserId},
    op::Intents,
    push::Push,
};
use hubbub_storage::NewestMessage;

use super::message::Follower;

/// A follower that receives unread counts instead of events.
pub(super) struct UnreadFollower {
    pub(super) follower: Box<Follower>,
    /// The last head pushed.
    pub(super) pushed_head: Seq,
    /// The last read position pushed.
    pub(super) pushed_read: Seq,
    /// The last mention count pushed.
    pub(super) mentions: u64,
}

impl UnreadFollower {
    pub(super) fn push(&self, push: &Push) {
        self.send(&Arc::new(Frame::of(push)));
    }

    pub(super) fn send(&self, frame: &Arc<Frame>) {
        if self.follower.intents.has(Intents::UNREAD) {
            self.follower.connection.ephemeral(frame);
        }
    }
}

/// What a relay knows of the messages that can make its room unread.
#[derive(Debug, Default)]
pub(super) struct News {
    pub(super) newest: NewestMessage,
    /// Whether `newest` is that of the whole log, and not only of what was delivered.
    pub(super) is_complete: bool,
    /// The highest seq that a client may wrongly consider unread.
    pub(super) discounted: Seq,
    /// While the store is being read: `newest` as it was before.
    pub(super) reading: Option<NewestMessage>,
}

impl News {
    pub(super) fn add(&mut self, seq: Seq, by: UserId) {
        self.newest = self.newest.merge(NewestMessage { seq, by, by_others: Seq(0) });
    }

    pub(super) fn discount(&mut self, seq: Seq) {
        self.discounted = self.discounted.max(seq);
    }
}
