//! What the tasks of [`super::Syncer`] share, and how changed metadata makes followers stale.

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

use hubbub_protocol::ids::{CommunityId, RoomId, Seq, UserId};
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::{
    followers::Followers,
    invalidations::Invalidations,
    slot_set::{Slot, SlotSet},
    views::Views,
};
use crate::{
    badge_changes::BadgeChanges, env::Env, heads::Heads, markers::Markers, metadata_cache::MetadataCache,
    peers::wire::MetadataChange,
};

/// Reads that must finish before followers can be updated.
#[derive(Debug, Default)]
pub(super) struct Lookups {
    /// Listed rooms whose activity is not in memory.
    pub(super) activity: HashSet<RoomId>,
    /// Rooms in no list whose mentions have changed, for whom, and by which event. Most are threads.
    pub(super) mentions: HashMap<(Option<UserId>, RoomId), Seq>,
    /// Rooms in no list whose metadata has changed: new ones, hidden ones and threads.
    pub(super) metadata: HashSet<RoomId>,
}

/// Everything under the one lock.
#[derive(Debug, Default)]
pub(super) struct State {
    pub(super) followers: Followers,
    pub(super) invalidations: Invalidations,
    pub(super) lookups: Lookups,
}

#[derive(Debug)]
pub(super) struct Shared {
    pub(super) env: Arc<Env>,
    pub(super) metadata_cache: Arc<MetadataCache>,
    pub(super) heads: Arc<Heads>,
    pub(super) markers: Arc<Markers>,
    pub(super) changes: Arc<BadgeChanges>,
    pub(super) views: Views,
    /// Locked before anything of `heads` and `markers`, and while a frame is handed to a connection.
    pub(super) state: Mutex<State>,
    pub(super) has_stale: Notify,
    pub(super) has_lookups: Notify,
}

impl State {
    pub(super) fn user_changed(&mut self, user: UserId) {
        self.invalidations.note(user.raw());
        let slots = self.followers.of_user(user);
        self.followers.make_stale(slots);
    }

    pub(super) fn community_changed(&mut self, community: CommunityId) {
        self.invalidations.note(community.raw());
        let Followers { of_community, stale, .. } = &self.followers;
        let slots: Vec<Slot> =
            of_community.get(&community).into_iter().flat_map(|all| all.without([stale])).collect();
        self.followers.make_stale(slots);
    }

    fn conversation_changed(&mut self, room: RoomId) {
        self.invalidations.note(room.raw());
        let audience = self.followers.audiences.get(&room).filter(|audience| audience.is_conversation);
        let slots: Vec<Slot> = audience.map(|audience| &audience.all).into_iter().flat_map(SlotSet::iter).collect();
        self.followers.make_stale(slots);
    }

    pub(super) fn changed_metadata(&mut self, changed_item: &MetadataChange) {
        match *changed_item {
            MetadataChange::Community(community) => self.community_changed(community),
            MetadataChange::Room { room, community: Some(community) }
                if self.followers.audiences.contains_key(&room) =>
            {
                self.community_changed(community);
            }
            // Nobody here sees the room, so nobody can lose it. If it is a thread, no list changes at all.
            MetadataChange::Room { room, community: Some(community) } => {
                self.invalidations.note(community.raw());
                if self.followers.of_community.contains_key(&community) {
                    self.lookups.metadata.insert(room);
                }
            }
            MetadataChange::Room { room, community: None } => {
                self.conversation_changed(room);
                if self.followers.count() > 0 {
                    self.lookups.metadata.insert(room);
                }
            }
            MetadataChange::RoomMember { room, user } => {
                self.conversation_changed(room);
                self.user_changed(user);
            }
            MetadataChange::Member { user, .. }
            | MetadataChange::RoomsOfMember { user, .. }
            | MetadataChange::User(user) => self.user_changed(user),
            MetadataChange::Rules { .. } => {}
        }
    }
}
