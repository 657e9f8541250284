//! Pushes changes of the unread state to followers in mode `unread`.
//!
//! A relay knows the messages that it has delivered. Whether a deletion or an import leaves anything unread also
//! depends on older ones, so only then it reads the newest messages from the store.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use hubbub_protocol::{frame::Frame, ids::Seq, push::Push};
use hubbub_storage::NewestMessage;

use super::{RelayMessage, RelayState, UNREAD_INTERVAL, news::News};

impl RelayState {
    pub(super) fn unread_soon(&mut self) {
        if self.unread_timer {
            return;
        }
        let since_ms = self.deps.env.now().ms_since(self.unread_sent_at);
        let wait = UNREAD_INTERVAL.saturating_sub(Duration::from_millis(since_ms));
        if wait.is_zero() {
            self.flush_unread();
        } else {
            self.unread_timer = true;
            self.me.send_after(wait, || RelayMessage::FlushUnread);
        }
    }

    /// Updates followers whose last push lacked mentions that were counted late.
    pub(super) fn mentions_changed(&mut self, seq: Seq) {
        if self.head.is_some_and(|head| seq <= head) && !self.unread.is_empty() {
            self.push_all_read();
            self.unread_soon();
        }
    }

    pub(super) fn message_deleted(&mut self, seq: Seq) {
        self.news.discount(seq);
        self.news.is_complete = false;
        if self.unread.is_empty() {
            // Later followers are told only of later messages.
            self.news.newest = NewestMessage::default();
        } else {
            self.read_newest();
        }
    }

    fn read_newest(&mut self) {
        if self.news.reading.is_some() {
            return;
        }
        self.news.reading = Some(std::mem::take(&mut self.news.newest));
        // It holds unless the read fails or another message is deleted meanwhile.
        self.news.is_complete = true;
        let (metadata_cache, room, me) = (self.deps.metadata_cache.clone(), self.room, self.me.clone());
        tokio::spawn(async move {
            let read = metadata_cache.newest(&[room]).await.ok().and_then(|newest| newest.first().copied());
            let _ = me.cast(RelayMessage::NewestRead(read));
        });
    }

    pub(super) fn newest_read(&mut self, read: Option<NewestMessage>) {
        let Some(before) = self.news.reading.take() else { return };
        self.news.is_complete &= read.is_some();
        self.news.newest = read.unwrap_or(before).merge(self.news.newest);
        self.push_all_read();
        self.unread_soon();
    }

    /// Pushes to followers who have a new message from another user, or a changed mention count.
    pub(super) fn flush_unread(&mut self) {
        self.unread_timer = false;
        // The end of a read flushes again.
        let (Some(head), None) = (self.head, self.news.reading) else { return };
        self.unread_sent_at = self.deps.env.now();
        // Nearly all followers have the same number of mentions, and share its frame.
        let mut frames = BTreeMap::new();
        let room = self.deps.metadata_cache.cached_room(self.room);
        for unread in self.unread.values_mut() {
            let user = unread.follower.user;
            if room.as_ref().is_some_and(|room| room.is_declined_by(user)) {
                continue;
            }
            let (read, mentions) = self.deps.markers.of(user, self.room);
            let is_said = self.news.newest.for_reader(user) > unread.pushed_head.max(read);
            // Mentions cleared by reading need no push.
            let has_other_mentions = mentions != unread.mentions && (mentions > 0 || unread.pushed_head > read);
            unread.mentions = mentions;
            if has_other_mentions && mentions == 0 {
                self.news.discount(head);
            }
            if is_said || has_other_mentions {
                unread.pushed_head = head;
                let push = Push::Unread { room: self.room, head, mentions };
                unread.send(frames.entry(mentions).or_insert_with(|| Arc::new(Frame::of(&push))));
            }
        }
        if !self.news.is_complete && self.news.discounted > Seq(0) && !self.unread.is_empty() {
            self.read_newest();
        }
        self.push_all_read();
    }

    /// Marks the room as read for followers who may show it as unread but have nothing to read.
    fn push_all_read(&mut self) {
        let News { newest, is_complete: true, discounted, reading: None } = self.news else { return };
        let Some(head) = self.head else { return };
        for unread in self.unread.values_mut().filter(|unread| unread.pushed_read < discounted) {
            let user = unread.follower.user;
            let (read, mentions) = self.deps.markers.of(user, self.room);
            if read >= discounted {
                unread.pushed_read = read;
            } else if mentions == 0 && newest.for_reader(user) <= read {
                if std::mem::take(&mut unread.mentions) > 0 {
                    unread.push(&Push::Unread { room: self.room, head, mentions: 0 });
                }
                (unread.pushed_head, unread.pushed_read) = (head, head);
                unread.push(&Push::Read { room: self.room, seq: head });
            }
        }
    }
}
