//! Decides whose badges may have changed, and which of them have.
//!
//! A message concerns only those for whom its room is read, so it costs nothing for members who have left the room
//! unread.

use std::collections::BTreeMap;

use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    sync::Badge,
};
use tokio::time::Instant;

use super::{
    follower::{Follower, PushedMentions, Thread, Urgency},
    followers::Followers,
    slot_set::Slot,
    view::declined,
};
use crate::{
    heads::table::Activity,
    markers::{Markers, read_up_to},
};

/// A user's badge. The head is at least `mentioned`, and beyond the marker if there are mentions.
fn badge(user: UserId, (read, mentions): (Seq, u64), activity: Activity, mentioned: Seq) -> Badge {
    let at_least = if mentions > 0 { read.next() } else { read };
    let head = activity.head.max(activity.newest.seq).max(at_least);
    // Until its commit arrives, it is unknown whether the event makes the room unread.
    let head = if mentions > 0 { head.max(mentioned) } else { head };
    Badge { head, read: read_up_to(user, (read, mentions), head, activity.newest), mentions }
}

/// A badge, and the listed room that decides who may have it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Checked {
    pub(super) room: RoomId,
    listed: RoomId,
    pub(super) badge: Badge,
}

pub(super) fn by_room(badges: &[Checked]) -> BTreeMap<RoomId, Badge> {
    badges.iter().map(|checked| (checked.room, checked.badge)).collect()
}

impl Followers {
    /// Records a listed room's new activity.
    pub(super) fn room_changed(&mut self, room: RoomId, activity: Activity, now: Instant) {
        let Some(audience) = self.audiences.get_mut(&room) else { return };
        let (old, new) = (std::mem::replace(&mut audience.activity, activity).newest, activity.newest);
        if activity.head >= audience.mentioned {
            let ahead = std::mem::take(&mut audience.ahead);
            ahead.iter().for_each(|slot| self.repeat(slot, room, now));
        }
        let Some(audience) = self.audiences.get(&room).filter(|_| old != new) else { return };
        // No account has the id 0, so it stands for all readers but the two authors.
        let readers = [old.by, new.by, UserId::from_raw(0)];
        let slots: Vec<Slot> = if readers.into_iter().any(|user| new.for_reader(user) < old.for_reader(user)) {
            audience.all.without([&audience.due]).collect()
        } else {
            audience.all.without([&audience.due, &audience.unread]).collect()
        };
        slots.into_iter().for_each(|slot| self.check(slot, room, Urgency::Ordinary, now));
    }

    /// The followers whom a change of mentions concerns; `None` stands foreveryone who sees `listed`.
    fn mentioned(&self, whom: Option<UserId>, listed: RoomId) -> (Vec<Slot>, Urgency) {
        match whom {
            Some(user) => (self.of_user(user).into_vec(), Urgency::Personal),
            None => {
                let all = self.audiences.get(&listed).into_iter().flat_map(|audience| audience.all.iter());
                (all.collect(), Urgency::Everyone)
            }
        }
    }

    /// Records changed mentions; returns whether the room is in a list here.
    pub(super) fn mentions_changed(&mut self, whom: Option<UserId>, room: RoomId, seq: Seq, now: Instant) -> bool {
        let Some(audience) = self.audiences.get_mut(&room) else { return false };
        audience.mentioned = audience.mentioned.max(seq);
        let (slots, urgency) = self.mentioned(whom, room);
        slots.into_iter().for_each(|slot| self.check(slot, room, urgency, now));
        true
    }

    pub(super) fn thread_changed(&mut self, whom: Option<UserId>, thread: Thread, now: Instant) {
        let (slots, urgency) = self.mentioned(whom, thread.parent);
        slots.into_iter().for_each(|slot| self.check_thread(slot, thread, urgency, now));
    }

    pub(super) fn check_thread(&mut self, slot: Slot, thread: Thread, urgency: Urgency, now: Instant) {
        let Some(follower) = self.get(slot) else { return };
        follower.due_threads.retain(|other| other.id != thread.id);
        follower.due_threads.push(thread);
        self.schedule(slot, urgency, now);
    }

    /// Pushes a badge even if it seems unchanged.
    pub(super) fn repeat(&mut self, slot: Slot, room: RoomId, now: Instant) {
        let is_listed = self.audiences.get(&room).is_some_and(|audience| audience.all.contains(slot));
        if let Some(follower) = self.get(slot).filter(|one| is_listed && !one.uncertain.contains(&room)) {
            follower.uncertain.push(room);
        }
        self.check(slot, room, Urgency::Personal, now);
    }

