//! Computes a member's permissions from metadata alone.
//!
//! In a room they are decided in this order; a later step overrides an earlier one:
//!
//! 1. The role of everyone, the member's other roles and the member's personal permissions are added up. The owner
//!    and administrators have every permission, and the remaining steps do not apply to them.
//! 2. The room's overwrite foreveryone.
//! 3. In a private room, `view` is granted to those on its member list and taken from all others.
//! 4. The overwrites for the member's roles: all denials, then all allowances.
//! 5. The overwrite for the member.
//! 6. The kind of room, then a timeout, raid mode or rules that were not accepted. Without `view`, nothing is left.
//! 7. The lock of a thread.
//!
//! A role that needs a second factor grants nothing, in steps 1 and 4, to a member who has none.
//! A self-assignable role cannot allow, in step 4, what an assigned role denies.
//!
//! `explain` takes the same steps and records which one decided; `hierarchy` says who may manage whom.

mod explain;
mod hierarchy;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use hubbub_protocol::{
    ids::{RoleId, UserId},
    permissions::Permissions,
    roles::{Overwrite, Role},
    room::RoomKind,
    time::Timestamp,
};
use hubbub_storage::metadata::{Community, Member, Policy, Room};

pub use self::explain::{explain_conversation, explain_lock};

/// The metadata that decides a user's permissions in a community, at one moment.
#[derive(Debug, Clone)]
pub struct MemberContext {
    pub community: Arc<Community>,
    /// Its roles and rules.
    pub policy: Arc<Policy>,
    pub user: UserId,
    /// The membership, if there is one.
    pub member: Option<Arc<Member>>,
    /// The time at which permissions are evaluated.
    pub now: Timestamp,
}

impl MemberContext {
    /// Whether the user owns the community.
    #[must_use]
    pub fn is_owner(&self) -> bool {
        self.community.owner == self.user
    }

    /// Whether the user belongs to the community.
    #[must_use]
    pub fn is_member(&self) -> bool {
        self.member.is_some() || self.is_owner()
    }

    fn role_ids(&self) -> &[RoleId] {
        self.member.as_ref().map_or(&[], |member| &member.roles)
    }

    /// The member's roles, without that of everyone.
    pub fn roles(&self) -> impl Iterator<Item = &Role> {
        of_roles(&self.policy.roles, self.role_ids(), |role| role.id.raw())
    }

    /// The member's roles that are not self-assignable. Only they show that somebody trusts the member.
    pub fn assigned_roles(&self) -> impl Iterator<Item = &Role> {
        self.roles().filter(|role| !role.self_assignable)
    }

    /// All roles of the community by id, which puts that of everyone first.
    #[must_use]
    pub fn all_roles(&self) -> Vec<Role> {
        let mut roles: Vec<Role> = self.policy.roles.iter().cloned().chain([self.role_of_everyone()]).collect();
        roles.sort_by_key(|role| role.id);
        roles
    }

    /// The role that all members have.
    #[must_use]
    pub fn role_of_everyone(&self) -> Role {
        Role {
            id: self.community.id.everyone(),
            name: Self::EVERYONE.to_owned(),
            permissions: self.community.member_permissions,
            colour: None,
            position: 0,
            listed_separately: false,
            mentionable: false,
            needs_second_factor: false,
            self_assignable: false,
        }
    }

    /// Whether a role grants the member nothing, for lack of a second factor. Its denials still apply.
    #[must_use]
    pub fn is_suspended(&self, role: &Role) -> bool {
        role.needs_second_factor && !self.member.as_ref().is_some_and(|member| member.has_second_factor)
    }

    /// The member's roles that grant their permissions.
    fn granting_roles(&self) -> impl Iterator<Item = &Role> {
        self.roles().filter(|role| !self.is_suspended(role))
    }

