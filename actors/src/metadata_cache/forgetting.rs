//! Drops cached metadata that has changed.

use std::{slice, sync::atomic::Ordering};

use hubbub_protocol::ids::{CommunityId, RoomId, UserId};

use super::{MetadataCache, counted_cache::between_increments};

impl MetadataCache {
    /// Incremented on every invalidation. Earlier reads stay valid while it is unchanged.
    #[must_use]
    pub fn version(&self) -> u64 {
        self.version.load(Ordering::Acquire)
    }

    /// Incremented on invalidations that affect this user's permissions, but not for other users' memberships.
    #[must_use]
    pub fn version_for(&self, user: UserId) -> u64 {
        self.shared_version.load(Ordering::Acquire) + self.memberships.stamp(user)
    }

    /// Drops every entry, in case this node missed invalidations.
    pub fn forget_everything(&self) {
        self.changed_for_all(|| {
            self.rooms.forget_all();
            self.communities.forget_all();
            self.policies.forget_all();
            self.blocks.forget_all();
            self.users.forget_all();
            self.lists.forget_all();
            self.memberships.forget_all();
            self.counts.forget_all();
            self.participants.forget_all();
            self.name_indexes.doubt_all();
        });
    }

    /// To be called after a room's metadata changed.
    pub fn forget_room(&self, room: RoomId, community: Option<CommunityId>) {
        self.changed_for_all(|| {
            self.rooms.forget(room);
            self.forget_members_of(room);
            community.into_iter().for_each(|community| self.lists.forget(community));
        });
    }

    /// To be called after a community's metadata changed.
    pub fn forget_community(&self, community: CommunityId) {
        self.changed_for_all(|| {
            self.communities.forget(community);
            self.policies.forget(community);
            self.lists.forget(community);
        });
    }

    /// To be called after an account changed.
    pub fn forget_user(&self, user: UserId) {
        self.changed(|| {
            self.users.forget(user);
            self.name_indexes.note_user(user);
        });
    }

    /// To be called after a membership of a community changed.
    pub fn forget_member(&self, community: CommunityId, user: UserId) {
        self.changed(|| {
            // A ban closes a conversation only while its two people share no community.
            if let Some(own) = self.memberships.get(&user) {
                own.rooms.iter().for_each(|room| self.blocks.forget(*room));
            }
            self.memberships.forget(user);
            self.counts.forget(community.log());
            self.name_indexes.note_member(community, user);
        });
    }

    /// To be called after a membership of a room changed.
    pub fn forget_room_member(&self, room: RoomId, user: UserId) {
        self.changed(|| {
            self.memberships.forget(user);
            self.forget_members_of(room);
        });
    }

    /// To be called after a membership of a community ended: forgets the user's memberships in its
    /// private rooms too.
    pub fn forget_rooms_of_member(&self, rooms: &[RoomId], user: UserId) {
        self.changed(|| {
            rooms.iter().for_each(|room| self.forget_members_of(*room));
            self.memberships.forget(user);
            self.name_indexes.note_user(user);
        });
    }

    fn forget_members_of(&self, room: RoomId) {
        self.counts.forget(room);
        self.participants.forget(room);
        self.blocks.forget(room);
    }

    fn changed(&self, forget: impl FnOnce()) {
        between_increments(slice::from_ref(&self.version), forget);
    }

    /// A change that may alter anybody's permissions.
    fn changed_for_all(&self, forget: impl FnOnce()) {
        self.changed(|| between_increments(slice::from_ref(&self.shared_version), forget));
    }
}