    /// Records a marker that has moved; returns whether a client shows mentions in a thread there.
    pub(super) fn marker_moved(&mut self, user: UserId, room: RoomId, now: Instant) -> bool {
        let mut is_thread = false;
        for slot in self.of_user(user) {
            match self.audiences.get(&room) {
                // The client's head is old, so it may take the room for read when it is not.
                Some(audience) if audience.unread.contains(slot) => self.repeat(slot, room, now),
                Some(_) => {}
                None => is_thread |= self.get(slot).is_some_and(|follower| follower.mentions_in(room) > 0),
            }
        }
        is_thread
    }

    /// The current badges of these listed rooms and of these threads, as far as the follower sees them.
    pub(super) fn badges(
        &self,
        slot: Slot,
        rooms: &[RoomId],
        threads: &[Thread],
        markers: &Markers,
    ) -> Vec<Checked> {
        let Some(follower) = self.slots[slot].as_ref() else { return Vec::new() };
        let user = follower.client.user;
        let audience = |room| self.audiences.get(&room).filter(|audience| audience.all.contains(slot));
        let mut read = markers.of_all(user, rooms.iter().copied().chain(threads.iter().map(|thread| thread.id)));
        let of_threads = read.split_off(rooms.len());
        let listed = rooms.iter().zip(read).filter_map(|(&room, marker)| {
            let audience = audience(room)?;
            let mut badge = badge(user, marker, audience.activity, audience.mentioned);
            if audience.is_conversation && declined(&follower.views).binary_search(&room).is_ok() {
                (badge.read, badge.mentions) = (badge.head, 0);
            }
            Some(Checked { room, listed: room, badge })
        });
        let threads = threads.iter().zip(of_threads).filter_map(|(thread, marker)| {
            audience(thread.parent)?;
            let badge = match thread.activity {
                Some(activity) => badge(user, marker, activity, Seq(0)),
                None => {
                    let head = follower.mentions.iter().find(|entry| entry.room == thread.id)?.head;
                    Badge { head, read: head, mentions: 0 }
                }
            };
            Some(Checked { room: thread.id, listed: thread.parent, badge })
        });
        listed.chain(threads).collect()
    }

    /// The badges that are due and differ from what the follower was told.
    pub(super) fn changed_badges(&self, slot: Slot, markers: &Markers) -> Vec<Checked> {
        let Some(follower) = self.slots[slot].as_ref() else { return Vec::new() };
        let mut badges = self.badges(slot, &follower.due, &follower.due_threads, markers);
        badges.retain(|checked| follower.client.wants_badges && self.is_news(slot, follower, checked));
        badges
    }

    fn is_news(&self, slot: Slot, follower: &Follower, Checked { room, listed, badge }: &Checked) -> bool {
        if badge.mentions != follower.mentions_in(*room) {
            return true;
        }
        let was_unread = || self.audiences.get(room).is_some_and(|audience| audience.unread.contains(slot));
        room == listed
            && !follower.client.live.contains(room)
            && (badge.is_unread() != was_unread() || follower.uncertain.contains(room))
    }

    /// Records that the follower has these badges.
    pub(super) fn told(&mut self, slot: Slot, badges: &[Checked]) {
        let Some(follower) = self.slots[slot].as_mut() else { return };
        for &Checked { room, listed, badge } in badges {
            let had_mentions = follower.mentions_in(room) > 0;
            follower.push_mentions(PushedMentions { room, listed, head: badge.head, mentions: badge.mentions });
            if let Some(audience) = self.audiences.get_mut(&room) {
                if had_mentions && badge.head < audience.mentioned {
                    audience.ahead.insert(slot);
                }
                let Follower { client, .. } = &*follower;
                audience.unread.set(slot, badge.is_unread() || !client.wants_badges || client.live.contains(&room));
            }
        }
    }

    /// Records that nothing is due for the follower any more.
    pub(super) fn settled(&mut self, slot: Slot) {
        let Some(follower) = self.slots[slot].as_mut() else { return };
        (follower.due_threads, follower.uncertain) = (Vec::new(), Vec::new());
        for room in std::mem::take(&mut follower.due) {
            if let Some(audience) = self.audiences.get_mut(&room) {
                audience.due.remove(slot);
            }
        }
    }
}