    /// The overwrites of a room for these roles.
    fn role_overwrites<'a>(&'a self, room: &'a Room) -> impl Iterator<Item = Overwrite> {
        of_roles(&room.overwrites, self.role_ids(), |overwrite| overwrite.id.raw()).map(|overwrite| {
            let allow = match self.policy.role(RoleId::from_raw(overwrite.id.raw())) {
                Some(role) if self.is_suspended(role) => Permissions::NONE,
                Some(role) if role.self_assignable => {
                    let assigned =
                        self.assigned_roles().filter_map(|role| Overwrite::find(&room.overwrites, role.id));
                    assigned
                        .fold(overwrite.allow.within(Permissions::MEMBER), |allow, other| allow.without(other.deny))
                }
                _ => overwrite.allow,
            };
            Overwrite { allow, ..*overwrite }
        })
    }

    /// What the user is granted in the community, regardless of a timeout or raid mode.
    #[must_use]
    pub fn granted(&self) -> Permissions {
        match &self.member {
            _ if self.is_owner() => Permissions::ALL,
            Some(member) => {
                let base = self.community.member_permissions | member.extra_permissions;
                self.granting_roles().fold(base, |sum, role| sum | role.permissions)
            }
            None => Permissions::NONE,
        }
    }

    /// The end of the member's timeout, if it is still ahead.
    #[must_use]
    pub fn timed_out_until(&self) -> Option<Timestamp> {
        self.member.as_ref()?.timed_out_until.filter(|until| *until > self.now)
    }

    /// The end of raid mode, if it is on and the member is a newcomer.
    fn newcomer_until(&self) -> Option<Timestamp> {
        let until = self.policy.raid_mode_until(self.now)?;
        let member = self.member.as_ref()?;
        let is_new = Some(member.joined_at) > self.policy.raid_mode.joined_after;
        (is_new && self.assigned_roles().next().is_none()).then_some(until)
    }

    /// Until when the member may only read. At that time the permissions change although no metadata does.
    #[must_use]
    pub fn restricted_until(&self) -> Option<Timestamp> {
        self.timed_out_until().max(self.newcomer_until())
    }

    /// Whether the member has yet to accept the community's rules.
    #[must_use]
    pub fn has_rules_pending(&self) -> bool {
        self.member.as_ref().is_some_and(|member| member.rules_pending) && !self.policy.welcome.rules.is_empty()
    }

    fn restricted(&self, permissions: Permissions) -> Permissions {
        let applies = self.restricted_until().is_some() || self.has_rules_pending();
        if applies && !permissions.has(Permissions::ADMINISTRATOR) {
            permissions.within(Permissions::TIMED_OUT)
        } else {
            permissions
        }
    }

    /// The user's permissions in the community as a whole.
    #[must_use]
    pub fn in_community(&self) -> Permissions {
        self.restricted(self.granted())
    }

    /// The user's permissions in a room of this `kind`. `room` is that room or, for a thread, its parent;
    /// `is_listed` says whether the user is on its member list, if it has one.
    #[must_use]
    pub fn in_room(&self, kind: RoomKind, room: &Room, is_listed: bool) -> Permissions {
        if kind == RoomKind::Community {
            let may_read = self.in_community().has(Permissions::VIEW_AUDIT);
            return if may_read { Permissions::VIEW | Permissions::HISTORY } else { Permissions::NONE };
        }
        let granted = self.granted();
        if granted.has(Permissions::ADMINISTRATOR) {
            return for_kind(kind, granted);
        }
        if self.member.is_none() {
            return Permissions::NONE;
        }
        let mut permissions = with_everyone_overwrite(granted, &self.community, room);
        if room.private {
            permissions =
                if is_listed { permissions | Permissions::VIEW } else { permissions.without(Permissions::VIEW) };
        }
        let add = |(allow, deny), overwrite: Overwrite| (allow | overwrite.allow, deny | overwrite.deny);
        let (allow, deny) = self.role_overwrites(room).fold((Permissions::NONE, Permissions::NONE), add);
        permissions = permissions.without(deny) | allow;
        permissions =
            Overwrite::find(&room.overwrites, self.user).map_or(permissions, |own| own.apply(permissions));
        if permissions.has(Permissions::VIEW) {
            self.restricted(for_kind(kind, permissions))
        } else {
            Permissions::NONE
        }
    }

    /// Whether the user sees a room that is not a thread, in the community's room list.
    #[must_use]
    pub fn sees(&self, room: &Room, is_listed: bool) -> bool {
        room.kind != RoomKind::Community && self.in_room(room.kind, room, is_listed).has(Permissions::VIEW)
    }
}

/// The items that belong to one of `roles`. Both lists are sorted by id, so one pass over each is enough.
fn of_roles<'a, T>(items: &'a [T], mut roles: &'a [RoleId], id: impl Fn(&T) -> u64) -> impl Iterator<Item = &'a T> {
    let items = if roles.is_empty() { &[] } else { items };
    items.iter().filter(move |item| {
        let id = id(item);
        while let [first, rest @ ..] = roles {
            if first.raw() >= id {
                return first.raw() == id;
            }
            roles = rest;
        }
        false
    })
}

fn with_everyone_overwrite(permissions: Permissions, community: &Community, room: &Room) -> Permissions {
    Overwrite::find(&room.overwrites, community.id.everyone())
        .map_or(permissions, |overwrite| overwrite.apply(permissions))
}

/// Adjusts `send` to the kind of room.
fn for_kind(kind: RoomKind, permissions: Permissions) -> Permissions {
    match kind {
        RoomKind::Announcement if !permissions.has(Permissions::PUBLISH) => permissions.without(Permissions::SEND),
        RoomKind::Thread if permissions.has(Permissions::SEND_IN_THREADS) => permissions | Permissions::SEND,
        RoomKind::Thread => permissions.without(Permissions::SEND),
        _ => permissions,
    }
}

/// What is left of `permissions` in `room`: a locked thread is read-only for those who do not manage threads.
#[must_use]
pub fn with_lock(room: &Room, permissions: Permissions) -> Permissions {
    let writing = Permissions::SEND | Permissions::SEND_IN_THREADS | Permissions::REACT;
    if room.locked && !permissions.has(Permissions::MANAGE_THREADS) {
        permissions.without(writing)
    } else {
        permissions
    }
}

/// The permissions in a conversation. A block leaves only reading to both sides.
#[must_use]
pub const fn in_conversation(is_participant: bool, is_blocked: bool) -> Permissions {
    match (is_participant, is_blocked) {
        (false, _) => Permissions::NONE,
        (true, true) => Permissions::TIMED_OUT,
        (true, false) => Permissions::CONVERSATION,
    }
}

/// Whether a member without roles or overwrites has the `required` permissions in a room that is not a thread.
#[must_use]
pub fn is_open(room: &Room, community: &Community, required: Permissions) -> bool {
    let permissions = with_everyone_overwrite(community.member_permissions, community, room);
    !room.private && permissions.has(required | Permissions::VIEW)
}

/// Whether a room is publicly readable on the web. A setting that hides it from new members also hides it there.
#[must_use]
pub fn is_published(room: &Room, community: &Community) -> bool {
    let is_readable = community.public && !room.archived && is_open(room, community, Permissions::HISTORY);
    let can_be_listed = matches!(room.kind, RoomKind::Text | RoomKind::Announcement | RoomKind::Forum);
    room.published && is_readable && can_be_listed && room.community == Some(community.id)
}
