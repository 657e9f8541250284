//! The followers of a node, indexed by user, community and room, with the order in which they are served.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

use hubbub_protocol::{
    ids::{CommunityId, RoomId, Seq, SessionId, UserId},
    time::Timestamp,
};
use smallvec::SmallVec;
use tokio::time::Instant;

use super::{
    follower::{Client, Follower, Urgency},
    slot_set::{Slot, SlotSet},
    view::{View, counterpart},
    views::UserViews,
};
use crate::heads::table::Activity;

/// The followers whose lists have a room.
#[derive(Debug, Default)]
pub(super) struct Audience {
    pub(super) activity: Activity,
    /// The newest event known to have changed mentions. The change may arrive before its commit.
    pub(super) mentioned: Seq,
    pub(super) is_conversation: bool,
    pub(super) all: SlotSet,
    /// Followers who need no push for further messages: they already show the room as unread, or get its events.
    pub(super) unread: SlotSet,
    /// Those who have the room among their `due`.
    pub(super) due: SlotSet,
    /// Those whose mentions were withdrawn while `activity` was behind `mentioned`. Their clients keep the higher head
    /// that came with the mention, and show the room as unread until they get another badge.
    pub(super) ahead: SlotSet,
}

#[derive(Debug)]
pub(super) struct Followers {
    pub(super) slots: Vec<Option<Follower>>,
    free: Vec<Slot>,
    serials: u64,
    of_user: HashMap<UserId, SmallVec<[Slot; 2]>>,
    pub(super) of_community: HashMap<CommunityId, SlotSet>,
    pub(super) audiences: HashMap<RoomId, Audience>,
    /// Followers with badges to check, by deadline.
    pub(super) queue: BTreeSet<(Instant, Slot)>,
    /// Followers waiting for new views.
    pub(super) stale: SlotSet,
    pub(super) expiring: BTreeSet<(Timestamp, Slot)>,
    origin: Instant,
}

impl Default for Followers {
    fn default() -> Self {
        Self {
            slots: Vec::new(),
            free: Vec::new(),
            serials: 0,
            of_user: HashMap::new(),
            of_community: HashMap::new(),
            audiences: HashMap::new(),
            queue: BTreeSet::new(),
            stale: SlotSet::default(),
            expiring: BTreeSet::new(),
            origin: Instant::now(),
        }
    }
}

impl Followers {
    pub(super) fn count(&self) -> usize {
        self.slots.len() - self.free.len()
    }

    pub(super) fn get(&mut self, slot: Slot) -> Option<&mut Follower> {
        self.slots.get_mut(slot)?.as_mut()
    }

    pub(super) fn of_user(&self, user: UserId) -> SmallVec<[Slot; 2]> {
        self.of_user.get(&user).cloned().unwrap_or_default()
    }

    pub(super) fn find(&self, user: UserId, session: SessionId) -> Option<Slot> {
        let is_it = |slot: &Slot| self.slots[*slot].as_ref().is_some_and(|one| one.client.session == session);
        self.of_user.get(&user)?.iter().copied().find(is_it)
    }

    /// Adds a follower without views, in place of an earlier one of its session.
    pub(super) fn insert(&mut self, client: Client) -> Slot {
        self.remove(client.user, client.session);
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(None);
            self.slots.len() - 1
        });
        self.of_user.entry(client.user).or_default().push(slot);
        self.serials += 1;
        self.slots[slot] = Some(Follower::new(client, self.serials));
        slot
    }

    pub(super) fn remove(&mut self, user: UserId, session: SessionId) {
        let Some(slot) = self.find(user, session) else { return };
        self.set_views(slot, UserViews { views: Vec::new(), expires_at: None }, &HashMap::new());
        if let Some(at) = self.slots[slot].take().and_then(|follower| follower.due_at) {
            self.queue.remove(&(at, slot));
        }
        self.free.push(slot);
        let slots = self.of_user.entry(user).or_default();
        slots.retain(|other| *other != slot);
        if slots.is_empty() {
            self.of_user.remove(&user);
        }
    }

    /// Gives a follower new views, and makes it a part of their rooms' audiences. A room that had none begins at its
    /// `activity`.
    pub(super) fn set_views(&mut self, slot: Slot, new: UserViews, activity: &HashMap<RoomId, Activity>) {
        let Some(follower) = self.slots[slot].as_mut() else { return };
        let old = std::mem::replace(&mut follower.views, new.views);
        for view in &old {
            let successor = counterpart(&follower.views, view);
            for room in view.rooms_beyond(successor) {
                follower.mentions.retain(|entry| entry.listed != room);
                let Some(audience) = self.audiences.get_mut(&room) else { continue };
                for set in [&mut audience.all, &mut audience.unread, &mut audience.due] {
                    set.remove(slot);
                }
                if audience.all.is_empty() {
                    self.audiences.remove(&room);
                }
            }
            if let Some(community) = view.community().filter(|_| successor.is_none()) {
                let members = self.of_community.entry(community).or_default();
                if members.remove(slot) && members.is_empty() {
                    self.of_community.remove(&community);
                }
            }
        }
        for view in &follower.views {
            for room in view.rooms_beyond(counterpart(&old, view)) {
                let audience = self.audiences.entry(room).or_insert_with(|| Audience {
                    activity: activity.get(&room).copied().unwrap_or_default(),
                    is_conversation: view.community().is_none(),
                    ..Audience::default()
                });
                audience.all.insert(slot);
            }
            if let Some(community) = view.community() {
                self.of_community.entry(community).or_default().insert(slot);
            }
        }
        if let Some(at) = std::mem::replace(&mut follower.expires_at, new.expires_at) {
            self.expiring.remove(&(at, slot));
        }
        self.expiring.extend(new.expires_at.map(|at| (at, slot)));
        follower.is_stale = false;
        self.stale.remove(slot);
    }

    pub(super) fn views_of(&self, slot: Slot) -> Vec<Arc<View>> {
        self.slots[slot].as_ref().map(|follower| follower.views.clone()).unwrap_or_default()
    }

    /// Stops the badges of these followers until they have new views.
    pub(super) fn make_stale(&mut self, slots: impl IntoIterator<Item = Slot>) {
        for slot in slots {
            if let Some(follower) = self.get(slot) {
                follower.is_stale = true;
                self.stale.insert(slot);
            }
        }
    }

    /// Schedules a check of a follower's badges according to the urgency.
    pub(super) fn schedule(&mut self, slot: Slot, urgency: Urgency, now: Instant) {
        if let Some(follower) = &self.slots[slot] {
            self.schedule_at(slot, follower.push_time(slot, urgency, self.origin, now));
        }
    }

    pub(super) fn schedule_at(&mut self, slot: Slot, at: Instant) {
        let Some(follower) = self.slots[slot].as_mut() else { return };
        if follower.due_at.is_none_or(|due_at| at < due_at) {
            if let Some(later) = follower.due_at.replace(at) {
                self.queue.remove(&(later, slot));
            }
            self.queue.insert((at, slot));
        }
    }

    /// Schedules a check of a listed room's badge, if the follower sees it.
    pub(super) fn check(&mut self, slot: Slot, room: RoomId, urgency: Urgency, now: Instant) {
        let (Some(audience), Some(follower)) = (self.audiences.get_mut(&room), &mut self.slots[slot]) else {
            return;
        };
        if !audience.all.contains(slot) {
            return;
        }
        if audience.due.insert(slot) {
            follower.due.push(room);
        }
        self.schedule(slot, urgency, now);
    }
}
